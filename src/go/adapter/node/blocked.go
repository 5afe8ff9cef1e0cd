//go:build go1.24

package node

// The facts about a server that is stuck: where each goroutine waits, and where the lock that it wants was last taken.

import (
	"slices"
	"strings"
)

const (
	blockedFramesMax = 6
	blockedFactsMax  = 40
)

// readAt is where the service has last received from the apply channel.
var readAt string

// waiterOf says what a goroutine does for the lab.
func waiterOf(trace string) string {
	has := func(function string) bool { return strings.Contains(trace, "/node."+function+"(") }
	switch {
	case has("answerStateQueries") || has("invoke") || has("makeRaft"):
		return "Call"
	case has("startService"):
		return "Start"
	case has("handleRequest"):
		return "Handler"
	case has("serveRequest"):
		return "Clerk"
	}
	return "Own"
}

func reportBlocked(traces []string) {
	if readAt == "" {
		readAt = service.ApplyReceive
	}
	note("Waits", "has a goroutine that has been waiting for %.0f s", suspectAfter.Seconds())
	fact("Stuck").at(readAt)
	var known []string
	for _, trace := range traces {
		frames := lines(trace)
		place := strings.Join(frames[:min(len(frames), blockedFramesMax)], calledFrom)
		if place == "" || slices.Contains(known, place) || len(known) == blockedFactsMax {
			continue
		}
		known = append(known, place)
		reason, holder := "waits", ""
		if i := slices.IndexFunc(waitReasons, func(it [2]string) bool { return strings.Contains(trace, it[0]) }); i >= 0 {
			reason = waitReasons[i][1]
		}
		if lock := slices.IndexFunc(lockPlaces, func(all []string) bool { return slices.Contains(all, frames[0]) }); lock >= 0 {
			holder = locks[lock].holder()
		}
		fact("Blocked").text("waiter", waiterOf(trace)).text("reason", reason).
			flag("wants_lock", strings.Contains(trace, lockSign)).places("locked_at", holder).at(place)
	}
}
