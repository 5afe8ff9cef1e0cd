//go:build go1.24

package node

// Reads the student's log, whatever its entries look like and however it is indexed.

import (
	"bytes"
	"reflect"
	"slices"
	"strings"
	"unsafe"
)

type entry struct {
	// term is -1 if the entries have none.
	term    int
	command string
}

type raftLog struct {
	first   int
	entries []entry
}

func (l raftLog) last() int {
	return l.first + len(l.entries) - 1
}

func (l raftLog) at(index int) (e entry, ok bool) {
	if index < l.first || index > l.last() {
		return e, false
	}
	return l.entries[index-l.first], true
}

// layout has the positions of an entry's fields; -1 for a missing one.
type layout struct{ term, index, command int }

func layoutOf(t reflect.Type) layout {
	l := layout{-1, -1, -1}
	if t = pointee(t); t.Kind() != reflect.Struct || t.Name() == "ApplyMsg" {
		return l
	}
	s := shapeOf(t)
	for i, key := range slices.Backward(s.keys) {
		switch typ := s.fields[i].Type; {
		case strings.Contains(key, "term") && isNumber(typ):
			l.term = i
		case strings.Contains(key, "index") && isNumber(typ):
			l.index = i
		case typ.Kind() == reflect.Interface || key == "command" || key == "cmd":
			l.command = i
		}
	}
	return l
}

func (l layout) isEntry() bool {
	return l.term >= 0 && l.command >= 0
}

// commandText writes a command without the struct that a solution may have wrapped it in.
func commandText(v reflect.Value) string {
	if hasService && indirect(v).IsValid() {
		return operationText(unwrapped(v))
	}
	return oneWord(text(unwrapped(v)))
}

func unwrapped(v reflect.Value) reflect.Value {
	// A command of the student's service is a struct itself.
	if v = indirect(v); !hasService && v.Kind() == reflect.Struct && layoutOf(v.Type()).command >= 0 {
		return v.Field(layoutOf(v.Type()).command)
	}
	return v
}

func oneWord(text string) string {
	return strings.Map(func(r rune) rune {
		if r == ' ' || r == '|' {
			return ','
		}
		return r
	}, text)
}

// readEntries appends the entries of a slice that follow those that are known.
func readEntries(known []entry, list reflect.Value) []entry {
	l := layoutOf(list.Type().Elem())
	for i := len(known); i < list.Len(); i++ {
		item, e := indirect(list.Index(i)), entry{term: -1}
		if l.term >= 0 && item.IsValid() {
			e.term, _ = number(item.Field(l.term))
		}
		if l.command >= 0 && item.IsValid() {
			item = item.Field(l.command)
		}
		e.command = commandText(item)
		known = append(known, e)
	}
	return known
}

var (
	// dummies is the length of the log of a fresh server.
	dummies int
	// commitOffset is 1 if the commit index counts from 0.
	commitOffset int
	// endOffset is the value of endField for an empty log.
	endOffset int
	// isLogAligned is false while the indices of the log are only a guess, and lastShift is what the last guess was off by.
	isLogAligned = true
	lastShift    int
	// logBytes is the memory of the slice from which allEntries were read. cachedBase is -1 while cachedLog is older.
	logBytes   []byte
	allEntries []entry
	cachedLog  = raftLog{first: 1}
	cachedBase int
	// logVersion changes with the log.
	logVersion int
)

// entriesNow has the items of the log's slice, whatever their indices are.
func entriesNow() []entry {
	list := indirect(logField.value())
	if !list.IsValid() {
		return allEntries
	}
	memory := unsafe.Slice((*byte)(list.UnsafePointer()), list.Len()*int(list.Type().Elem().Size()))
	if !bytes.Equal(memory, logBytes) {
		if !bytes.HasPrefix(memory, logBytes) {
			allEntries = nil
		}
		allEntries = readEntries(allEntries, list)
		logBytes, cachedBase = append(logBytes[:0], memory...), -1
	}
	return allEntries
}

func logNow() raftLog {
	list, base := indirect(logField.value()), max(0, baseField.number())
	if entriesNow(); !list.IsValid() || base+snapshotIndex == cachedBase {
		return cachedLog
	}
	log := raftLog{firstIndex(list, base), allEntries}
	if hasService {
		log = aligned(log)
	}
	if len(allEntries) > 0 && (log.first < 1 || dummies > 0 && !isCommand(allEntries[0].command)) {
		log = raftLog{log.first + 1, allEntries[1:]}
	}
	if log.first != cachedLog.first || !slices.Equal(log.entries, cachedLog.entries) {
		logVersion++
	}
	cachedBase, cachedLog = base+snapshotIndex, log
	return log
}

// isCommand reports whether a client can have submitted this.
func isCommand(text string) bool {
	if hasService {
		return strings.Contains(text, checksumMark) && label(text) != unknownLabel
	}
	return text != "" && text[0] >= '1' && text[0] <= '9'
}

// firstIndex is the index of the slice's first item.
func firstIndex(list reflect.Value, base int) int {
	// A clerk repeats its commands, so one of a service does not identify its index.
	for i, e := range allEntries[:min(2, len(allEntries))] {
		if at := slices.Index(applied, e.command); at >= 0 && isCommand(e.command) && snapshotIndex > 0 && !hasService {
			return at + 1 - i
		}
	}
	if l, last := layoutOf(list.Type().Elem()), list.Len()-1; l.index >= 0 && last >= 0 && indirect(list.Index(last)).IsValid() {
		if index, _ := number(indirect(list.Index(last)).Field(l.index)); index > 0 && index >= snapshotIndex {
			return index - last + commitOffset
		}
	}
	if len(stored.Snapshot) == 0 && base == 0 {
		return 1 - dummies
	}
	if baseField == nil {
		base = snapshotIndex
	}
	// A command that the snapshot lacks is no placeholder for the snapshot's last entry.
	if len(allEntries) == 0 || isCommand(allEntries[0].command) && len(applied) >= base {
		return base + 1
	}
	return base + 1 - dummies
}

// aligned moves the log of a server with a snapshot to where its commands are those that the service has received.
// Solutions differ in whether they keep the snapshot's last entry, and a snapshot may stand for several indices.
func aligned(log raftLog) raftLog {
	if isLogAligned = len(stored.Snapshot) == 0; isLogAligned {
		return log
	}
	firsts := []int{log.first, log.first - 1}
	if o := originOf(stored.Snapshot); o != nil && baseField == nil {
		for _, index := range o.Indices {
			firsts = append(firsts, index+1, index)
		}
	}
	for _, first := range firsts {
		if moved := (raftLog{first, log.entries}); moved.agreesWithApplied() {
			isLogAligned = true
			if len(log.entries) > 0 && isCommand(log.entries[0].command) && baseField != nil {
				lastShift = first - log.first
			}
			return moved
		}
	}
	if len(log.entries) > 0 && isCommand(log.entries[0].command) {
		log.first += lastShift
	}
	return log
}

// agreesWithApplied needs at least one command that both have.
func (l raftLog) agreesWithApplied() (agrees bool) {
	for i, e := range l.entries {
		if index := l.first + i; index >= 1 && index <= len(everApplied) && everApplied[index-1] != "" && isCommand(e.command) {
			if agrees = everApplied[index-1] == e.command; !agrees {
				return false
			}
		}
	}
	return agrees
}
