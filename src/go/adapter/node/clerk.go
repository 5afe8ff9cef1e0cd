//go:build go1.24

package node

// A node that runs the student's clerk. It takes its requests in turn, as a client of the course's tester does.

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
	"unsafe"
)

const (
	// fillerKey starts the keys of the request fill. No script can name them, so the model need not know them.
	fillerKey       = "filler "
	fillsMax        = 1000
	queuedMax       = 100
	serverNameStart = "server-0-"
)

// attempts is what a clerk has tried for its open request.
type attempts struct {
	count int
	// kind and peer are those of the last call, and since is when it was made.
	kind  string
	peer  int
	since time.Time
	// outcomes says for each server what came of the last call to it, and when.
	outcomes []outcome
}

type outcome struct {
	text string
	at   time.Time
}

var (
	isClerk bool
	clerk   reflect.Value
	queued  chan string
	tried   attempts
	// shownRequest is the open request, or the last one with its answer.
	shownRequest string
	// callPlaces has where the clerk first made each kind of call.
	callPlaces = map[string]string{}
)

func namesClerk(node string) bool {
	return hasService && strings.HasPrefix(node, "c")
}

func runClerk() {
	create := reflect.ValueOf(service.MakeClerk)
	tried.outcomes = make([]outcome, len(servers))
	// The course's clerks share a process, so some solutions number them with a package variable.
	for range slices.Index(ctx.Nodes, ctx.Me) - len(servers) {
		create.Call(clerkArguments(create.Type()))
	}
	created := reflect.ValueOf(create.Call(clerkArguments(create.Type()))[0].Interface())
	if !created.IsValid() || created.Type() != reflect.TypeOf(service.Clerk) {
		refuse("MakeClerk does not return a " + reflect.TypeOf(service.Clerk).String() + ". Restore that from the course's client.go")
	}
	clerk = created
	for request := range queued {
		serveRequest(request)
	}
}

func clerkArguments(signature reflect.Type) (args []reflect.Value) {
	for i := range signature.NumIn() {
		t := signature.In(i)
		switch {
		case signature.IsVariadic() && i == signature.NumIn()-1:
		case isEnds(t):
			// Up to 2024, the course gives each clerk the servers in another order.
			order := make([]int, len(servers))
			for peer := range order {
				other := draw(peer + 1)
				order[peer] = order[other]
				order[other] = peer
			}
			args = append(args, makeEnds(t, order))
		case t == reflect.TypeFor[[]string]():
			var names []string
			for peer := range servers {
				names = append(names, serverNameStart+strconv.Itoa(peer))
			}
			args = append(args, reflect.ValueOf(names))
		case t.Kind() == reflect.Pointer && t.Elem().Name() == "Clnt":
			args = append(args, reflect.New(t.Elem()))
		default:
			refuse("MakeClerk takes a " + t.String() + ", which the course's tester does not pass. Restore its parameters")
		}
	}
	return args
}

// CallNamed takes the place of the tester's Clnt.Call. An unknown server never answers.
func CallNamed(name, method string, args, reply any) bool {
	peer, err := strconv.Atoi(strings.TrimPrefix(name, serverNameStart))
	if err != nil || !strings.HasPrefix(name, serverNameStart) || peer < 0 || peer >= len(servers) {
		warn("the clerk calls the server “" + name + "”, which does not exist (" + callers() + ")")
		time.Sleep(goneWithinMs * time.Millisecond)
		return false
	}
	return Call(peer, method, args, reply)
}

// beforeClerkCall delays the calls of a clerk that has tried all servers, by as much as the course's network may. Most
// clerks never sleep, and would flood a network of 1 ms.
func beforeClerkCall(kind string, peer int) {
	if tried.count++; tried.count > len(servers) {
		time.Sleep(time.Duration(shortDelayMs/2+draw(shortDelayMs/2)) * time.Millisecond)
	}
	if callPlaces[kind] == "" {
		callPlaces[kind] = caller()
	}
	tried.kind, tried.peer, tried.since = kind, peer, callTime
}

