//go:build go1.24

package node

// Compares a step with the rules of the Raft paper's Figure 2. The fields are guessed, and a design may differ on
// purpose, so the result is only a note.

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
)

// durable is what Raft has to save before it answers.
type durable struct {
	term, vote int
	entries    []entry
}

// hasLogOf ignores the entries' indices, which are a guess, and entries that were dropped at the front, as for a snapshot.
func (saved durable) hasLogOf(now durable) bool {
	dropped := len(saved.entries) - len(now.entries)
	return dropped >= 0 && slices.Equal(saved.entries[dropped:], now.entries)
}

func (saved durable) hasVoteOf(now durable) bool {
	return saved.term == now.term && saved.vote == now.vote
}

var (
	// isCommitFromLeader is set if the commit index was last assigned while one of Raft's handlers was running.
	isCommitFromLeader bool
	atLastSave         durable
	// checked is as of the last comparison.
	checked  variables
	lastHint string
	// savedIndex is that of a snapshot that was saved in this step, and savedAt the place.
	savedIndex int
	savedAt    string
	// ballotTerm and ballotFor are the last vote that this server has sent, even before a crash.
	ballotTerm, ballotFor = -1, -1
)

// hint takes the id of its rule, by which the search tells hints apart.
func hint(rule, format string, args ...any) {
	remarkOn(rule, "apparently against the paper", fmt.Sprintf(format, args...))
}

// suspect is a hint about the student's service.
func suspect(rule, format string, args ...any) {
	remarkOn(rule, "suspicious", fmt.Sprintf(format, args...))
}

func remarkOn(rule, remark, text string) {
	if text == lastHint {
		return
	}
	lastHint = text
	// In brackets, because a sentence may go on with the step's next note.
	if last := len(text) - 1; text[last] == ')' {
		text = text[:last] + "; " + remark + ")"
	} else {
		text += " (" + remark + ")"
	}
	// Once the trace has a step, the hints of other steps stay out of the chain.
	if ctx.Params.CauseStep > 0 && ctx.Params.CauseStep != stepID() {
		noteHint("Aside", rule, text)
	} else {
		noteHint("Hint", rule, text)
	}
}

func noteHint(kind, rule, text string) {
	noteText(kind, text)
	facts = append(appendQuoted(append(facts, `,{"note":{"kind":"Rule","importance":"trivial","text":`...), rule), "}}"...)
}

func durableNow() durable {
	logNow()
	return durable{termField.number(), voteField.number(), allEntries}
}

func checkRecovery() {
	fmt.Sscan(stored.Ballot, &ballotTerm, &ballotFor)
	if termField != nil && (seen.term < ballotTerm || seen.term == ballotTerm && voteField != nil && seen.vote < 0) {
		hint("vote_forgotten", "has forgotten its vote for %s in term %d", nodeName(ballotFor), ballotTerm)
	}
	if logField != nil && seen.isLogAligned && max(seen.log.last(), covered) < len(everApplied) {
		hint("applied_lost", "has lost the applied index %d", len(everApplied))
	}
}

// snapshotEnd is the last index that a snapshot covers.
func snapshotEnd(data []byte) (index int, ok bool) {
	if !hasService {
		commands, ok := readSnapshot(data)
		return len(commands), ok
	}
	isOriginStale = true
	if o := originOf(data); o != nil {
		return o.last(), true
	}
	return 0, false
}

// isSavedIndexAmbiguous reports whether the student's service has made the saved snapshot for several indices.
func isSavedIndexAmbiguous() bool {
	return hasService && originOf(stored.Snapshot) != nil && len(originOf(stored.Snapshot).Indices) > 1
}

