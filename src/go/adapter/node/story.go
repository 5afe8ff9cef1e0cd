//go:build go1.24

package node

// Says what a step has changed, with the lines of the student's code that did it.

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// variables are the paper's, as far as they are recognised. A number that is not is -1.
type variables struct {
	role               string
	term, vote, commit int
	log                raftLog
	logVersion         int
	// hasSpareSlots is set if the log may end before its slice does.
	hasSpareSlots, isLogAligned bool
}

var (
	// seen is as of the last frame.
	seen = variables{role: "starting", vote: -1, log: raftLog{first: 1}}
	// newlyApplied are the indices that were applied since then, and hasSnapshotted is the index of a new snapshot.
	newlyApplied   []int
	hasSnapshotted int
	// requestedIndex is that of a snapshot that the service has given to Raft, or a leader has sent, since the last check.
	requestedIndex   int
	isCommitRelative bool
	// commitBase is the snapshot's index from which the commit index counts, if it is relative.
	commitBase int
)

func roleNow() string {
	v := indirect(roleField.value())
	switch {
	case current.Leads:
		return "leader"
	case !v.IsValid() || v.Kind() != reflect.String && len(solution.Candidates) == 0:
		return "non-leader"
	case isCandidate():
		return "candidate"
	}
	return "follower"
}

func isCandidate() bool {
	v := indirect(roleField.value())
	for _, constant := range solution.Candidates {
		c := reflect.ValueOf(constant)
		if n, ok := number(c); ok && n == roleField.number() || c.Kind() == reflect.String && c.String() == v.String() {
			return true
		}
	}
	return v.Kind() == reflect.String && strings.Contains(strings.ToLower(v.String()), "candid")
}

func variablesNow() variables {
	now := variables{roleNow(), current.Term, voteField.number(), commitField.number() + commitOffset, logNow(), 0, false, false}
	if termField != nil {
		now.term = termField.number()
	}
	if now.vote < 0 || now.vote >= len(servers) {
		now.vote = -1
	}
	now.logVersion, now.isLogAligned = logVersion, isLogAligned
	now.hasSpareSlots = endField != nil && endField.number()-endOffset < now.log.last()
	return now
}

// recall takes in the state that Make has left.
func recall() {
	isFresh := stored.Indexing == ""
	if list := indirect(logField.value()); !isFresh {
		fmt.Sscan(stored.Indexing, &dummies, &commitOffset, &endOffset)
	} else if list.IsValid() && list.Len() > 0 {
		dummies = 1
	} else if commitField != nil && commitField.number() < 0 {
		commitOffset = 1
	}
	if isFresh {
		endOffset = endField.number()
	}
	seen, checked, atLastSave = variablesNow(), variablesNow(), durableNow()
	for _, f := range fields {
		f.last = f.number()
		if f.cursor != "" {
			f.recallPeers()
		}
	}
	commitBase = snapshotIndex
	fact("Start").flag("has_log", logField != nil).at("")
	reportVariables(seen)
	if isFresh {
		save("indexing", fmt.Sprint(dummies, commitOffset, endOffset))
		return
	}
	var parts []string
	for _, f := range fields {
		if f == termField || f == commitField || f == baseField || normalised(f.name) == "lastapplied" {
			parts = append(parts, f.name+" "+text(f.value()))
		}
	}
	if covered > 0 {
		parts = append(parts, "a snapshot up to index "+strconv.Itoa(covered))
	}
	if len(parts) > 0 {
		note("Recovers", "comes back with %s", strings.Join(parts, ", "))
	}
	checkRecovery()
}