func afterClerkCall(peer int, text string) {
	tried.outcomes[peer] = outcome{text, callTime}
}

func describeUnanswered() string {
	start := " gets no answer to “" + unanswered.open[0].what + "”: "
	place := bracketed(callPlaces[tried.kind])
	var recent []string
	for peer, last := range tried.outcomes {
		if callTime.Sub(last.at) < suspectAfter/2 {
			recent = append(recent, servers[peer]+" "+last.text)
		}
	}
	switch {
	case len(recent) > 0:
		return fmt.Sprintf("%sit has called %s %d times%s, and %s", start, tried.kind, tried.count, place, strings.Join(recent, " and "))
	case tried.count > 0 && tried.outcomes[tried.peer].at.Before(tried.since):
		return start + "its call of " + tried.kind + " to " + servers[tried.peer] + place + " does not return"
	}
	return start + "it makes no calls, and " + blockedGoroutines("")
}

func takeRequest(request string) {
	if !isClerk {
		reply(request, "failed", "not a clerk")
		return
	}
	select {
	case queued <- request:
		if o, err := readOperation(request); err == nil {
			noteText("OwnRequest", "calls "+o.asCall())
		}
	default:
		reply(request, "failed", "too many requests are waiting")
	}
}

func (o operation) asCall() string {
	switch {
	case o.verb == "fill":
		return fmt.Sprintf("Put %d times", o.count)
	case o.verb == "get":
		return fmt.Sprintf("Get(%s)", o.key)
	case o.verb == "append":
		return fmt.Sprintf("Append(%s, %s)", o.key, o.value)
	case service.HasVersions:
		return fmt.Sprintf("Put(%s, %s, %d)", o.key, o.value, o.version)
	}
	return fmt.Sprintf("Put(%s, %s)", o.key, o.value)
}

func serveRequest(request string) {
	o, err := readOperation(request)
	if err != nil {
		reply(request, "failed", err.Error())
		return
	}
	t := &task{}
	setTask(unsafe.Pointer(t))
	shownRequest, hasNews = request, true
	fact("Ask").text("key", o.key).text("value", o.value).at("")
	status, answer := "done", "OK"
	if o.verb == "fill" {
		fill(request, o.count)
	} else {
		answer = perform(request, o)
	}
	if answer == "ErrMaybe" {
		status = "unknown"
	}
	shownRequest = request + " (" + answer + ")"
	reply(request, status, answer)
	fact("Return").text("answer", answer).number("calls", tried.count).at(t.returned)
	note("Returns", "finishes its request")
}

// perform returns the answer in the words of the model.
func perform(request string, o operation) string {
	tried = attempts{outcomes: make([]outcome, len(servers))}
	unanswered.begin(request)
	defer unanswered.end(request)
	switch {
	case o.verb == "get" && service.HasVersions:
		results := callClerk("Get", 3, o.key)
		if err := results[2].String(); err != "OK" && err != "ErrNoKey" {
			return "the error “" + err + "”"
		}
		version, _ := number(results[1])
		return item{results[0].String(), version}.answer()
	case o.verb == "get":
		return item{Value: callClerk("Get", 1, o.key)[0].String()}.answer()
	case service.HasVersions:
		return callClerk("Put", 1, o.key, o.value, o.version)[0].String()
	case o.verb == "append":
		callClerk("Append", 0, o.key, o.value)
	default:
		callClerk("Put", 0, o.key, o.value)
	}
	return "OK"
}

// fill makes the log grow. A Put with a wrong version is in the log too, so the answers do not matter.
func fill(request string, count int) {
	for version := range count {
		perform(request, operation{verb: "put", key: fillerKey + ctx.Me, value: "fill", version: version})
	}
}

func callClerk(name string, resultsMin int, values ...any) []reflect.Value {
	method := reflect.ValueOf(service.Operations[name])
	if method.Type().NumOut() < resultsMin {
		refuse("the clerk's " + name + " does not have the results of the course's client.go. Restore them")
	}
	return method.Call(converted(name, method, clerk, values))
}
