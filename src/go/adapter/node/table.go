//go:build go1.24

package node

// The columns of the table. Each step returns a compact view, from which the cells are made when they are shown.

import (
	"bytes"
	"cmp"
	"encoding/json"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unsafe"
)

// The lab allows this many columns. Further fields share the last.
const columnsMax = 32

type view struct {
	Role                  string
	Term, Vote            int
	Commit, Offset, First int
	// Applied has the commands from index AppliedFrom on.
	AppliedFrom         int
	Log, Applied, Plain string
	// Store is a server's, and the others are a clerk's.
	Store, Request, Clerk string
}

type column struct {
	spec object
	cell func(*view) object
}

var (
	// plainFields are shown as they are, those of the service first.
	plainFields = sync.OnceValue(func() []*field {
		return slices.DeleteFunc(slices.Concat(serviceFields, fields), func(f *field) bool {
			return f == termField || f == voteField || f == logField || f == commitField
		})
	})
	clerkFields                     = sync.OnceValue(func() []*field { return fieldsOf(service.Clerk, &clerk) })
	logText, appliedText, plainText []byte
	shownVersion, shownApplied      = -1, -1
)

const (
	plainSeparator = "|~"
	// Of a longer log, the view has the end.
	shownEntriesMax = 100
)

func appendView(out []byte) []byte {
	if hasService && isClerk {
		return appendClerkView(out)
	}
	skipped := max(0, len(seen.log.entries)-shownEntriesMax)
	if shownVersion != seen.logVersion {
		var words []byte
		for _, e := range seen.log.entries[skipped:] {
			words = append(append(append(strconv.AppendInt(words, int64(e.term), 10), ':'), label(e.command)...), ' ')
		}
		shownVersion, logText = seen.logVersion, appendQuoted(logText[:0], string(words))
	}
	appliedFrom := 1
	if logField != nil {
		appliedFrom = max(1, len(applied))
	}
	if shownApplied != len(applied) {
		var words []string
		for _, command := range applied[appliedFrom-1:] {
			words = append(words, cmp.Or(label(command), "snapshot"))
		}
		shownApplied, appliedText = len(applied), appendQuoted(appliedText[:0], strings.Join(words, " "))
	}
	out = append(append(append(out, `{"Role":"`...), seen.role...), '"')
	out = appendNumber(out, `,"Term":`, seen.term)
	out = appendNumber(out, `,"Vote":`, seen.vote)
	out = appendNumber(out, `,"Commit":`, seen.commit)
	out = appendNumber(out, `,"Offset":`, commitOffset)
	out = appendNumber(out, `,"First":`, seen.log.first+skipped)
	out = appendNumber(out, `,"AppliedFrom":`, appliedFrom)
	out = append(append(out, `,"Log":`...), logText...)
	out = append(append(out, `,"Applied":`...), appliedText...)
	if hasService {
		out = appendQuoted(append(out, `,"Store":`...), strings.Join(shownStore, " "))
	}
	return append(appendQuoted(append(out, `,"Plain":`...), readPlainFields()), '}')
}

// readPlainFields also notes the lines that have changed them.
func readPlainFields() string {
	plainText = plainText[:0]
	for _, f := range plainFields() {
		start := len(plainText)
		if f.mayHaveChanged() {
			plainText = appendText(plainText, f.value(), 1)
		} else {
			plainText = append(plainText, f.shown...)
		}
		if now := plainText[start:]; !bytes.Equal(now, f.shown) {
			f.shown = append(f.shown[:0], now...)
			f.noteChange()
		}
		if f != roleField {
			f.places = f.places[:0]
		}
		plainText = append(plainText, plainSeparator...)
	}
	hasServiceRun = false
	clear(writePlaces)
	return string(plainText)
}

// mayHaveChanged is much faster than writing the field's text.
func (f *field) mayHaveChanged() bool {
	v := f.value()
	var memory []byte
	switch {
	case f.shown != nil && f.root != &server && !hasServiceRun:
		return false
	case v.IsValid() && isScalar(f.typ) && v.CanAddr():
		memory = unsafe.Slice((*byte)(v.Addr().UnsafePointer()), f.typ.Size())
	case v.Kind() == reflect.Slice && isScalar(f.typ.Elem()):
		memory = unsafe.Slice((*byte)(v.UnsafePointer()), v.Len()*int(f.typ.Elem().Size()))
	default:
		f.memory = nil
		return true
	}
	isSame := f.memory != nil && bytes.Equal(memory, f.memory)
	f.memory = append(f.memory[:0], memory...)
	return !isSame
}

func isScalar(t reflect.Type) bool {
	return t.Kind() <= reflect.Float64
}

func (f *field) noteChange() {
	at := f.at()
	if f.root != &server {
		at = bracketed(servicePlace(f.name))
	}
	if at != "" && f != roleField {
		noteText("Changes", "changes "+f.name+at)
	}
}

func appendClerkView(out []byte) []byte {
	var parts []string
	for _, f := range clerkFields() {
		if f.name != "servers" {
			parts = append(parts, f.name+"="+oneWord(text(f.value())))
		}
	}
	out = appendQuoted(append(out, `{"Role":"clerk","Request":`...), shownRequest)
	return append(appendQuoted(append(out, `,"Clerk":`...), strings.Join(parts, " ")), '}')
}