func narrate() {
	was, now := seen, variablesNow()
	narrateElection(was, now)
	if was.logVersion != now.logVersion {
		narrateLog(was, now)
	}
	for _, x := range finished {
		x.narrateRejection(now.term)
	}
	narrateCommit(was, now)
	reportVariables(now)
	for _, x := range finished {
		x.report(was.logVersion != now.logVersion || was.commit != now.commit)
	}
	if isSaveUnreported {
		isSaveUnreported = false
		d := durableNow()
		fact("Save").flag("has_log", atLastSave.hasLogOf(d)).flag("has_vote", atLastSave.hasVoteOf(d)).at("")
	}
	narrateApplied()
	if hasSnapshotted > 0 {
		note("Snapshots", "gets a snapshot up to index %d from the service", hasSnapshotted)
	}
	// While GetState waits, a goroutine is in the middle of an update.
	if !waiting.has("GetState") {
		checkStep(checked, now)
		checked, unchecked = now, unchecked[:0]
		for _, f := range recognised {
			// The table still needs those of the other two.
			if f != matchField && f != baseField {
				f.places = f.places[:0]
			}
		}
	}
	finished = finished[:0]
	seen, hasSnapshotted = now, 0
}

// mayBeRelative reports whether a drop of the commit index fits code that counts from its snapshot, and sets
// isCommitRelative once that is clear. Such code may lower the number in another step than it gets or saves the snapshot.
func mayBeRelative(drop change) bool {
	from, to := drop.from+commitOffset, drop.to+commitOffset
	if newSnapshot := max(savedIndex, requestedIndex); newSnapshot > 0 && to != newSnapshot {
		isCommitRelative = true
	}
	for _, base := range [...]int{newestSnapshot, snapshotIndex, baseField.number()} {
		if base > commitBase && max(to, 0) == max(from-(base-commitBase), 0) {
			// From 6 to 3 at a snapshot of index 3 could be either.
			isCommitRelative = isCommitRelative || to != base
			commitBase = base
			return true
		}
	}
	return isCommitRelative
}

func narrateCommit(was, now variables) {
	if commitField == nil {
		return
	}
	drop := commitField.drop
	commitField.drop = change{}
	if drop.place != "" && !mayBeRelative(drop) {
		hint("commit_lowered", "lowers %s from %d to %d (%s)", commitField.name, drop.from, drop.to, drop.place)
	}
	switch {
	case now.commit <= was.commit || drop.place != "" && now.commit-commitOffset == drop.to:
	case isCommitRelative || now.commit < snapshotIndex:
		note("Commits", "raises %s to %d%s", commitField.name, now.commit-commitOffset, commitField.at())
	default:
		note("Commits", "commits up to index %d%s", now.commit, commitField.at())
	}
}

func narrateElection(was, now variables) {
	switch {
	case now.role == "leader" && was.role != "leader":
		note("Leads", "becomes leader of term %d%s", current.Term, roleField.at())
	case was.role == "leader" && now.role != "leader":
		note("StepsDown", "steps down in term %d%s", now.term, roleField.at())
	case now.term > was.term && now.role == "follower" && now.vote == me && was.vote == me:
		// The vote may be left over from an earlier term.
		note("Campaigns", "moves to term %d with %s = %s%s", now.term, voteField.name, nodeName(me), termField.at())
	case now.term > was.term && (now.role == "candidate" || now.vote == me):
		note("Campaigns", "starts an election for term %d%s", now.term, termField.at())
	case now.term != was.term && now.vote < 0:
		note("Term", "moves to term %d%s", now.term, termField.at())
	}
	if now.term == was.term && was.vote >= 0 && now.vote >= 0 && now.vote != was.vote {
		// No frame has the cleared vote.
		if i := slices.IndexFunc(voteWrites, func(w voteWrite) bool { return w.vote < 0 }); i >= 0 {
			note("ClearsVote", "clears its vote for %s%s", nodeName(was.vote), bracketed(voteWrites[i].place))
		}
	}
	if now.vote >= 0 && now.vote != me && (now.vote != was.vote || now.term != was.term) {
		kind := "Votes"
		if slices.ContainsFunc(finished, (*exchange).isReplication) {
			kind = "Term"
		}
		// A vote that is only left over from an earlier term is not cast again.
		if kind == "Votes" && (now.vote != was.vote || slices.ContainsFunc(finished, (*exchange).consents)) {
			note(kind, "votes for %s in term %d%s", nodeName(now.vote), now.term, voteField.at())
		} else {
			note(kind, "has %s = %s in term %d%s", voteField.name, nodeName(now.vote), now.term, voteField.at())
		}
	}
}

