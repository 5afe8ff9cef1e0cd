//go:build wasip1 && go1.24

package node

// What GetState says about a server, and the properties that must hold again once the network has healed.

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"time"
)

// A call into the server that takes this long is reported to the judge.
const suspectAfter = 5 * time.Second

type status struct {
	Term    int  `json:",omitempty"`
	Leads   bool `json:",omitempty"`
	Applied int  `json:",omitempty"`
	// Accepted and AcceptedIn are the index and the term of the last command that Start took.
	Accepted, AcceptedIn int    `json:",omitempty"`
	Blocked              string `json:",omitempty"`
}

type wait struct {
	method string
	since  time.Time
}

// waits are the calls into the server that have not returned, the oldest first.
type waits []wait

var (
	current, written status
	statusText       = []byte("{}")
	waiting          waits
	stateQueries     = make(chan struct{})
	isAsking         bool
	claimedTerm      = -1
)

func (w *waits) begin(method string) {
	*w = append(*w, wait{method, time.Now()})
}

func (w *waits) end(method string) {
	i := slices.IndexFunc(*w, func(it wait) bool { return it.method == method })
	if *w = slices.Delete(*w, i, i+1); i == 0 && current.Blocked != "" {
		current.Blocked, hasNews = "", true
	}
}

func (w waits) has(method string) bool {
	return slices.ContainsFunc(w, func(it wait) bool { return it.method == method })
}

func isSuspect() bool {
	return len(waiting) > 0 && current.Blocked == "" && time.Since(waiting[0].since) >= suspectAfter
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
		// An answer in the middle of another goroutine's update may mix two terms. That is for the race detector.
		if leads && term != claimedTerm && stalled == 0 && call == calls {
			claimedTerm = term
			claim("one_leader", term, ctx.Me, "role", "led in term "+strconv.Itoa(term))
		}
	}
}

func appendStatus(out []byte) []byte {
	if isSuspect() {
		current.Blocked = waiting[0].method + " does not return. Of its goroutines, " + blockedGoroutines()
	}
	if current.Applied = len(applied); current != written {
		written = current
		statusText, _ = json.Marshal(current)
	}
	return append(out, statusText...)
}

type verdict struct {
	Holds  bool     `json:"holds"`
	Why    string   `json:"why,omitempty"`
	Nodes  []string `json:"nodes,omitempty"`
	Column string   `json:"column,omitempty"`
}

func judge(r *request) verdict {
	for _, name := range ctx.Nodes {
		if len(r.Reaches[name]) < len(ctx.Nodes) {
			return verdict{Holds: true}
		}
	}
	leader := -1
	for i, s := range r.States {
		if s.Blocked != "" {
			return verdict{false, r.Running[i] + " is stuck: " + s.Blocked, r.Running[i : i+1], "role"}
		}
		if s.Leads && (leader < 0 || s.Term > r.States[leader].Term) {
			leader = i
		}
	}
	if r.Property == "no_deadlock" {
		return verdict{Holds: true}
	}
	if leader < 0 {
		return verdict{false, "No leader is elected, although all servers are connected", r.Running, "role"}
	}
	l := r.States[leader]
	for i, s := range r.States {
		if s.Term != l.Term {
			why := fmt.Sprintf("%s is in term %d, while %s leads in term %d", r.Running[i], s.Term, r.Running[leader], l.Term)
			return verdict{false, why, r.Running[i : i+1], "term"}
		}
		if l.AcceptedIn == l.Term && s.Applied < l.Accepted {
			why := fmt.Sprintf("%s does not apply index %d, although the leader %s has accepted commands up to index %d",
				r.Running[i], s.Applied+1, r.Running[leader], l.Accepted)
			return verdict{false, why, r.Running[i : i+1], "applied"}
		}
	}
	return verdict{Holds: true}
}
