//go:build go1.24

package node

// Remote calls as messages of the lab.
//
// The losses and long delays of the course's unreliable network are drawn here, since a caller there learns of a loss at
// once, and gets a delayed reply even if it has been disconnected meanwhile. A message that the lab drops or cuts off
// leaves no trace, so a call also fails after a timeout. The course's calls have none while the handler runs, so a
// handler that takes long tells its caller to keep waiting.

import (
	"encoding/base64"
	"encoding/binary"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"
)

const (
	replySuffix = "Reply"
	pendingKind = "StillHandling"
	// lostKind takes the place of a reply that is lost.
	lostKind = "ReplyLost"
	// The course's network delays a request by less than this, and notices a server that has gone within the other.
	shortDelayMs, goneWithinMs = 27, 100
	pendingPeriodMax           = time.Second
)

type handler struct {
	// service is the name of the receiver's type, by which labrpc finds it.
	service     string
	method      reflect.Value
	args, reply reflect.Type
}

type openCall struct {
	// result gets nil if the call fails.
	result  chan []byte
	timeout *time.Timer
}

var (
	// handlers are keyed by the kinds of their requests, and kinds by the names in calls, such as Raft.RequestVote.
	handlers = map[string]*handler{}
	kinds    = map[string]string{}
	// receivers are the services of this node, by the names of their types.
	receivers = map[string]reflect.Value{}
	openCalls = map[uint64]openCall{}
	// lastCall starts at random, so that a reply from before a crash fits no call.
	lastCall uint64
	// idleWorkers reuses goroutines, because growing a new stack takes longer than most handlers.
	idleWorkers = make(chan func())
)

func addHandler(service, name string, method any) {
	t := reflect.TypeOf(method)
	if t.NumIn() != 3 || t.NumOut() != 0 || t.In(2).Kind() != reflect.Pointer {
		return
	}
	kind := name
	// Only the kind of a reply ends in replySuffix.
	if strings.HasSuffix(name, replySuffix) {
		kind += "Call"
	}
	if handlers[kind] != nil {
		kind = service + kind
	}
	kinds[service+"."+name] = kind
	handlers[kind] = &handler{service, reflect.ValueOf(method), t.In(1), t.In(2).Elem()}
}

// kindOf ends the node if a call names no handler, as labrpc does.
func kindOf(method string) string {
	if kind, isKnown := kinds[method]; isKnown {
		return kind
	}
	endForUnknown(method)
	return ""
}

// endForUnknown is apart from kindOf, whose stack frame every calling goroutine needs.
func endForUnknown(method string) {
	name := method[strings.LastIndexByte(method, '.')+1:]
	for _, known := range slices.Sorted(maps.Keys(kinds)) {
		if strings.HasSuffix(known, "."+name) {
			fatal("labrpc knows no service for " + method + ": expected " + known)
		}
	}
	refuse(callers() + " calls " + method + ", and no such handler was found. Check its name and its signature")
}

// Call takes the place of labrpc's.
func Call(peer int, method string, args, reply any) bool {
	Stall("a Call")
	kind := kindOf(method)
	if hasService && isClerk {
		beforeClerkCall(kind, peer)
	}
	h := handlers[kind]
	lastCall++
	id := lastCall
	fits := pointee(reflect.TypeOf(args)) == pointee(h.args) && pointee(reflect.TypeOf(reply)) == h.reply
	data, err := encode(id, reflect.ValueOf(args), fits)
	if err != nil && !solution.IgnoresEncodeErrors {
		fatal("labrpc cannot encode the arguments of " + method + ": " + err.Error())
	} else if err != nil {
		warn("the arguments of " + method + " cannot be encoded, and arrive empty: " + err.Error())
	}
	if happens(ctx.Params.Loss) {
		time.Sleep(time.Duration(draw(shortDelayMs)) * time.Millisecond)
		return failCall(kind, peer, ", whose request is lost")
	}
	if ctx.Params.Facts == factsWithCalls {
		fact("Call").at("")
	}
	if !isClerk {
		reportRequest(peer, reflect.ValueOf(args))
	}
	_, idSize := binary.Uvarint(data)
	request, sentAt := data[idSize:], callTime
	post(servers[peer], kind, data, reflect.ValueOf(args))
	if data = await(id); len(data) == 0 {
		if data != nil {
			return failCall(kind, peer, ", whose reply is lost")
		}
		return failCall(kind, peer, "")
	}
	if !isClerk {
		pauseIfBusy(kind, peer, request, data, sentAt)
	}
	if !isClerk && happens(ctx.Params.SlowReplies) {
		holdReply(kind, peer)
	}
	if data[0] == failedFormat {
		fatal("labrpc cannot decode the reply of " + method + ", which could not be encoded: " + string(data[1:]))
	}
	warnIfUsed(reflect.ValueOf(reply))
	if err := decode(data, reflect.ValueOf(reply)); err != nil {
		fatal("labrpc cannot decode the reply of " + method + ": " + err.Error())
	}
	learnedCommit = max(learnedCommit, numberIn(reflect.ValueOf(reply), "commitindex", "committedindex", "commit"))
	if hasService && isClerk {
		afterClerkCall(peer, "answers “"+describeReply(reflect.ValueOf(reply))+"”")
	}
	return true
}

