//go:build go1.24

package node

// The facts about Raft's variables.

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
)

// What an assignment does to the number of an entry's copies.
const adds, removes = 1, -1

// Of more writes, the earliest are forgotten.
const logWritesMax, voteWritesMax = 64, 16

// logWrite is an assignment to the log, with what it has left there.
type logWrite struct {
	place   string
	entries []entry
}

// logWrites begin with the log as it was before them.
type logWrites []logWrite

// recentWrites are those since the last facts.
var recentWrites = logWrites{{}}

// add takes the rounds of a loop as one write.
func (all *logWrites) add(place string, entries []entry) {
	if last := &(*all)[len(*all)-1]; last.place == place {
		last.entries = entries
	} else if !slices.Equal(last.entries, entries) {
		if len(*all) == logWritesMax {
			*all = slices.Delete(*all, 0, 1)
		}
		*all = append(*all, logWrite{place, entries})
	}
}

func copies(entries []entry, wanted entry) (count int) {
	for _, e := range entries {
		if e == wanted {
			count++
		}
	}
	return count
}

// placeOf goes by an entry's content, as its position changes with a snapshot.
func (all logWrites) placeOf(e entry, change int) string {
	for i := len(all) - 1; i > 0; i-- {
		if cmp.Compare(copies(all[i].entries, e), copies(all[i-1].entries, e)) == change {
			return all[i].place
		}
	}
	return ""
}

func (all logWrites) at(log raftLog, index, change int) string {
	e, _ := log.at(index)
	return bracketed(all.placeOf(e, change))
}

// voteWrite is an assignment that has changed the vote, with the term at that moment.
type voteWrite struct {
	term, vote int
	place      string
}

var (
	voteSpace [voteWritesMax]voteWrite
	// voteWrites are those since the last facts.
	voteWrites = voteSpace[:0]
)

func addVoteWrite(vote int, place string) {
	if len(voteWrites) == voteWritesMax {
		voteWrites = slices.Delete(voteWrites, 0, 1)
	}
	if vote < 0 || vote >= len(servers) {
		vote = -1
	}
	term := current.Term
	if termField != nil {
		term = termField.number()
	}
	voteWrites = append(voteWrites, voteWrite{term, vote, place})
}

// reportVotes has each value that the vote has had in this step, since the server has been in its term.
func reportVotes(was, now variables) {
	term, vote := was.term, was.vote
	for _, w := range voteWrites {
		if w.term == now.term && (w.term != term || w.vote != vote) {
			fact("Vote").number("term", w.term).number("candidate", w.vote).at(w.place)
			term, vote = w.term, w.vote
		}
	}
	if now.vote != vote || now.term != term {
		fact("Vote").number("term", now.term).number("candidate", now.vote).at(voteField.lastPlace())
	}
	voteWrites = voteWrites[:0]
}

// reported is as of the last facts.
var reported = variables{term: -1, vote: -1, log: raftLog{first: 1}}

func reportVariables(now variables) {
	was := reported
	// A goroutine that has stalled within a snapshot may have cut the log, and not yet moved its first index.
	if requestedIndex > 0 && waiting.has("GetState") {
		now.log, now.logVersion = was.log, was.logVersion
	}
	reported = now
	if now.term != was.term {
		fact("Term").number("term", now.term).at(termField.lastPlace())
	}
	reportVotes(was, now)
	if now.logVersion != was.logVersion {
		reportLog(was.log, now.log, now.isLogAligned, now.hasSpareSlots)
		recentWrites = append(recentWrites[:0], logWrite{entries: allEntries})
	}
	if now.commit > was.commit && !isCommitRelative {
		fact("Commit").number("index", now.commit).flag("is_in_handler", isCommitFromLeader).at(commitField.lastPlace())
	}
}

var (
	// ledTerm is the last in which this server has led, and hasKeptRole is set if its role has not been assigned since.
	ledTerm     = -1
	hasKeptRole bool
	// leaderRole is the value of the role when this server first led.
	leaderRole string
)

// reportLeadership directly follows GetState, as the role may change again within the step.
func reportLeadership(term int) {
	ledTerm = term
	leads := fact("Leads").number("term", term)
	if roleField == nil || roleField.latest == "" {
		leads.flag("has_kept_role", false).at("")
		return
	}
	role := text(roleField.value())
	leaderRole = cmp.Or(leaderRole, role)
	switch {
	case role != leaderRole || isCandidate():
		// GetState goes by something else than the role.
		leads.flag("has_kept_role", false).at(placeOfFunction(reflect.ValueOf(solution.Methods["GetState"])))
	case hasKeptRole:
		leads.flag("has_kept_role", true).at("")
	default:
		leads.flag("has_kept_role", false).at(roleField.latest)
	}
	hasKeptRole = true
}

func reportLog(was, now raftLog, isAligned, hasSpareSlots bool) {
	from := firstDifference(was, now)
	if now.first < was.first {
		from = now.first
	}
	removedAt := logField.lastPlace()
	if e, isRemoved := was.at(from); isRemoved {
		removedAt = recentWrites.placeOf(e, removes)
	}
	fact("Log").number("first", max(now.first, snapshotIndex+1)).number("kept", min(from-1, now.last())).
		flag("is_aligned", isAligned).flag("has_spare_slots", hasSpareSlots).at(removedAt)
	for index := from; index <= now.last(); index++ {
		e, _ := now.at(index)
		fact("Entry").number("index", index).number("term", e.term).text("command", e.command).at(recentWrites.placeOf(e, adds))
	}
}

// cursorOf is the paper's name for a field that says how far a server or each peer has come; empty for any other.
func cursorOf(f *field) string {
	switch name := normalised(f.name); {
	case f == matchField:
		return "matchIndex"
	case f == commitField:
		return "commitIndex"
	case isListOrMap(f.typ) && strings.HasPrefix(name, "nextind"):
		return "nextIndex"
	case isNumber(f.typ) && (strings.HasPrefix(name, "lastappl") || strings.HasPrefix(name, "applied") || name == "applyindex") && !strings.Contains(name, "term"):
		return "lastApplied"
	}
	return ""
}

func (f *field) reportMove(peer, from, to int, place string) {
	fact("Move").text("cursor", f.cursor).text("name", f.name).number("peer", peer).number("from", from).number("to", to).
		number("offset", commitOffset).at(place)
}

func (f *field) recallPeers() {
	f.movedIn = make([]int, len(servers))
	for peer := range servers {
		f.peers = append(f.peers, numberAt(indirect(f.value()), peer))
	}
}

// reportPeers follows an assignment to a list with a number for each server.
func (f *field) reportPeers(place string) {
	list := indirect(f.value())
	for peer, was := range f.peers {
		if now := numberAt(list, peer); now != was && peer != me {
			f.peers[peer] = now
			f.movedIn[peer] = termField.number()
			// Without a frame, the fact would be lost in the panic that the number may cause.
			hasNews = true
			f.reportMove(peer, was, now, withCallers(place))
		}
	}
}
