//go:build go1.24

package node

// The facts about the requests that a server sends. They keep a follower from being blamed for doing as it is told.

import "reflect"

var (
	// orderedIn has for each peer the last term in which it has been sent a request that only a leader may send.
	orderedIn []int
	// askedIn is the last term in which this server has asked for votes.
	askedIn int
	// learnedCommit is the highest commit index in a reply. Some designs let a leader take that from a follower.
	learnedCommit int
)

// previousIn is the index before a request's entries, and -1 if it has none.
func previousIn(args reflect.Value) int {
	return numberIn(args, "prevlogindex", "prelogindex", "previouslogindex", "previndex", "preindex")
}

func snapshotIndexIn(args reflect.Value) int {
	return numberIn(args, "lastincludedindex", "lastincludeindex")
}

func reportRequest(peer int, args reflect.Value) {
	previous, term := previousIn(args), numberIn(args, "term")
	if lastTerm := numberIn(args, "lastlogterm"); lastTerm >= 0 && previous < 0 && term != askedIn {
		askedIn = term
		fact("Candidacy").number("term", term).number("last_term", lastTerm).at(withCallers(caller()))
	}
	if previous < 0 && snapshotIndexIn(args) < 0 {
		return
	}
	if orderedIn == nil {
		orderedIn = make([]int, len(servers))
	}
	if term != orderedIn[peer] {
		orderedIn[peer] = term
		fact("Order").number("peer", peer).number("term", term).at(withCallers(caller()))
	}
	if data := member(args, "data", "snapshot", "snapshotdata"); isBytes(data) && previous < 0 {
		if end, _ := snapshotEnd(data.Bytes()); end != snapshotIndexIn(args)+commitOffset {
			fact("SentOtherData").number("index", snapshotIndexIn(args)+commitOffset).at(withCallers(caller()))
		}
	}
	// The request may be older than the log, so the trace decides whether an entry that differs is wrong.
	sent := entriesIn(args)
	if len(sent) == 0 {
		return
	}
	log := logNow()
	for offset, e := range sent {
		index := previous + 1 + offset
		if own, _ := log.at(index); own != e {
			fact("Sent").number("index", index).number("term", e.term).text("command", e.command).at(withCallers(caller()))
		}
	}
}
