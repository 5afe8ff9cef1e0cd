//go:build go1.24

package node

// Starts the student's key/value server, and says what its handlers do with a request.

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"unsafe"
)

// The course's tester allows a Raft state of this many times its maxraftstate, which is 1000.
const stateFactorMax, courseStateMax = 8, 1000

// Service is what the generated file in the student's key/value package says about it.
type Service struct {
	Start, MakeClerk any
	// Server and Clerk are nil pointers of the types that those create.
	Server, Clerk any
	// Handlers are the method expressions of the servers, as Type.Method, and Operations those of the clerk.
	Handlers, Operations map[string]any
	HasVersions          bool
	// These are places at which it gives Raft a snapshot, and seems to read the apply channel; empty if there is none.
	SnapshotCall, ApplyReceive string
}

// task is what a handler or a clerk has done for one request. The goroutines that it starts share it.
type task struct {
	// The runtime takes a task for a set of profiler labels. This is an empty one.
	_ []struct{}
	// what names the request, as in "c0’s Get".
	what   string
	isFill bool
	// clerk is the index of its node, and label that of what it asks.
	clerk int
	label string
	// stalledAt is set while it is stalled between its Start and its first receive.
	stalledAt string
	// index is what the last Start has returned for command, and 0 without one.
	index   int
	command string
	// These are the places of its last receive and its last two returns.
	woke, returned, returnedBefore string
	// release is set while its command is held back, and skipsPolls if that lasts until it does more than poll.
	release    chan string
	skipsPolls bool
}

var (
	service Service
	// kvServer is invalid until StartKVServer has returned.
	kvServer reflect.Value
)

// Go has no other storage for a goroutine. It promises to keep these two for the packages that use them in this way.

//go:linkname setTask runtime/pprof.runtime_setProfLabel
func setTask(unsafe.Pointer)

//go:linkname getTask runtime/pprof.runtime_getProfLabel
func getTask() unsafe.Pointer

// ownTask is nil in a goroutine that works for no request.
func ownTask() *task {
	return (*task)(getTask())
}

// RegisterService is called while the student's package is initialised.
func RegisterService(s Service) {
	service = s
	for _, name := range slices.Sorted(maps.Keys(s.Handlers)) {
		owner, method, _ := strings.Cut(name, ".")
		addHandler(owner, method, s.Handlers[name])
	}
	serviceFields = fieldsOf(s.Server, &kvServer)
}

func startService() {
	create := reflect.ValueOf(service.Start)
	args := serviceArguments(create.Type())
	recoverPosition()
	starting.begin("StartKVServer")
	created := create.Call(args)[0]
	starting.end("StartKVServer")
	if !server.IsValid() {
		refuse("the lab has not seen StartKVServer create its Raft. Call raft.Make(servers, me, persister, applyCh) before it returns")
	}
	if created.Kind() != reflect.Slice {
		created = reflect.ValueOf([]any{created.Interface()})
	}
	for i := range created.Len() {
		if one := reflect.ValueOf(created.Index(i).Interface()); one.IsValid() {
			receivers[pointee(one.Type()).Name()] = one
			if one.Type() == reflect.TypeOf(service.Server) {
				kvServer = one
			}
		}
	}
	hasServiceRun = true
}

// serviceArguments recognises the parameters by their types. Of the plain integers, me comes before maxraftstate.
func serviceArguments(signature reflect.Type) (args []reflect.Value) {
	numbers := []int{me, -1}
	if ctx.Params.MaxRaftState > 0 {
		numbers[1] = ctx.Params.MaxRaftState
	}
	for i := range signature.NumIn() {
		t := signature.In(i)
		arg := reflect.New(t).Elem()
		switch {
		case signature.IsVariadic() && i == signature.NumIn()-1:
			continue
		case isEnds(t):
			arg = makeEnds(t, nil)
		case t == reflect.TypeFor[int]() && len(numbers) > 0:
			arg.SetInt(int64(numbers[0]))
			numbers = numbers[1:]
		case isPersister(t):
			arg = restoredPersister(t.Elem())
		}
		args = append(args, arg)
	}
	if len(numbers) > 0 || signature.NumOut() != 1 {
		refuse("StartKVServer does not have the parameters and the result of the course's skeleton. Restore them")
	}
	return args
}

