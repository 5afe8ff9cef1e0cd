//go:build wasip1 && go1.24

package node

// The columns of the table. Each step returns a compact view, from which the cells are made when they are shown.

import (
	"slices"
	"strconv"
	"strings"
	"sync"
)

// Further fields share the last column.
const plainColumnsMax = 24

type view struct {
	Role                  string
	Term, Vote            int
	Commit, Offset, First int
	Log, Applied, Plain   string
}

type column struct {
	spec object
	cell func(*view) object
}

var (
	plainFields = sync.OnceValue(func() []*field {
		return slices.DeleteFunc(slices.Clone(fields), func(f *field) bool {
			return f == termField || f == voteField || f == logField || f == commitField
		})
	})
	logText, appliedText, plainText []byte
	shownVersion, shownApplied      = -1, -1
)

const plainSeparator = "|~"

func appendView(out []byte) []byte {
	if shownVersion != seen.logVersion {
		var words []byte
		for _, e := range seen.log.entries {
			words = append(append(append(strconv.AppendInt(words, int64(e.term), 10), ':'), e.command...), ' ')
		}
		shownVersion, logText = seen.logVersion, appendQuoted(logText[:0], string(words))
	}
	if shownApplied != len(applied) {
		shownApplied, appliedText = len(applied), appendQuoted(appliedText[:0], strings.Join(applied, " "))
	}
	plainText = plainText[:0]
	for _, f := range plainFields() {
		plainText = append(appendText(plainText, f.value(), 1), plainSeparator...)
	}
	out = append(append(out, `{"Role":"`...), seen.role...)
	out = strconv.AppendInt(append(out, `","Term":`...), int64(seen.term), 10)
	out = strconv.AppendInt(append(out, `,"Vote":`...), int64(seen.vote), 10)
	out = strconv.AppendInt(append(out, `,"Commit":`...), int64(seen.commit), 10)
	out = strconv.AppendInt(append(out, `,"Offset":`...), int64(commitOffset), 10)
	out = strconv.AppendInt(append(out, `,"First":`...), int64(seen.log.first), 10)
	out = append(append(out, `,"Log":`...), logText...)
	out = append(append(out, `,"Applied":`...), appliedText...)
	return append(appendQuoted(append(out, `,"Plain":`...), string(plainText)), '}')
}

func words(values ...string) object {
	return object{"values": append([]string{}, values...)}
}

func roleCell(v *view) object {
	cell := words(v.Role)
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
	return words(commands[len(commands)-1] + "@" + strconv.Itoa(len(commands)))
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
	if own("log", logField, "sequence", logCell); logField == nil {
		add("applied", "Applied", "sequence", "What the service has from the apply channel and from snapshots.", appliedCell)
	} else {
		add("applied", "Applied", "text", "The last command that the service has, and its index.", lastAppliedCell)
	}
	own("vote", voteField, "node", voteCell)
	own("commit", commitField, "text", func(v *view) object { return words(strconv.Itoa(v.Commit - v.Offset)) })
	for i, f := range plainFields() {
		if i == plainColumnsMax {
			add("more", "More", "text", "The remaining fields.", moreCell)["detail"] = true
			break
		}
		cell := func(v *view) object { return words(strings.Split(v.Plain, plainSeparator)[i]) }
		add(identifier(f.name), f.path, "text", "The field "+f.path+".", cell)["detail"] = isNoise(f)
	}
	return all
})

func moreCell(v *view) object {
	var values []string
	for i, f := range plainFields()[plainColumnsMax:] {
		values = append(values, f.path+"="+strings.Split(v.Plain, plainSeparator)[plainColumnsMax+i])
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

func show(v *view) object {
	var cells []object
	for _, c := range columns() {
		cells = append(cells, c.cell(v))
	}
	return object{"cells": cells}
}