func checkSavedSnapshot(now []byte) {
	next, ok := snapshotEnd(now)
	old, wasAmbiguous := snapshotIndex, isSavedIndexAmbiguous()
	if snapshotIndex = next; len(now) == 0 {
		hint("snapshot_dropped", "saves no snapshot in place of that of index %d (%s)", old, callers())
	} else if ok && next < old && !wasAmbiguous {
		hint("snapshot_older", "saves a snapshot of index %d over that of index %d (%s)", next, old, callers())
	} else if ok {
		if savedIndex, savedAt = next, ""; baseField != nil && baseField.number() != savedIndex {
			savedAt = bracketed(callers())
		}
	}
}

func checkStep(was, now variables) {
	if now.term < was.term {
		hint("term_lowered", "goes back from term %d to term %d%s", was.term, now.term, termField.at())
	}
	if now.term == was.term && now.term == ballotTerm && was.vote >= 0 && now.vote < 0 {
		hint("vote_cleared", "clears its vote for %s within term %d%s", nodeName(was.vote), now.term, voteField.at())
	}
	if now.vote == me && now.term > was.term && now.role != "follower" {
		castVote(now.term, me)
	}
	if was.logVersion != now.logVersion {
		checkRemoval(was, now)
	}
	if base := baseField.number(); savedIndex > 0 && base > 0 && stalled == 0 && !isSavedIndexAmbiguous() && max(savedIndex-base, base-savedIndex) > 1 {
		hint("snapshot_misplaced", "saves a snapshot of index %d while %s is %d%s", savedIndex, baseField.name, base, savedAt)
	}
	if savedIndex = 0; stalled == 0 {
		requestedIndex = 0
	}
	// While GetState waits for a lock, the role is that of an earlier term.
	if now.role == "leader" && now.term == current.Term {
		checkLeader(was, now)
	}
	for _, x := range unchecked {
		x.check(now)
	}
}

func castVote(term, candidate int) {
	if term == ballotTerm && candidate != ballotFor {
		hint("second_vote", "has already given its vote of term %d to %s%s", term, nodeName(ballotFor), voteField.at())
	}
	ballotTerm, ballotFor = term, candidate
	save("ballot", strconv.Itoa(term)+" "+strconv.Itoa(candidate))
}

func checkRemoval(was, now variables) {
	switch from := firstDifference(was.log, now.log); {
	case from > was.log.last() || was.log.first != now.log.first || savedIndex > 0 || len(now.log.entries) == 0 && len(unchecked) == 0:
	// In some solutions, the commit index is that of the first entry that is not committed.
	case (from < was.commit || from == was.commit && from <= len(applied)) && !isCommitRelative && was.isLogAligned && now.isLogAligned:
		hint("committed_removed", "removes the committed entry at index %d%s", from, logField.at())
	case was.hasSpareSlots:
	case was.role == "leader" && now.role == "leader" && now.term == current.Term:
		hint("leader_removes", "removes index %d from its own log as leader%s", from, logField.at())
	case from > now.log.last() && slices.ContainsFunc(unchecked, (*exchange).accepts):
		// Entries of the sender's own term cannot conflict with its log.
		if e, _ := was.log.at(from); e.term < 0 || e.term == now.term {
			hint("no_conflict", "removes %s without a conflict%s", was.log.tail(from), logField.at())
		}
	}
}

func checkLeader(was, now variables) {
	if e, ok := now.log.at(now.commit); ok && now.isLogAligned && !isCommitFromLeader && !isCommitRelative && now.commit > max(was.commit, learnedCommit, snapshotIndex, len(applied)-1) && e.term > 0 && e.term < now.term {
		hint("old_term_committed", "commits index %d of term %d by counting replicas in term %d%s", now.commit, e.term, now.term, commitField.at())
	}
	if list := indirect(matchField.value()); was.role != "leader" && list.IsValid() && stalled == 0 {
		for peer := range servers {
			// The first replies may have arrived by the time that the lock is free.
			if peer == me || matchField.movedIn[peer] == now.term && numberAt(list, peer) <= now.log.last() {
				continue
			}
			if n := numberAt(list, peer); n > now.log.last() && logField != nil {
				hint("stale_match", "starts to lead with %s[%d] = %d, beyond its own log%s", matchField.name, peer, n, roleField.at())
			} else if n > max(now.commit, len(applied)) {
				hint("stale_match", "starts to lead with %s[%d] = %d instead of 0%s", matchField.name, peer, n, roleField.at())
			}
		}
	}
}

