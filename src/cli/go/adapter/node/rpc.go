//go:build wasip1 && go1.24

package node

// Remote calls as messages of the lab. A caller cannot see that a message is lost, so a call fails after a timeout.
// The course's calls have none while the handler runs, so a handler that takes long tells its caller to keep waiting.

import (
	"encoding/base64"
	"encoding/binary"
	"reflect"
	"strings"
	"time"
)

const (
	replySuffix = "Reply"
	pendingKind = "StillHandling"
	// The first such message arrives before the shortest timeout ends.
	pendingAfter  = 40 * time.Millisecond
	pendingPeriod = time.Second
)

type handler struct {
	method      reflect.Value
	args, reply reflect.Type
}

type openCall struct {
	// result gets nil if the call fails.
	result  chan []byte
	timeout *time.Timer
}

var (
	handlers  = map[string]handler{}
	openCalls = map[uint64]openCall{}
	// lastCall starts at random, so that a reply from before a crash fits no call.
	lastCall uint64
	// idleWorkers reuses goroutines, because growing a new stack takes longer than most handlers.
	idleWorkers = make(chan func())
)

// kindOf is the kind of a method's requests. Only that of a reply ends in replySuffix.
func kindOf(method string) string {
	if strings.HasSuffix(method, replySuffix) {
		return method + "Call"
	}
	return method
}

func findHandlers() {
	for name, method := range solution.Methods {
		if t := reflect.TypeOf(method); t.NumIn() == 3 && t.NumOut() == 0 && t.In(2).Kind() == reflect.Pointer {
			handlers[kindOf(name)] = handler{reflect.ValueOf(method), t.In(1), t.In(2).Elem()}
		}
	}
}

// Call takes the place of labrpc's.
func Call(peer int, method string, args, reply any) bool {
	Stall("a Call")
	name := kindOf(method[strings.LastIndexByte(method, '.')+1:])
	h, isKnown := handlers[name]
	if !isKnown {
		refuse(callers() + " calls " + method + ", and no such handler was found. Check its name and its signature")
	}
	lastCall++
	id, result := lastCall, make(chan []byte, 2)
	fits := pointee(reflect.TypeOf(args)) == pointee(h.args) && pointee(reflect.TypeOf(reply)) == h.reply
	post(ctx.Nodes[peer], name, id, reflect.ValueOf(args), fits)
	half := ctx.Params.CallTimeout / 2
	timeout := time.AfterFunc(time.Duration(half+draw(half+1))*time.Millisecond, func() { result <- nil })
	openCalls[id] = openCall{result, timeout}
	data := <-result
	timeout.Stop()
	delete(openCalls, id)
	if data == nil {
		delays = append(delays, delay{place: name + " to " + ctx.Nodes[peer]})
		return false
	}
	decode(data, reflect.ValueOf(reply))
	return true
}

func post(to, kind string, id uint64, value reflect.Value, fits bool) {
	data, text := binary.AppendUvarint(make([]byte, 0, 64), id), ""
	if value.IsValid() {
		data, text = encode(data, value, fits), describeMessage(value)
	}
	term, _ := number(member(value, "term"))
	send(to, kind, base64.RawStdEncoding.EncodeToString(data), text, term)
}

func receive(e event) {
	data, _ := base64.RawStdEncoding.DecodeString(e.Body)
	id, size := binary.Uvarint(data)
	open, isOpen := openCalls[id]
	if h, isRequest := handlers[e.Kind]; isRequest {
		spawn(func() { h.handle(e, id, data[size:]) })
	} else if isOpen && e.Kind == pendingKind {
		open.timeout.Reset(3 * pendingPeriod)
	} else if isOpen {
		open.result <- data[size:]
	}
}

func (h handler) handle(e event, id uint64, data []byte) {
	var pending *time.Timer
	isDone := false
	pending = time.AfterFunc(pendingAfter, func() {
		if !isDone {
			post(e.From, pendingKind, id, reflect.Value{}, false)
			pending.Reset(pendingPeriod)
		}
	})
	<-started
	args, reply := reflect.New(h.args), reflect.New(h.reply)
	decode(data, args)
	// The handler may change its arguments.
	call, term, sent := calls, numberIn(args, "term"), entriesIn(args)
	previous := numberIn(args, "prevlogindex")
	h.method.Call([]reflect.Value{server, args.Elem(), reply})
	isDone = true
	pending.Stop()
	if call == calls {
		handled = exchange{e.Kind, e.From, term, previous, sent, args, reply, h.method}
	}
	post(e.From, e.Kind+replySuffix, id, reply, data[0] == plainFormat)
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
