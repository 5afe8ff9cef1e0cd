//go:build wasip1 && go1.24

package node

// The plug-in's description.

import (
	"maps"
	"slices"
	"strings"
)

const welcome = `title Your Raft
protocol go-raft
nodes s0 s1 s2
spacing 3ms
network latency=1ms jitter=0ms
every 1s submit {n} at leader
`

func properties() []object {
	claimed := func(id, title, help string) object {
		return object{"id": id, "title": title, "help": help, "claimed": true}
	}
	return []object{
		claimed("one_leader", "One leader per term", "GetState reports at most one leader in a term."),
		claimed("same_commands", "Same commands", "All servers apply the same command at each index."),
		claimed("applied_in_order", "Applied in order", "A server applies indices in order, without gaps or repeats."),
		claimed("nothing_lost", "Nothing applied is lost", "An applied command keeps its index after crashes."),
		claimed("snapshots_agree", "Snapshots agree with the log", "A snapshot ends at its index, and the log goes on after it."),
		claimed("no_panic", "No panic", "No server panics or exits."),
		{"id": "no_deadlock", "title": "No deadlock", "withinMs": 12_000,
			"help": "Once all servers are connected, Make, GetState, Start and Snapshot return."},
		{"id": "progress", "title": "Progress after healing", "withinMs": 20_000,
			"help": "Within 20 s of the last fault there is a leader, and all servers apply what it has accepted."},
	}
}

func summary() string {
	var missing []string
	for _, m := range meanings[:5] {
		if *m.field == nil {
			missing = append(missing, m.paper)
		}
	}
	if len(missing) == 0 {
		return "Your own Go code, with a simulated network and clock."
	}
	return "No field is recognised as " + strings.Join(missing, " or ") + ". For better tables and hints, add --field " +
		missing[0] + "=YOUR_FIELD."
}

func describe() object {
	if fieldError != "" {
		return failure(fieldError)
	}
	var specs, messages []object
	for _, c := range columns() {
		specs = append(specs, c.spec)
	}
	for _, name := range slices.Sorted(maps.Keys(handlers)) {
		messages = append(messages, object{"id": name}, object{"id": name + replySuffix, "shape": "reply"})
	}
	return object{
		"interface": 1, "wasi": true, "name": "go-raft", "title": "Your Raft", "summary": summary(), "welcome": welcome,
		"members": "fixed", "columns": specs, "properties": properties(), "notes": slices.Sorted(maps.Keys(importance)),
		"messages": append(messages, object{"id": pendingKind, "shape": "heartbeat"}),
		"roles":    []object{{"id": "leader", "unique": true}, {"id": "follower"}, {"id": "candidate"}},
		"requests": []object{
			{"line": "submit {command}", "title": "Start", "example": "submit 7", "help": "Calls Start with this number, or with each of a range such as 1..3."},
		},
		"workload": object{"actions": [][]any{{1, "submit {n}"}}},
		"params": []object{
			{"id": "stalls", "title": "Goroutine stalls", "max": 100,
				"help": "How often in a hundred a goroutine waits for up to 20 ms at a lock, a send or its start."},
			{"id": "snapshot_every", "title": "Snapshot interval", "max": 1000,
				"help": "The service calls Snapshot after this many commands; 0 for never."},
			{"id": "call_timeout", "title": "Call timeout", "unit": "ms", "default": 5000, "min": 100, "max": 7000,
				"help": "A Call whose request or reply is lost returns false after half of this time to all of it."},
		},
	}
}
