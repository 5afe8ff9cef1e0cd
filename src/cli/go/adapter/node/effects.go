//go:build wasip1 && go1.24

package node

// The effects and claims of the current step. They are written as JSON directly, since every step has some.

import (
	"encoding/json"
	"fmt"
	"strconv"
)

var (
	effects, claims []byte
	// hasNews is set if the step has changed something that deserves a frame.
	hasNews bool
	warned  = map[string]bool{}
)

func appendQuoted(out []byte, text string) []byte {
	for i := range len(text) {
		if c := text[i]; c < ' ' || c > '~' || c == '"' || c == '\\' {
			quoted, _ := json.Marshal(text)
			return append(out, quoted...)
		}
	}
	return append(append(append(out, '"'), text...), '"')
}

// appendItem adds an item to a list. Its parts are JSON and a text to quote, in turns.
func appendItem(list []byte, parts ...string) []byte {
	if len(list) > 0 {
		list = append(list, ',')
	}
	for i, part := range parts {
		if i%2 == 0 {
			list = append(list, part...)
		} else {
			list = appendQuoted(list, part)
		}
	}
	return list
}

func send(to, kind, body, text string, term int) {
	end := "}}"
	if term > 0 {
		end = `,"term":` + strconv.Itoa(term) + end
	}
	effects = appendItem(effects, `{"send":{"to":`, to, `,"kind":`, kind, `,"body":`, body, `,"text":`, text, end)
}

func save(key, value string) {
	effects = appendItem(effects, `{"save":{`, key, ":", value, "}}")
}

func reply(request, status, text string) {
	effects = appendItem(effects, `{"reply":{"request":`, request, `,"status":`, status, `,"text":`, text, "}}")
}

// importance has the kinds of notes.
var importance = map[string]string{
	"Campaigns": "key", "Votes": "detail", "Leads": "major", "StepsDown": "key", "Term": "detail",
	"Appends": "detail", "Rejects": "detail", "Truncates": "key", "Commits": "key", "Applies": "detail", "Snapshots": "key",
	"Installs": "key", "Misapplies": "key", "Recovers": "key", "Hint": "major", "Stalls": "routine", "CallFails": "routine",
}

func note(kind, format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	effects = appendItem(effects, `{"note":{"kind":`, kind, `,"importance":`, importance[kind], `,"text":`, text, "}}")
}

func warn(text string) {
	if !warned[text] {
		warned[text] = true
		effects = appendItem(effects, `{"warn":`, text, "}")
	}
}

// claim violates the property if any node has claimed another value for the key.
func claim(property string, key int, value, column, text string) {
	hasNews = true
	claims = appendItem(claims, `{"property":`, property, `,"key":`, strconv.Itoa(key), `,"value":`, value,
		`,"column":`, column, `,"text":`, text, "}")
}

func violate(property, format string, args ...any) {
	hasNews = true
	text := fmt.Sprintf(format, args...)
	claims = appendItem(claims, `{"property":`, property, `,"column":"applied","text":`, text, "}")
}
