//go:build go1.24

package node

// The properties that must hold again once the network has healed.

import (
	"encoding/json"
	"fmt"
	"strings"
)

type verdict struct {
	Holds  bool     `json:"holds"`
	Why    string   `json:"why,omitempty"`
	Nodes  []string `json:"nodes,omitempty"`
	Column string   `json:"column,omitempty"`
}

// symptoms has, for each property but progress, the field of a status without which it holds.
var symptoms = [][2]string{
	{`"property":"no_deadlock"`, `"Blocked"`},
	{`"property":"service_runs"`, `"Unread"`},
	{`"property":"no_mutual_wait"`, `"Unread"`},
	{`"property":"answered"`, `"Unanswered"`},
	{`"property":"compacted"`, `"Uncompacted"`},
}

const judgeStart, parsedMax = `{"op":"judge",`, 10_000

var (
	// Requests differ in their combination of states, but each state and the rest have mostly been seen before.
	parsedStates   = map[string]status{}
	parsedRequests = map[string]request{}
)

// plainlyHolds spares parsing most of these frequent requests.
func plainlyHolds(text string) bool {
	for _, symptom := range symptoms {
		if strings.HasPrefix(text[len(judgeStart):], symptom[0]) {
			return !strings.Contains(text, symptom[1])
		}
	}
	return false
}

// readJudge reads a request to judge faster than encoding/json does. It fails if a state's text has its separators.
func readJudge(text string) (r request, ok bool) {
	if len(parsedStates)+len(parsedRequests) > parsedMax {
		clear(parsedStates)
		clear(parsedRequests)
	}
	before, rest, _ := strings.Cut(text, `"states":[{`)
	states, after, _ := strings.Cut(rest, `}],`)
	r, ok = parsed(parsedRequests, before+after)
	for _, state := range strings.Split(states, "},{") {
		s, isValid := parsed(parsedStates, "{"+state+"}")
		r.States, ok = append(r.States, s), ok && isValid
	}
	return r, ok && len(r.States) == len(r.Running)
}

func parsed[T any](known map[string]T, text string) (T, bool) {
	value, isKnown := known[text]
	if !isKnown && json.Unmarshal([]byte(text), &value) != nil {
		return value, false
	}
	known[text] = value
	return value, true
}

func judge(r *request) verdict {
	for _, name := range ctx.Nodes {
		if len(r.Reaches[name]) < len(ctx.Nodes) {
			return verdict{Holds: true}
		}
	}
	for i, s := range r.States {
		name := r.Running[i]
		failed := func(why, column string) verdict { return verdict{false, name + why, []string{name}, column} }
		switch {
		case s.Blocked != "" && s.Unread != "" && r.Property == "no_mutual_wait":
			return failed(" is stuck: its service takes nothing from Raft, and "+s.Blocked, "role")
		case s.Blocked != "" && s.Unread == "" && (r.Property == "no_deadlock" || r.Property == "progress"):
			return failed(" is stuck: "+s.Blocked, "role")
		case s.Unread != "" && s.Blocked == "" && r.Property == "service_runs":
			return failed(" is stuck: "+s.Unread, "applied")
		case s.Uncompacted != "" && r.Property == "compacted":
			return failed(s.Uncompacted, "applied")
		case s.Unanswered != "" && r.Property == "answered":
			return failed(s.Unanswered+waitingHandlers(r), "answer")
		}
	}
	if r.Property == "progress" {
		return judgeProgress(r)
	}
	return verdict{Holds: true}
}

func waitingHandlers(r *request) string {
	for i, s := range r.States {
		if s.Handling != "" {
			return "; at " + r.Running[i] + ", " + s.Handling
		}
	}
	return ""
}

func judgeProgress(r *request) verdict {
	leader := -1
	for i, s := range r.States {
		if s.Leads && (leader < 0 || s.Term > r.States[leader].Term) {
			leader = i
		}
	}
	if leader < 0 {
		return verdict{false, "No leader is elected, although all servers are connected", servers, "role"}
	}
	l := r.States[leader]
	for i, s := range r.States {
		if namesClerk(r.Running[i]) {
			continue
		}
		if s.Term != l.Term {
			why := fmt.Sprintf("%s is in term %d, while %s leads in term %d", r.Running[i], s.Term, r.Running[leader], l.Term)
			return verdict{false, why, r.Running[i : i+1], "term"}
		}
		if l.AcceptedIn == l.Term && s.Applied < l.Accepted && s.Unread == "" {
			why := fmt.Sprintf("%s does not apply index %d, although the leader %s has accepted commands up to index %d",
				r.Running[i], s.Applied+1, r.Running[leader], l.Accepted)
			return verdict{false, why, r.Running[i : i+1], "applied"}
		}
	}
	return verdict{Holds: true}
}
