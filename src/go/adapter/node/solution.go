//go:build go1.24

package node

// Starts the student's Raft, and calls its methods.

import (
	"maps"
	"math/rand"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// Solution is what the generated file in the student's package says about it.
type Solution struct {
	Make any
	// Server is a nil pointer of the type that Make creates, and Methods are its exported method expressions.
	Server  any
	Methods map[string]any
	// Candidates are the constants that may stand for the role of a candidate.
	Candidates []any
	// Fields maps the paper's names to the student's, where they are not to be guessed.
	Fields map[string]string
	// Persists says whether the code ever saves.
	Persists bool
	// SkipsCovered says whether that year's tester ignores commands that its snapshot covers.
	SkipsCovered bool
	// ReadsDuringMake says whether that year's tester reads the apply channel before Make has returned.
	ReadsDuringMake bool
	// IgnoresEncodeErrors says whether that year's labrpc sends arguments that it could not encode.
	IgnoresEncodeErrors bool
}

var (
	solution Solution
	// server is invalid until Make has returned, and raftName is the name of its type.
	server   reflect.Value
	raftName string
	// started is closed once the node takes calls.
	started = make(chan struct{})
	me      int
)

// Register is called while the student's package is initialised.
func Register(s Solution) {
	solution = s
	raftName = reflect.TypeOf(s.Server).Elem().Name()
	findFields()
	for _, name := range slices.Sorted(maps.Keys(s.Methods)) {
		addHandler(raftName, name, s.Methods[name])
	}
}

func start(from disk, seed uint32) {
	stored, runSeed, me = from, seed, slices.Index(servers, ctx.Me)
	lastCall = rand.Uint64() >> 16
	if stored.Applied != "" {
		everApplied = strings.Split(stored.Applied, "|")
	}
	switch {
	case hasService && namesClerk(ctx.Me):
		isClerk, queued = true, make(chan string, queuedMax)
		runClerk()
	case hasService:
		startService()
	default:
		startRaft()
	}
	close(started)
}

func startRaft() {
	create := reflect.ValueOf(solution.Make)
	args := makeArguments(create.Type())
	recoverService()
	if solution.ReadsDuringMake {
		go serve()
	}
	makeRaft(create.Call, args)
	if !solution.ReadsDuringMake {
		go serve()
	}
}

// makeRaft calls Make, and from then on observes its result.
func makeRaft(create func([]reflect.Value) []reflect.Value, args []reflect.Value) []reflect.Value {
	waiting.begin("Make")
	results := create(args)
	waiting.end("Make")
	server = reflect.ValueOf(results[0].Interface())
	if !server.IsValid() || server.Type() != reflect.TypeOf(solution.Server) || server.IsNil() {
		refuse("Make does not return a *" + raftName + ". Restore that from the course's skeleton")
	}
	receivers[raftName] = server
	go answerStateQueries()
	recall()
	return results
}

// makeArguments recognises the parameters by their types. Any further one gets its zero value.
func makeArguments(signature reflect.Type) (args []reflect.Value) {
	hasNumber := false
	for i := range signature.NumIn() {
		t := signature.In(i)
		arg := reflect.New(t).Elem()
		switch {
		case signature.IsVariadic() && i == signature.NumIn()-1:
			continue
		case isEnds(t):
			arg = makeEnds(t, nil)
		case arg.CanInt() && !hasNumber:
			arg.SetInt(int64(me))
			hasNumber = true
		case isPersister(t):
			arg = restoredPersister(t.Elem())
		case t.Kind() == reflect.Chan && !applyChannel.IsValid():
			applyChannel = reflect.MakeChan(reflect.ChanOf(reflect.BothDir, t.Elem()), 0)
			arg = applyChannel
		}
		args = append(args, arg)
	}
	if persister == nil || !applyChannel.IsValid() {
		refuse("Make takes no *Persister or no apply channel. Give it the parameters of the course's skeleton")
	}
	return args
}

func isEnds(t reflect.Type) bool {
	return t.Kind() == reflect.Slice && strings.HasSuffix(t.Elem().String(), ".ClientEnd")
}

func isPersister(t reflect.Type) bool {
	return t.Kind() == reflect.Pointer && t.Elem().Name() == "Persister"
}

// makeEnds has an end for each server, in their own order unless one is given.
func makeEnds(t reflect.Type, order []int) reflect.Value {
	ends := reflect.Zero(t)
	for peer := range servers {
		if order != nil {
			peer = order[peer]
		}
		end := reflect.New(t.Elem().Elem())
		end.Elem().FieldByName("LabPeer").SetInt(int64(peer))
		ends = reflect.Append(ends, end)
	}
	return ends
}

// invoke calls a method of the server.
func invoke(name string, values ...any) []reflect.Value {
	<-started
	method := reflect.ValueOf(solution.Methods[name])
	args := converted(name, method, server, values)
	waiting.begin(name)
	defer waiting.end(name)
	return method.Call(args)
}

// converted has the arguments of a method expression, in the types that the student has chosen.
func converted(name string, method, receiver reflect.Value, values []any) []reflect.Value {
	args, t := []reflect.Value{receiver}, method.Type()
	for i, value := range values {
		if t.NumIn() != len(values)+1 || !reflect.TypeOf(value).ConvertibleTo(t.In(i+1)) {
			refuse(name + " does not have the parameters that the course's tester passes. Restore them")
		}
		args = append(args, reflect.ValueOf(value).Convert(t.In(i+1)))
	}
	return args
}

func nodeName(number int) string {
	if number >= 0 && number < len(servers) {
		return servers[number]
	}
	return strconv.Itoa(number)
}
