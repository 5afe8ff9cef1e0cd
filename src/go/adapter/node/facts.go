//go:build go1.24

package node

// Facts say as data what a step has written, and at which line. The command go traces a failure back through them;
// ../../facts.rs has their fields. Each travels as JSON in a note, and only with the parameter facts.
//
// They cause no frame, and are written in any case: even one more allocation can move a timer of Go's runtime. A run thus
// takes the same course with and without that parameter.

import (
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

const (
	// These keep a fact within the lab's limit for a note, and a step within that for an answer.
	factTextBytesMax = 130
	factsBytesMax    = 96 << 10
	// A step's id is its time in milliseconds, a digit for its node, and two for its number within that millisecond.
	idsPerNode, idsPerMs = 100, 1000
	// With this value of the parameter, each call is a fact too.
	factsWithCalls = 2
	answerEndBytes = len("]}")
	// quote is a quotation mark within the note's own string.
	quote = `\"`
)

var (
	factSpace [factsBytesMax]byte
	facts     = factSpace[:0]
	// stepsInMs counts this node's frames at lastStepMs.
	lastStepMs, stepsInMs int
)

// factWriter adds fields to the last of the facts.
type factWriter struct{}

func fact(kind string) factWriter {
	facts = append(facts, `,{"note":{"kind":"Fact","importance":"trivial","text":"{\"is\":`...)
	facts = appendNested(facts, kind)
	return factWriter{}
}

func (factWriter) key(name string) {
	facts = append(append(append(facts, ","+quote...), name...), quote+":"...)
}

func (w factWriter) number(name string, n int) factWriter {
	w.key(name)
	facts = strconv.AppendInt(facts, int64(n), 10)
	return w
}

func (w factWriter) flag(name string, isSet bool) factWriter {
	w.key(name)
	facts = strconv.AppendBool(facts, isSet)
	return w
}

func (w factWriter) text(name, value string) factWriter {
	w.key(name)
	facts = appendNested(facts, value)
	return w
}

// places writes a place and its callers as a list.
func (w factWriter) places(name, place string) factWriter {
	w.key(name)
	facts = append(facts, '[')
	for place != "" {
		var first string
		first, place, _ = strings.Cut(place, calledFrom)
		if facts = appendNested(facts, first); place != "" {
			facts = append(facts, ',')
		}
	}
	facts = append(facts, ']')
	return w
}

// at ends the fact with its place, which is empty if that is unknown.
func (w factWriter) at(place string) {
	w.places("at", place)
	facts = append(facts, `}"}}`...)
}

// appendNested quotes a text for JSON that is itself in a string. A long one ends in an ellipsis.
func appendNested(out []byte, text string) []byte {
	out = append(out, quote...)
	for i, r := range text {
		switch {
		case i >= factTextBytesMax:
			return append(out, "…"+quote...)
		case r == '"' || r == '\\':
			out = append(append(out, `\\\`...), byte(r))
		default:
			out = utf8.AppendRune(out, max(r, ' '))
		}
	}
	return append(out, quote...)
}

func runTimeMs() int {
	return int(callTime.UnixMilli() - epochMs)
}

// stepID identifies the current step within its run.
func stepID() int {
	if now := runTimeMs(); now != lastStepMs {
		lastStepMs, stepsInMs = now, 0
	}
	return lastStepMs*idsPerMs + slices.Index(ctx.Nodes, ctx.Me)*idsPerNode + min(stepsInMs+1, idsPerNode-1)
}

// markCause gets the main step of a failure's trace a line in the chain, which the lab gives to this kind of note.
func markCause() {
	if stepID() == ctx.Params.CauseStep {
		noteAs("Hint", "routine", "takes a step of the failure’s trace")
	}
}

// appendFacts ends a step and its list of effects. The first fact has the step's id.
func appendFacts(out []byte) []byte {
	id, start := stepID(), len(out)
	stepsInMs++
	if len(facts) > factsBytesMax {
		facts = factSpace[:0]
		fact("Omitted").at("")
	}
	if len(facts) == 0 {
		return out
	}
	if len(effects) > 0 {
		out = append(out, ',')
	}
	out = appendNumber(out, `{"note":{"kind":"Step","importance":"trivial","text":"`, id)
	out = append(append(out, `"}}`...), facts...)
	facts = facts[:0]
	// With room for the rest of the answer, the buffer grows alike in both cases.
	if out = slices.Grow(out, answerEndBytes); ctx.Params.Facts == 0 {
		return out[:start]
	}
	return out
}
