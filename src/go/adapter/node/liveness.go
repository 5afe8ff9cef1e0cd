//go:build go1.24

package node

// What GetState says about a server, and what in a node has been waiting for suspiciously long.

import (
	"math"
	"slices"
	"strconv"
	"time"
)

// A wait that takes this long is reported to the judge.
const suspectAfter = 5 * time.Second

// status is what the judge knows of a node.
type status struct {
	Term    int
	Leads   bool
	Applied int
	// Accepted and AcceptedIn are the index and the term of the last command that Start took.
	Accepted, AcceptedIn int
	// Each of these describes a long wait: of a call into Raft, of the service, of a handler, of a request.
	Blocked, Unread, Handling, Unanswered string
	// Uncompacted describes a Raft state that is too large.
	Uncompacted string
}

type wait struct {
	what  string
	since time.Time
}

// waits are those of one kind that have not ended, the oldest first.
type waits struct {
	open []wait
	// report is the field of the status that describes the oldest.
	report *string
	// renewedAt is when a report that goes out of date was last written.
	renewedAt time.Time
}

var (
	current, written status
	statusText       []byte

	waiting    = waits{report: &current.Blocked}
	unread     = waits{report: &current.Unread}
	starting   = waits{report: &current.Unread}
	handling   = waits{report: &current.Handling}
	unanswered = waits{report: &current.Unanswered}

	stateQueries = make(chan struct{})
	isAsking     bool
	claimedTerm  = -1
)

func (w *waits) begin(what string) {
	w.open = append(w.open, wait{what, callTime})
}

func (w *waits) end(what string) {
	i := slices.IndexFunc(w.open, func(it wait) bool { return it.what == what })
	if w.open = slices.Delete(w.open, i, i+1); i == 0 && *w.report != "" {
		*w.report, hasNews = "", true
	}
}

func (w *waits) has(what string) bool {
	return slices.ContainsFunc(w.open, func(it wait) bool { return it.what == what })
}

func (w *waits) isSuspect() bool {
	isDue := *w.report == "" || !w.renewedAt.IsZero() && callTime.Sub(w.renewedAt) >= suspectAfter
	return len(w.open) > 0 && isDue && callTime.Sub(w.open[0].since) >= suspectAfter
}

func isSuspect() bool {
	return waiting.isSuspect() || hasService && (starting.isSuspect() || unread.isSuspect() || handling.isSuspect() || unanswered.isSuspect())
}

// askState calls GetState in another goroutine, since a blocked one may hold the lock.
func askState() {
	select {
	case stateQueries <- struct{}{}:
		isAsking = true
		waitUntilIdle()
		isAsking = false
	default:
	}
}

func answerStateQueries() {
	raft, ok := server.Interface().(interface{ GetState() (int, bool) })
	if !ok {
		refuse("GetState does not return (int, bool). Restore the signature of the course's skeleton")
	}
	for range stateQueries {
		call := calls
		waiting.begin("GetState")
		term, leads := raft.GetState()
		waiting.end("GetState")
		hasNews = hasNews || term != current.Term || leads != current.Leads
		current.Term, current.Leads = term, leads
		if leads && term != ledTerm {
			reportLeadership(term)
		}
		// An answer in the middle of another goroutine's update may mix two terms. That is for the race detector.
		if leads && term != claimedTerm && stalled == 0 && call == calls {
			claimedTerm = term
			claim("one_leader", term, ctx.Me, "role", "led in term "+strconv.Itoa(term))
		}
	}
}

// appendJSON leaves out the empty texts. It spares each start the set-up of encoding/json.
func (s *status) appendJSON(out []byte) []byte {
	out = strconv.AppendBool(append(out, `{"Leads":`...), s.Leads)
	out = appendNumber(out, `,"Term":`, s.Term)
	out = appendNumber(out, `,"Applied":`, s.Applied)
	out = appendNumber(out, `,"Accepted":`, s.Accepted)
	out = appendNumber(out, `,"AcceptedIn":`, s.AcceptedIn)
	texts := [][2]string{
		{"Blocked", s.Blocked}, {"Unread", s.Unread}, {"Handling", s.Handling}, {"Unanswered", s.Unanswered}, {"Uncompacted", s.Uncompacted},
	}
	for _, text := range texts {
		if text[1] != "" {
			out = appendQuoted(append(out, `,"`+text[0]+`":`...), text[1])
		}
	}
	return append(out, '}')
}

func appendStatus(out []byte) []byte {
	if waiting.isSuspect() {
		current.Blocked = waiting.open[0].what + " does not return. Of its goroutines, " + blockedGoroutines("")
	}
	if current.Applied = len(applied); isPositionUnknown || hasOwnSnapshots() {
		current.Applied = math.MaxInt32
	}
	if hasService {
		updateServiceStatus()
	}
	if current != written || statusText == nil {
		written = current
		statusText = current.appendJSON(statusText[:0])
	}
	return append(out, statusText...)
}