func (x *exchange) isReplication() bool {
	return member(x.reply, "success").Kind() == reflect.Bool && !strings.Contains(x.name, "Vote")
}

// narrateRejection states what was asked. Why it was rejected is up to the student's code.
func (x *exchange) narrateRejection(term int) {
	if !x.isReplication() || x.consents() {
		return
	}
	what := ""
	if x.term >= 0 && x.term < term {
		what = fmt.Sprintf(" of term %d in term %d", x.term, term)
	} else if x.previous >= 0 {
		what = fmt.Sprintf(" after index %d", x.previous)
	}
	if x.hasWaited {
		note("Rejects", "replies false to an earlier %s from %s%s%s", x.name, x.from, what, x.at())
	} else {
		note("Rejects", "replies false to %s’s %s%s%s", x.from, x.name, what, x.at())
	}
}

// firstDifference is the first index after the snapshot at which the logs differ, or that one of them ends before.
func firstDifference(was, now raftLog) int {
	for index := max(was.first, now.first, snapshotIndex+1); ; index++ {
		old, hasOld := was.at(index)
		if next, hasNext := now.at(index); !hasOld || !hasNext || old != next {
			return index
		}
	}
}

func narrateLog(was, now variables) {
	from := firstDifference(was.log, now.log)
	if removed := changedSpans(was.log, now.log, from, removes); removed != "" {
		note("Truncates", "removes %s", removed)
	}
	if added := changedSpans(now.log, was.log, from, adds); added != "" {
		note("Appends", "appends %s", added)
	}
}

// changedSpans names the entries of a log, from an index on, that the other lacks. One that has only moved is left out.
func changedSpans(log, other raftLog, from, change int) string {
	const spansMax = 3
	isChanged := func(index int) bool {
		e, has := log.at(index)
		same, hasSame := other.at(index)
		// A clerk may repeat a command, whose earlier copy a snapshot takes in the same step.
		return has && (!hasSame || same != e) && copies(log.since(from), e) > copies(other.since(from), e)
	}
	var spans []string
	var place string
	for index := from; index <= log.last(); index++ {
		if !isChanged(index) {
			continue
		}
		if len(spans) == spansMax {
			spans = append(spans, "more")
			break
		}
		first := index
		for isChanged(index + 1) {
			index++
		}
		spans = append(spans, raftLog{log.first, log.entries[:index+1-log.first]}.tail(first))
		place = cmp.Or(place, recentWrites.at(log, first, change))
	}
	return strings.Join(spans, ", and ") + place
}

func (l raftLog) since(from int) []entry {
	return l.entries[min(from-l.first, len(l.entries)):]
}

func (l raftLog) tail(from int) string {
	var commands []string
	for _, e := range l.since(from) {
		commands = append(commands, e.command)
	}
	return span(commands, from)
}

// span names the commands from an index on. A long one leaves out those in its middle.
func span(commands []string, first int) string {
	const shownMax = 10
	var labels []string
	for i, command := range commands {
		if len(commands) <= shownMax || i < shownMax-2 || i == len(commands)-1 {
			labels = append(labels, label(command))
		} else if i == shownMax-2 {
			labels = append(labels, "…")
		}
	}
	text := strings.Join(labels, ", ") + " at index " + strconv.Itoa(first)
	switch last := first + len(commands) - 1; len(commands) {
	case 1:
		return text
	case 2:
		return text + " and " + strconv.Itoa(last)
	default:
		return text + " to " + strconv.Itoa(last)
	}
}

func narrateApplied() {
	if count := len(newlyApplied); count > 0 {
		first, last := newlyApplied[0], newlyApplied[count-1]
		note("Applies", "applies %s%s", span(applied[first-1:last], first), bracketed(appliedPlace))
	}
	newlyApplied = newlyApplied[:0]
}