// numberAt reads a slice or a map by a server's number. It is -1 if that has none.
func numberAt(list reflect.Value, peer int) int {
	var item reflect.Value
	if list.Kind() == reflect.Map && reflect.TypeOf(peer).ConvertibleTo(list.Type().Key()) {
		item = list.MapIndex(reflect.ValueOf(peer).Convert(list.Type().Key()))
	} else if list.Kind() == reflect.Slice && peer < list.Len() {
		item = list.Index(peer)
	}
	n, _ := number(item)
	return n
}

func (x *exchange) check(now variables) {
	term, grants := x.term, numberIn(x.reply, "votegranted", "granted") == 1
	if x.keepsLostVote(now) {
		noteText("KeepsVote", "refuses a second vote in its term")
	}
	if !x.consents() {
		return
	}
	if term >= 0 && term < x.ownTerm {
		hint("old_term_accepted", "accepts %s of term %d in term %d%s", x.name, term, x.ownTerm, x.at())
	}
	d := durableNow()
	isLogSaved := atLastSave.hasLogOf(d)
	// A goroutine that has stalled may be about to save a change of its own.
	if solution.Persists && stalled == 0 && (!isLogSaved || grants && !atLastSave.hasVoteOf(d)) {
		if !isLogSaved && logField.at() != "" {
			hint("log_unsaved", "answers %s before it has saved a change of its log%s", x.name, logField.at())
		} else {
			hint("state_unsaved", "answers %s before its state is saved%s", x.name, x.at())
		}
	}
	// A late vote for the server that has already won the term elects nobody else.
	if grants && term == now.term && now.vote >= 0 && (term != leaderTerm || x.from != leaderName) {
		castVote(term, slices.Index(servers, x.from))
		last, ok := now.log.at(now.log.last())
		if theirs := numberIn(x.args, "lastlogterm"); ok && len(unchecked) == 1 && !x.hasWaited && !now.hasSpareSlots && theirs >= 0 && theirs < last.term {
			hint("older_log_elected", "votes for a log that ends in term %d, while its own ends in term %d%s", theirs, last.term, voteField.at())
		}
	}
	// A later handler may have replaced the entries.
	if x != unchecked[len(unchecked)-1] || len(running) > 0 {
		return
	}
	for _, e := range x.sent {
		isSame := func(own entry) bool { return own.command == e.command }
		if isCommand(e.command) && now.log.first <= len(applied)+1 && (!hasService || now.log.first <= x.previous+1) && !slices.ContainsFunc(now.log.entries, isSame) &&
			!slices.Contains(applied, e.command) {
			hint("entry_ignored", "accepts %s without storing its entry %s%s", x.name, label(e.command), x.at())
			return
		}
	}
}

// keepsLostVote recognises a design that needs no votedFor, such as one that votes only when it enters a term.
func (x *exchange) keepsLostVote(now variables) bool {
	last, _ := now.log.at(now.log.last())
	isUpToDate := numberIn(x.args, "lastlogterm") >= last.term && numberIn(x.args, "lastlogindex") >= now.log.last()
	isSecond := x.term == ballotTerm && x.term == now.term
	return x.consent() == 0 && isUpToDate && isSecond && voteField != nil && now.vote < 0
}

func entriesIn(args reflect.Value) []entry {
	sent := member(args, "entries", "logs", "logentries", "log", "entry")
	if logField == nil || sent.Kind() != reflect.Slice || sent.Len() == 0 {
		return nil
	}
	return readEntries(nil, sent)
}
