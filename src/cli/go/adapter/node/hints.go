//go:build wasip1 && go1.24

package node

// Compares a step with the rules of the Raft paper's Figure 2. The fields are guessed, and a design may differ on
// purpose, so the result is only a note.

import (
	"fmt"
	"path"
	"reflect"
	"runtime"
	"slices"
	"strconv"
)

// exchange is a call that was handled within the current step.
type exchange struct {
	name, from          string
	term, previous      int
	sent                []entry
	args, reply, method reflect.Value
}

type durable struct{ term, vote, logVersion int }

var (
	handled    exchange
	atLastSave durable
	// checked is as of the last comparison.
	checked  variables
	lastHint string
	// savedIndex is that of a snapshot that was saved in this step, and savedAt the place.
	savedIndex int
	savedAt    string
	// ballotTerm and ballotFor are the last vote that this server has sent, even before a crash.
	ballotTerm, ballotFor = -1, -1
)

func hint(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); text != lastHint {
		lastHint = text
		// In brackets, because a sentence may go on with the step's next note.
		if last := len(text) - 1; text[last] == ')' {
			note("Hint", "%s; apparently against the paper)", text[:last])
		} else {
			note("Hint", "%s (apparently against the paper)", text)
		}
	}
}

func durableNow() durable {
	logNow()
	return durable{termField.number(), voteField.number(), logVersion}
}

func checkRecovery() {
	fmt.Sscan(stored.Ballot, &ballotTerm, &ballotFor)
	if termField != nil && (seen.term < ballotTerm || seen.term == ballotTerm && voteField != nil && seen.vote < 0) {
		hint("has forgotten its vote for %s in term %d", nodeName(ballotFor), ballotTerm)
	}
	if logField != nil && max(seen.log.last(), covered) < len(everApplied) {
		hint("has lost the applied index %d", len(everApplied))
	}
}

func checkSavedSnapshot(now []byte) {
	next, ok := readSnapshot(now)
	old := snapshotIndex
	if snapshotIndex = len(next); len(now) == 0 {
		hint("saves no snapshot in place of that of index %d (%s)", old, callers())
	} else if ok && len(next) < old {
		hint("saves a snapshot of index %d over that of index %d (%s)", len(next), old, callers())
	} else if ok {
		if savedIndex, savedAt = len(next), ""; baseField != nil && baseField.number() != savedIndex {
			savedAt = bracketed(callers())
		}
	}
}

func checkStep(was, now variables) {
	if now.term < was.term {
		hint("goes back from term %d to term %d%s", was.term, now.term, termField.at())
	}
	// Some solutions count from their snapshot.
	if now.commit < was.commit && savedIndex == 0 {
		hint("lowers %s from %d to %d%s", commitField.name, was.commit-commitOffset, now.commit-commitOffset, commitField.at())
	}
	if now.term == was.term && now.term == ballotTerm && was.vote >= 0 && now.vote < 0 {
		hint("clears its vote for %s within term %d%s", nodeName(was.vote), now.term, voteField.at())
	}
	if now.vote == me && now.term > was.term && now.role != "follower" {
		castVote(now.term, me)
	}
	if was.logVersion != now.logVersion {
		checkRemoval(was, now)
	}
	if base := baseField.number(); savedIndex > 0 && base >= 0 && stalled == 0 && max(savedIndex-base, base-savedIndex) > 1 {
		hint("saves a snapshot of index %d while %s is %d%s", savedIndex, baseField.name, base, savedAt)
	}
	savedIndex = 0
	// While GetState waits for a lock, the role is that of an earlier term.
	if now.role == "leader" && now.term == current.Term {
		checkLeader(was, now)
	}
	if handled.name != "" && stalled == 0 {
		handled.check(was, now)
	}
}

func castVote(term, candidate int) {
	if term == ballotTerm && candidate != ballotFor {
		hint("votes a second time in term %d, for %s after %s%s", term, nodeName(candidate), nodeName(ballotFor), voteField.at())
	}
	ballotTerm, ballotFor = term, candidate
	save("ballot", strconv.Itoa(term)+" "+strconv.Itoa(candidate))
}

func checkRemoval(was, now variables) {
	switch from := firstDifference(was.log, now.log); {
	case from > was.log.last() || was.log.first != now.log.first || savedIndex > 0 || len(now.log.entries) == 0 && handled.name == "":
	case from <= was.commit:
		hint("removes the committed entry at index %d%s", from, logField.at())
	case was.role == "leader" && now.role == "leader" && now.term == current.Term:
		hint("removes index %d from its own log as leader%s", from, logField.at())
	case from > now.log.last() && numberIn(handled.reply, "success") == 1:
		// Entries of the sender's own term cannot conflict with its log.
		if e, _ := was.log.at(from); e.term < 0 || e.term == now.term {
			hint("removes %s without a conflict%s", was.log.tail(from), logField.at())
		}
	}
}

func checkLeader(was, now variables) {
	// In a request's handler, the index comes from another leader.
	if e, ok := now.log.at(now.commit); ok && handled.name == "" && now.commit > max(was.commit, snapshotIndex, len(applied)-1) && e.term > 0 && e.term < now.term {
		hint("commits index %d of term %d by counting replicas in term %d%s", now.commit, e.term, now.term, commitField.at())
	}
	if list := indirect(matchField.value()); was.role != "leader" && list.IsValid() && stalled == 0 {
		for peer := range list.Len() {
			if n, _ := number(list.Index(peer)); peer != me && n > now.log.last() && logField != nil {
				hint("starts to lead with %s[%d] = %d, beyond its own log%s", matchField.name, peer, n, roleField.at())
			} else if peer != me && n > max(now.commit, len(applied)) {
				hint("starts to lead with %s[%d] = %d instead of 0%s", matchField.name, peer, n, roleField.at())
			}
		}
	}
}

func (x exchange) at() string {
	function := runtime.FuncForPC(x.method.Pointer())
	file, line := function.FileLine(function.Entry())
	return bracketed(path.Base(file) + ":" + strconv.Itoa(line))
}

func (x exchange) check(was, now variables) {
	term, grants := x.term, numberIn(x.reply, "votegranted", "granted") == 1
	if !grants && numberIn(x.reply, "success") != 1 {
		return
	}
	if term >= 0 && term < was.term {
		hint("accepts %s of term %d in term %d%s", x.name, term, was.term, x.at())
	}
	if d := durableNow(); solution.Persists && (grants && d != atLastSave || d.logVersion != atLastSave.logVersion) {
		hint("answers %s before its state is saved%s", x.name, x.at())
	}
	if grants && term == now.term && now.vote >= 0 {
		castVote(term, now.vote)
		last, ok := now.log.at(now.log.last())
		if theirs := numberIn(x.args, "lastlogterm"); ok && theirs >= 0 && theirs < last.term {
			hint("votes for a log that ends in term %d, while its own ends in term %d%s", theirs, last.term, voteField.at())
		}
	}
	for _, e := range x.sent {
		isSame := func(own entry) bool { return own.command == e.command }
		if isCommand(e.command) && now.log.first <= len(applied)+1 && !slices.ContainsFunc(now.log.entries, isSame) &&
			!slices.Contains(applied, e.command) {
			hint("accepts %s without storing its entry %s%s", x.name, e.command, x.at())
			return
		}
	}
}

func entriesIn(args reflect.Value) []entry {
	sent := member(args, "entries", "logs", "logentries", "log", "entry")
	if logField == nil || sent.Kind() != reflect.Slice || sent.Len() == 0 {
		return nil
	}
	return readEntries(nil, sent)
}
