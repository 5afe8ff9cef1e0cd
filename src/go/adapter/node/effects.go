//go:build go1.24

package node

// The effects and claims of the current step. They are written as JSON directly, since every step has some.

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
)

const lateNotesMax = 6

type lateNote struct{ kind, text string }

var (
	lateNotes       []lateNote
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

func appendNumber(out []byte, before string, n int) []byte {
	return strconv.AppendInt(append(out, before...), int64(n), 10)
}

func save(key, value string) {
	effects = appendItem(effects, `{"save":{`, key, ":", value, "}}")
}

func reply(request, status, text string) {
	effects = appendItem(effects, `{"reply":{"request":`, request, `,"status":`, status, `,"text":`, text, "}}")
}

// importance has the kinds of notes.
var importance = map[string]string{
	"Campaigns": "key", "Votes": "detail", "ClearsVote": "key", "Leads": "major", "StepsDown": "key", "Term": "detail",
	"Appends": "detail", "Rejects": "detail", "Truncates": "key", "Commits": "key", "Applies": "detail", "Snapshots": "key",
	"Installs": "key", "Misapplies": "key", "Recovers": "key", "Hint": "major", "Stalls": "routine", "CallFails": "routine",
	"LateReply": "routine", "Repeats": "trivial", "Changes": "trivial",
	"Starts": "detail", "Stores": "key", "Answers": "detail", "Late": "key", "Waits": "detail", "Returns": "key", "Uncertain": "routine", "Misuses": "trivial",
	"OwnRequest": "detail", "Saving": "trivial", "KeepsVote": "trivial", "Overtakes": "major", "Aside": "routine", "Rule": "trivial", "Step": "trivial", "Fact": "trivial",
}

func note(kind, format string, args ...any) {
	noteText(kind, fmt.Sprintf(format, args...))
}

func noteText(kind, text string) {
	noteAs(kind, importance[kind], text)
}

func noteAs(kind, level, text string) {
	effects = appendItem(effects, `{"note":{"kind":`, kind, `,"importance":`, level, `,"text":`, text, "}}")
}

// noteLater is for what deserves no frame of its own. It is noted only if the step has one anyway.
func noteLater(kind, text string) {
	if len(lateNotes) < lateNotesMax {
		lateNotes = append(lateNotes, lateNote{kind, text})
	}
}

func flushLateNotes() {
	for _, late := range lateNotes {
		noteText(late.kind, late.text)
	}
}

func warn(text string) {
	if !warned[text] {
		warned[text] = true
		effects = appendItem(effects, `{"warn":`, text, "}")
	}
}

func isChecked(property string) bool {
	return !slices.Contains(checksOff, property)
}

// claim violates the property if any node has claimed another value for the key.
func claim(property string, key int, value, column, text string) {
	hasNews = true
	if !isChecked(property) {
		return
	}
	claims = appendItem(claims, `{"property":`, property, `,"key":`, strconv.Itoa(key), `,"value":`, value,
		`,"column":`, column, `,"text":`, text, "}")
}

func violate(property, format string, args ...any) {
	hasNews = true
	if !isChecked(property) {
		return
	}
	text := fmt.Sprintf(format, args...)
	claims = appendItem(claims, `{"property":`, property, `,"column":"applied","text":`, text, "}")
}