func words(values ...string) object {
	return object{"values": append([]string{}, values...)}
}

func roleCell(v *view) object {
	cell := words(v.Role)
	if v.Role == "clerk" {
		return cell
	}
	if cell["tone"] = "follower"; v.Role == "leader" || v.Role == "candidate" {
		cell["tone"] = v.Role
	}
	return cell
}

func voteCell(v *view) object {
	if v.Vote < 0 {
		return words()
	}
	return words(nodeName(v.Vote))
}

func requestCell(v *view) object {
	if v.Request == "" {
		return words()
	}
	return words(v.Request)
}

type drawnEntry struct {
	Label     string `json:"label"`
	Term      int    `json:"term,omitempty"`
	Committed bool   `json:"committed"`
}

func sequence(first int, entries []drawnEntry) object {
	labels := []string{}
	for _, e := range entries {
		labels = append(labels, e.Label)
	}
	return object{"values": labels, "sequence": object{"first": max(0, first), "entries": entries}}
}

func logCell(v *view) object {
	entries := []drawnEntry{}
	for i, word := range strings.Fields(v.Log) {
		digits, command, _ := strings.Cut(word, ":")
		term, _ := strconv.Atoi(digits)
		entries = append(entries, drawnEntry{command, max(0, term), v.First+i <= v.Commit})
	}
	return sequence(v.First, entries)
}

func appliedCell(v *view) object {
	entries := []drawnEntry{}
	for _, command := range strings.Fields(v.Applied) {
		entries = append(entries, drawnEntry{command, 0, true})
	}
	return sequence(1, entries)
}

func lastAppliedCell(v *view) object {
	commands := strings.Fields(v.Applied)
	if len(commands) == 0 {
		return words()
	}
	return words(commands[len(commands)-1] + "@" + strconv.Itoa(v.AppliedFrom+len(commands)-1))
}

var columns = sync.OnceValue(func() (all []column) {
	add := func(id, title, kind, help string, cell func(*view) object) object {
		for slices.ContainsFunc(all, func(c column) bool { return c.spec["id"] == id }) {
			id += "_"
		}
		all = append(all, column{object{"id": id, "title": title, "kind": kind, "help": help}, cell})
		return all[len(all)-1].spec
	}
	own := func(id string, f *field, kind string, cell func(*view) object) {
		if f != nil {
			add(id, f.name, kind, "The field "+f.path+".", cell)["durable"] = f != commitField
		}
	}
	termCell := func(v *view) object { return words(strconv.Itoa(v.Term)) }
	add("role", "Role", "role", "A server is the leader if GetState says so.", roleCell)
	if own("term", termField, "term", termCell); termField == nil {
		add("term", "Term", "term", "The term that GetState returns.", termCell)
	}
	if hasService {
		add("store", "Store", "text", "The keys of the service, from the map that seems to hold them.",
			func(v *view) object { return words(strings.Fields(v.Store)...) })
		add("answer", "Request", "text", "A clerk's open request, or its last one with the answer.",
			requestCell)
	}
	if own("log", logField, "sequence", logCell); logField == nil {
		add("applied", "Applied", "sequence", "What the service has from the apply channel and from snapshots.", appliedCell)
	} else {
		add("applied", "Applied", "text", "The last command that the service has, and its index.", lastAppliedCell)
	}
	own("vote", voteField, "node", voteCell)
	own("commit", commitField, "text", func(v *view) object { return words(strconv.Itoa(v.Commit - v.Offset)) })
	if hasService {
		add("clerk", "Clerk", "text", "The fields of a clerk.", func(v *view) object { return words(strings.Fields(v.Clerk)...) })["detail"] = true
	}
	for i, f := range plainFields() {
		if len(all) == columnsMax-1 {
			add("more", "More", "text", "The remaining fields.", func(v *view) object { return moreCell(v, i) })["detail"] = true
			break
		}
		cell := func(v *view) object { return words(strings.Split(v.Plain, plainSeparator)[i]) }
		add(identifier(f.name), f.path, "text", "The field "+f.path+".", cell)["detail"] = hasService || isNoise(f)
	}
	return all
})

func moreCell(v *view, first int) object {
	var values []string
	for i, f := range plainFields()[first:] {
		values = append(values, f.path+"="+strings.Split(v.Plain, plainSeparator)[first+i])
	}
	return words(values...)
}

// isNoise reports whether a field changes with every heartbeat, or repeats another column.
func isNoise(f *field) bool {
	has := func(part string) bool { return strings.Contains(normalised(f.name), part) }
	return f == roleField || f.typ == durationType ||
		slices.ContainsFunc([]string{"time", "beat", "tick", "duration", "interval", "elapsed"}, has)
}

// identifier makes a name a word of the lab's scripts.
func identifier(name string) string {
	name = strings.Map(func(r rune) rune {
		if r > 'z' {
			return '_'
		}
		return r
	}, name)
	return name[:min(len(name), 32)]
}

func show(state json.RawMessage) object {
	var v view
	json.Unmarshal(state, &v)
	var cells []object
	for _, c := range columns() {
		if v.Role == "clerk" && !slices.Contains([]any{"role", "answer", "clerk"}, c.spec["id"]) {
			cells = append(cells, words())
		} else {
			cells = append(cells, c.cell(&v))
		}
	}
	return object{"cells": cells}
}
