//go:build go1.24

package node

// The plug-in's description.

import (
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
)

const welcome = `title Your Raft
protocol go-raft
nodes s0 s1 s2
spacing 3ms
network latency=1ms jitter=0ms
every 1s submit {n} at leader
`

const serviceWelcome = `title Your key/value service
protocol go-kv
nodes s0 s1 s2 c0 c1
spacing 3ms
network latency=1ms jitter=0ms
every 1s get x at c1
`

func properties() []object {
	claimed := func(id, title, help string) object {
		return object{"id": id, "title": title, "help": help, "claimed": true}
	}
	// The course's tests of Raft allow 10 s. Those of the service have no such limit, and its logs are longer.
	// A call counts as blocked only after suspectAfter, and a deadlock has to show before the stall that it causes.
	progressMs, deadlockMs := 10_000, 4_000
	if hasService {
		progressMs, deadlockMs = 20_000, 12_000
	}
	all := []object{
		claimed("one_leader", "One leader per term", "GetState reports at most one leader in a term."),
		claimed("same_commands", "Same commands", "All servers apply the same command at each index."),
		claimed("applied_in_order", "Applied in order", "A server applies indices in order, without gaps or repeats."),
		claimed("nothing_lost", "Nothing applied is lost", "An applied command keeps its index after crashes."),
		claimed("snapshots_agree", "Snapshots agree with the log", "A snapshot ends at its index, and the log goes on after it."),
		claimed("no_panic", "No panic", "No server panics or exits."),
		{"id": "no_deadlock", "title": "No deadlock", "withinMs": deadlockMs,
			"help": "Once all servers are connected, Make, GetState, Start and Snapshot return."},
		{"id": "progress", "title": "Progress after healing", "withinMs": progressMs,
			"help": "Within " + strconv.Itoa(progressMs/1000) + " s of the last fault there is a leader, and all servers apply what it has accepted."},
	}
	if !hasService {
		return all
	}
	return append(all,
		claimed("no_service_panic", "No panic in the service", "Neither the service nor its clerk panics or exits."),
		object{"id": "service_runs", "title": "The service keeps running", "withinMs": 12_000,
			"help": "StartKVServer returns, and the service reads what Raft sends on the apply channel."},
		object{"id": "no_mutual_wait", "title": "Raft and the service do not block each other", "withinMs": 12_000,
			"help": "Raft does not keep its lock while the service takes nothing from it."},
		// These come after progress, which is the likelier cause if that fails too.
		object{"id": "answered", "title": "Every request is answered", "withinMs": 22_000,
			"help": "Once all nodes are connected, each request to a clerk returns within 22 to 27 s."},
		object{"id": "compacted", "title": "The log is compacted", "withinMs": 21_000,
			"help": "With a maxraftstate, the saved Raft state does not stay above 8 times that, or 8000 bytes if that is more."},
	)
}

func params() []object {
	all := []object{
		{"id": "stalls", "title": "Goroutine stalls", "max": 100,
			"help": "How often in a hundred a goroutine waits for up to 20 ms at a lock, a send or its start."},
		{"id": "snapshot_every", "title": "Snapshot interval", "max": 1000,
			"help": "The service calls Snapshot after this many commands; 0 for never."},
		{"id": "call_timeout", "title": "Call timeout", "unit": "ms", "default": 5000, "min": 20, "max": 7000,
			"help": "A Call whose request or reply is dropped or cut off returns false after half of this time to all of it."},
		{"id": "last_stall", "title": "Last stall", "unit": "ms",
			"help": "No goroutine stalls after this time of the run, and those at this time are marked; 0 for no limit."},
		{"id": "loss", "title": "Lost calls", "max": 100,
			"help": "How often in a hundred a request or a reply is lost, so that its Call returns false at once."},
		{"id": "slow_replies", "title": "Slow replies", "max": 100,
			"help": "How often in a hundred a reply to a server is held for 0.2 to 2.2 s. It arrives even if the link is cut meanwhile."},
		{"id": "cause_step", "title": "Step of the trace", "max": math.MaxInt32,
			"help": "Set by the command go: the id of the main step of a failure's trace. It takes the place of the hints in the chain."},
		{"id": "facts", "title": "Facts", "max": factsWithCalls,
			"help": "Set by the command go: 1 adds notes with the data from which it traces a failure, and 2 one for each call."},
	}
	if hasService {
		all[1] = object{"id": "maxraftstate", "title": "maxraftstate", "max": 1_000_000,
			"help": "What StartKVServer gets when a server starts; 0 stands for -1, which means no snapshots."}
		all = append(all, object{"id": "late_applies", "title": "Late applies", "max": 100,
			"help": "How often in a hundred a command reaches the service only when its handler wakes for another reason, such as a timeout."})
	}
	return all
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
	checks := slices.DeleteFunc(properties(), func(it object) bool { return !isChecked(it["id"].(string)) })
	description := object{
		"interface": 1, "wasi": true, "name": "go-raft", "title": "Your Raft", "summary": summary(), "welcome": welcome,
		"members": "fixed", "columns": specs, "properties": checks, "notes": slices.Sorted(maps.Keys(importance)),
		"messages": append(messages, object{"id": pendingKind, "shape": "heartbeat"}, object{"id": lostKind, "shape": "reply"}),
		"roles":    []object{{"id": "leader", "unique": true}, {"id": "follower"}, {"id": "candidate"}},
		"requests": []object{
			{"line": "submit {command}", "title": "Start", "example": "submit 7", "help": "Calls Start with this number, or with each of a range such as 1..3."},
		},
		"workload": object{"actions": [][]any{{1, "submit {n}"}}},
		"params":   params(),
	}
	if hasService {
		maps.Copy(description, object{
			"name": "go-kv", "title": "Your key/value service", "welcome": serviceWelcome, "requests": serviceRequests(),
			"roles":    append(description["roles"].([]object), object{"id": "clerk"}),
			"workload": object{"actions": [][]any{{1, "get x"}}},
		})
		if isChecked("linearizable") {
			description["linearizable"] = object{"model": "custom", "read": "get"}
		}
	}
	return description
}
