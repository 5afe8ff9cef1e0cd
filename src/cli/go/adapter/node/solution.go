//go:build wasip1 && go1.24

package node

// Starts the student's server, and keeps its persister on the lab's disk.

import (
	"bytes"
	"encoding/base64"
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
}

// disk has the persister's contents, and what the checks remember of a server across its crashes.
type disk struct {
	State, Snapshot []byte
	Applied, Ballot string
	Indexing        string
}

var (
	solution Solution
	// server is invalid until Make has returned.
	server    reflect.Value
	started   = make(chan struct{})
	me        int
	persister interface{ ReadRaftState() []byte }
	stored    disk
	hasSaved  bool
	// snapshotIndex is where the saved snapshot ends.
	snapshotIndex int
)

// Register is called while the student's package is initialised.
func Register(s Solution) {
	solution = s
	findFields()
	findHandlers()
}

func start(from disk, seed uint32) {
	stored, runSeed, me = from, seed, slices.Index(ctx.Nodes, ctx.Me)
	lastCall = rand.Uint64() >> 16
	create := reflect.ValueOf(solution.Make)
	args := makeArguments(create.Type())
	recoverService()
	go serve()
	waiting.begin("Make")
	created := create.Call(args)[0]
	waiting.end("Make")
	server = reflect.ValueOf(created.Interface())
	close(started)
	go answerStateQueries()
	recall()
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
		case t.Kind() == reflect.Slice && strings.HasSuffix(t.Elem().String(), ".ClientEnd"):
			for peer := range ctx.Nodes {
				end := reflect.New(t.Elem().Elem())
				end.Elem().FieldByName("LabPeer").SetInt(int64(peer))
				arg = reflect.Append(arg, end)
			}
		case arg.CanInt() && !hasNumber:
			arg.SetInt(int64(me))
			hasNumber = true
		case t.Kind() == reflect.Pointer && t.Elem().Name() == "Persister":
			arg = reflect.New(t.Elem())
			restorePersister(arg.Interface())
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

func restorePersister(empty any) {
	state, snapshot := slices.Clone(stored.State), slices.Clone(stored.Snapshot)
	switch p := empty.(type) {
	case interface{ Save(_, _ []byte) }:
		p.Save(state, snapshot)
	case interface{ SaveStateAndSnapshot(_, _ []byte) }:
		p.SaveStateAndSnapshot(state, snapshot)
	case interface{ SaveRaftState([]byte) }:
		p.SaveRaftState(state)
	default:
		refuse("the Persister has none of the course's methods to save. Restore the course's persister.go")
	}
	persister, _ = empty.(interface{ ReadRaftState() []byte })
}

func savedSnapshot() []byte {
	if p, ok := persister.(interface{ ReadSnapshot() []byte }); ok {
		return p.ReadSnapshot()
	}
	return nil
}

// Saved is called after each of the persister's methods that save.
func Saved() {
	if persister == nil {
		return
	}
	if state := persister.ReadRaftState(); !bytes.Equal(state, stored.State) {
		stored.State, hasSaved, hasNews = slices.Clone(state), true, true
	}
	if snapshot := savedSnapshot(); !bytes.Equal(snapshot, stored.Snapshot) {
		checkSavedSnapshot(snapshot)
		stored.Snapshot = slices.Clone(snapshot)
		save("snapshot", base64.StdEncoding.EncodeToString(snapshot))
	}
	atLastSave = durableNow()
}

func saveDisk() {
	if hasSaved {
		save("state", base64.StdEncoding.EncodeToString(stored.State))
	}
	if hasAppliedMore {
		save("applied", strings.Join(everApplied, "|"))
	}
	hasSaved, hasAppliedMore = false, false
}

// invoke calls a method of the server, and converts the arguments to the types that the student has chosen.
func invoke(name string, values ...any) []reflect.Value {
	<-started
	method := reflect.ValueOf(solution.Methods[name])
	args := []reflect.Value{server}
	for i, value := range values {
		if t := method.Type(); t.NumIn() != len(values)+1 || !reflect.TypeOf(value).ConvertibleTo(t.In(i+1)) {
			refuse(name + " does not have the parameters that the course's tester passes. Restore them")
		}
		args = append(args, reflect.ValueOf(value).Convert(method.Type().In(i+1)))
	}
	waiting.begin(name)
	defer waiting.end(name)
	return method.Call(args)
}

func nodeName(number int) string {
	if number >= 0 && number < len(ctx.Nodes) {
		return ctx.Nodes[number]
	}
	return strconv.Itoa(number)
}
