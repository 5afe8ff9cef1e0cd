//go:build go1.24

package node

// Follows a call through its handler: what was asked, which lines wrote the reply, and which return was taken.

import (
	"cmp"
	"reflect"
	"slices"
)

// uncheckedMax bounds the exchanges that wait for the lock to be free.
const uncheckedMax = 16

// exchange is a call of one of Raft's handlers.
type exchange struct {
	name, from string
	// ownTerm is the server's when the request arrived.
	term, previous, ownTerm int
	sent                    []entry
	args, reply, method     reflect.Value
	// returned is the place of its return, and wrote that of its last assignment to the reply.
	returned, wrote string
	hasWaited       bool
}

var (
	// running are the exchanges whose handlers have not returned.
	running []*exchange
	// finished have returned in this step, and unchecked since the last comparison with the paper.
	finished, unchecked []*exchange
	// lastAccepted has the term of the last accepted request, and its last index.
	lastAccepted [2]int
	// These are of the last request that has come from a leader.
	leaderTerm int
	leaderName string
)

func handleInRaft(e event, h *handler, in []reflect.Value) {
	args, call := in[1], calls
	// The handler may change its arguments.
	x := &exchange{
		name: e.Kind, from: e.From, term: numberIn(args, "term"), previous: previousIn(args),
		ownTerm: seen.term, sent: entriesIn(args), args: args, reply: in[2], method: h.method,
	}
	requestSnapshot(max(requestedIndex, snapshotIndexIn(args)))
	if x.previous >= 0 && x.term >= leaderTerm {
		leaderTerm, leaderName = x.term, x.from
	}
	running = append(running, x)
	h.method.Call(in)
	running = slices.DeleteFunc(running, func(other *exchange) bool { return other == x })
	x.hasWaited = call != calls
	finished = append(finished, x)
	if len(unchecked) < uncheckedMax {
		unchecked = append(unchecked, x)
	}
}

func exchangeOf(reply any) *exchange {
	v := reflect.ValueOf(reply)
	for _, x := range running {
		if v.Kind() == reflect.Pointer && v.UnsafePointer() == x.reply.UnsafePointer() {
			return x
		}
	}
	return nil
}

// Replying precedes each return of a function that has the signature of a handler.
func Replying(reply any, place string) {
	if x := exchangeOf(reply); x != nil {
		x.returned = place
	}
}

// WroteReply follows an assignment through the last parameter of a function, if that is a pointer.
func WroteReply(reply any, place string) {
	if x := exchangeOf(reply); x != nil {
		x.wrote = place
	}
}

// place is that of its return, or else of its last assignment to the reply, or else of the handler.
func (x *exchange) place() string {
	if place := cmp.Or(x.returned, x.wrote); place != "" {
		return place
	}
	return placeOfFunction(x.method)
}

func (x *exchange) at() string {
	return bracketed(x.place())
}

// consent is 1 if the reply grants or accepts, 0 if it refuses, and -1 if it has no field for that.
func (x *exchange) consent() int {
	answer := member(x.reply, "votegranted", "granted", "success")
	// The numbers of an enumeration may mean anything.
	if answer.Kind() != reflect.Bool {
		return -1
	}
	n, _ := number(answer)
	return n
}

func (x *exchange) consents() bool {
	return x.consent() == 1
}

func (x *exchange) accepts() bool {
	return x.isReplication() && x.consents()
}

// report leaves out a heartbeat that repeats the last request and changes nothing.
func (x *exchange) report(hasChanged bool) {
	end := [2]int{x.term, x.previous + len(x.sent)}
	if x.accepts() && len(x.sent) == 0 && end == lastAccepted && !hasChanged && !x.hasWaited {
		return
	}
	if x.accepts() {
		lastAccepted = end
	}
	isVote := x.consent() >= 0 && !x.isReplication()
	first := entry{}
	if len(x.sent) > 0 {
		first = x.sent[0]
	}
	fact("Request").text("method", x.name).text("fields", describeMessage(x.args)).at("")
	fact("Reply").number("peer", slices.Index(servers, x.from)).number("term", x.term).number("previous", x.previous).
		number("count", len(x.sent)).flag("is_vote", isVote).flag("consents", x.consents()).
		number("first_term", first.term).text("first_command", first.command).number("snapshot", snapshotIndexIn(x.args)).
		text("fields", describeMessage(x.reply)).places("written_at", x.wrote).at(x.place())
}