func handleRequest(e event, h *handler, in []reflect.Value) {
	t := &task{what: e.From + "’s " + e.Kind, clerk: slices.Index(ctx.Nodes, e.From)}
	t.isFill = strings.Contains(text(in[1]), fillerKey)
	t.label = operationLabel(in[1])
	setTask(unsafe.Pointer(t))
	handling.begin(t.what)
	hasServiceRun = true
	h.method.Call(in)
	handling.end(t.what)
	setTask(nil)
	if t.woke == "" {
		t.woke = t.returned
	}
	if t.woke == "" {
		t.woke = placeOfFunction(h.method)
	}
	narrateAnswer(t, in[2])
	t.releaseCommand(t.woke)
	if waiters[t.index] == t {
		delete(waiters, t.index)
	}
}

// isResult guesses whether a reply has the result of the operation, and does not send the clerk elsewhere.
func isResult(reply reflect.Value) bool {
	err := indirect(member(reply, "err", "error"))
	return err.Kind() == reflect.String && numberIn(reply, "wrongleader") != 1 &&
		slices.Contains([]string{"OK", "ErrNoKey", "ErrVersion"}, err.String())
}

// describeReply has the fields that are set. A note cannot have a colon, which captions read as a reason.
func describeReply(reply reflect.Value) string {
	if reply = indirect(reply); reply.Kind() != reflect.Struct {
		return text(reply)
	}
	var parts []string
	for i, f := range shapeOf(reply.Type()).fields {
		if !reply.Field(i).IsZero() {
			parts = append(parts, f.Name+"="+text(reply.Field(i)))
		}
	}
	return strings.Join(parts, ", ")
}

func (t *task) reportAnswer(reply reflect.Value, hasResult bool) {
	// A helper that has decided the answer returns just before the handler does.
	helper := ""
	if t.woke == t.returned {
		helper = t.returnedBefore
	}
	fact("Answer").number("clerk", t.clerk).number("index", t.index).text("command", t.command).number("applied", len(applied)).
		flag("has_result", hasResult).text("fields", describeReply(reply)).places("after", helper).places("notified_at", lastNotice).at(t.woke)
}

func narrateAnswer(t *task, reply reflect.Value) {
	hasResult := isResult(reply)
	if t.index == 0 && !hasResult {
		if current.Leads {
			t.reportAnswer(reply, false)
		}
		return
	}
	narrateApplied()
	narrateStore()
	answer := fmt.Sprintf("answers %s with “%s”", t.what, describeReply(reply))
	place := bracketed(t.woke)
	t.reportAnswer(reply, hasResult)
	// An earlier try of a write may be in the log as another command, or in a snapshot.
	isApplied := slices.ContainsFunc(applied, func(command string) bool {
		return command == "" || command == t.command || t.label != readLabel && t.label != unknownLabel && label(command) == t.label
	})
	switch {
	case t.index == 0 && t.label == readLabel:
		note("Answers", "%s without calling Start%s", answer, place)
	case t.index == 0 || isApplied && hasResult:
		note("Answers", "%s%s", answer, place)
	case !hasResult && t.index > len(applied):
		note("Answers", "%s before index %d is applied%s", answer, t.index, place)
	case hasResult && t.index > len(applied):
		suspect("early_answer", "%s before index %d is applied%s", answer, t.index, place)
	case hasResult && applied[t.index-1] != "":
		if lastNotice != "" {
			place = bracketed(t.woke + ", after the send at " + lastNotice)
		}
		suspect("other_command", "%s, although another command than its %s is at index %d%s", answer, label(t.command), t.index, place)
	default:
		note("Answers", "%s%s", answer, place)
	}
}

func updateServiceStatus() {
	if starting.isSuspect() {
		current.Unread = "StartKVServer does not return. Of its goroutines, " + blockedGoroutines("")
	}
	if unread.isSuspect() {
		current.Unread = "its service does not read the apply channel. Of the service's goroutines, " + blockedInService()
		if service.ApplyReceive != "" {
			current.Unread += "; the channel is read at " + service.ApplyReceive
		}
	}
	if handling.isSuspect() {
		current.Handling = "the handler of " + handling.open[0].what + " does not return: " + blockedGoroutines("node.handleRequest")
	}
	if unanswered.isSuspect() {
		current.Unanswered, unanswered.renewedAt = describeUnanswered(), callTime
	}
	limit := stateFactorMax * max(courseStateMax, ctx.Params.MaxRaftState)
	if ctx.Params.MaxRaftState == 0 || len(stored.State) <= limit {
		current.Uncompacted = ""
	} else {
		current.Uncompacted = fmt.Sprintf(" keeps a Raft state of more than %d bytes, although maxraftstate is %d; %s",
			limit, ctx.Params.MaxRaftState, describeLastSnapshot())
	}
}