func happens(percent int) bool {
	return percent > 0 && draw(100) < percent
}

// await returns the reply. It is empty if that is lost, and nil if nothing arrives in time.
func await(id uint64) []byte {
	timeoutMs := ctx.Params.CallTimeout
	if isClerk {
		timeoutMs = min(timeoutMs, goneWithinMs)
	}
	half, result := timeoutMs/2, make(chan []byte, 2)
	timeout := time.AfterFunc(time.Duration(half+draw(half+1))*time.Millisecond, func() { result <- nil })
	openCalls[id] = openCall{result, timeout}
	data := <-result
	timeout.Stop()
	delete(openCalls, id)
	return data
}

func failCall(kind string, peer int, why string) bool {
	noteLater("CallFails", "gets false from its call of "+kind+" to "+servers[peer]+why)
	if hasService && isClerk {
		afterClerkCall(peer, "cannot be reached")
	}
	return false
}

// holdReply has the distribution of the course's long reordering.
func holdReply(kind string, peer int) {
	wait := time.Duration(200+draw(1+draw(2000))) * time.Millisecond
	time.Sleep(wait)
	noteLater("LateReply", "gets the reply of "+servers[peer]+" to its "+kind+", which the network has held for "+wait.String())
}

func post(to, kind string, data []byte, value reflect.Value) {
	effects = appendItem(effects, `{"send":{"to":`, to, `,"kind":`, kind, `,"body":"`)
	effects = base64.RawStdEncoding.AppendEncode(effects, data)
	if hasService {
		effects = appendOrigin(effects, value)
	}
	effects = append(effects, `","text":`...)
	effects = appendQuoted(effects, describeMessage(value))
	if term := numberIn(value, "term"); term > 0 {
		effects = appendNumber(effects, `,"term":`, term)
	}
	effects = append(effects, "}}"...)
}

func receive(e event) {
	body, origin, _ := strings.Cut(e.Body, originSeparator)
	data, _ := base64.RawStdEncoding.DecodeString(body)
	id, size := binary.Uvarint(data)
	open, isOpen := openCalls[id]
	if h := handlers[e.Kind]; h != nil {
		if hasService {
			learnOrigin(origin)
		}
		spawn(func() { h.handle(e, id, data[size:]) })
	} else if isOpen && e.Kind == pendingKind {
		nextMs, _ := binary.Uvarint(data[size:])
		open.timeout.Reset(time.Duration(nextMs+2*shortDelayMs) * time.Millisecond)
	} else if isOpen {
		open.result <- data[size:]
	}
}

// keepCallerWaiting sends ever rarer signs of life, so that the handlers of a deadlocked server do not flood the run.
func keepCallerWaiting(e event, id uint64) (stop func()) {
	var pending *time.Timer
	period, isDone := goneWithinMs*time.Millisecond, false
	// The first one arrives before the shortest timeout ends.
	first := time.Duration(min(ctx.Params.CallTimeout, goneWithinMs)/5) * time.Millisecond
	pending = time.AfterFunc(first, func() {
		if !isDone {
			data := binary.AppendUvarint(binary.AppendUvarint(nil, id), uint64(period.Milliseconds()))
			post(e.From, pendingKind, data, reflect.Value{})
			pending.Reset(period)
			period = min(period*3/2, pendingPeriodMax).Truncate(time.Millisecond)
		}
	})
	return func() {
		isDone = true
		pending.Stop()
	}
}

func (h *handler) handle(e event, id uint64, data []byte) {
	stop := keepCallerWaiting(e, id)
	<-started
	receiver, isServed := receivers[h.service]
	if !isServed {
		refuse(e.From + " calls " + h.service + "." + e.Kind + ", but StartKVServer has returned no " + h.service)
	}
	args, reply := reflect.New(h.args), reflect.New(h.reply)
	if err := decode(data, args); err != nil {
		warn("the arguments of " + e.Kind + " cannot be decoded: " + err.Error())
	}
	in := []reflect.Value{receiver, args.Elem(), reply}
	if hasService && h.service != raftName {
		handleRequest(e, h, in)
	} else {
		handleInRaft(e, h, in)
	}
	stop()
	if happens(ctx.Params.Loss) {
		post(e.From, lostKind, binary.AppendUvarint(nil, id), reflect.Value{})
		return
	}
	encoded, _ := encode(id, reply, data[0] == plainFormat)
	post(e.From, e.Kind+replySuffix, encoded, reply)
}

func spawn(job func()) {
	select {
	case idleWorkers <- job:
	default:
		go func() {
			for job(); ; (<-idleWorkers)() {
			}
		}()
	}
}
