//go:build go1.24

// Package node runs one server of a course's Raft, or one server or clerk of its key/value service, as a WASI plug-in
// of the Consensus Lab (docs/wasm-plugins.md).
//
// It is compiled into a copy of the student's module, whose Go version may be old. The build constraint of each file
// therefore names the version that it is written in.
//
// Nothing here needs a lock. Wasm has one thread, and the garbage collector, which could switch goroutines at any
// allocation, runs only between steps.
package node

import (
	"encoding/binary"
	"encoding/json"
	"os"
	"runtime"
	"slices"
	"strings"
	"time"
	"unsafe"
)

type settings struct {
	Me     string
	Nodes  []string
	Params struct {
		Stalls        int
		SnapshotEvery int `json:"snapshot_every"`
		CallTimeout   int `json:"call_timeout"`
		LastStall     int `json:"last_stall"`
		Loss          int
		SlowReplies   int `json:"slow_replies"`
		LateApplies   int `json:"late_applies"`
		MaxRaftState  int
		Facts         int
		CauseStep     int `json:"cause_step"`
	}
}

type event struct {
	Type, From, Kind, Body, Request string
}

// request has the fields of all operations.
type request struct {
	Op       string
	Ctx      *settings
	Event    event
	Disk     disk
	Seed     uint32
	State    json.RawMessage
	Property string
	Running  []string
	States   []status
	Reaches  map[string][]string
	Output   string
}

const (
	callsPerHeapUse = 128
	garbageBytesMin = 4 << 20
	stackBytesMin   = 8 << 10
)

var (
	ctx settings
	// servers are the nodes that are no clerks.
	servers       []string
	input, answer []byte
	idle          *os.File
	// calls counts the host's calls, and so identifies the current one.
	calls     int
	callTime  time.Time
	heapUse   runtime.MemStats
	collectAt uint64 = garbageBytesMin
)

// Growing the stacks of short-lived goroutines takes a twentieth of a search. Each collection resets this. With a
// Go that lacks the variable, it has no effect.
//
//go:linkname startingStackSize runtime.startingStackSize
var startingStackSize uint32

//go:wasmexport lab_alloc
func alloc(size int32) *byte {
	input = append(input[:0], make([]byte, size)...)
	return unsafe.SliceData(input)
}

//go:wasmexport lab_call
func call(_, _ int32) *byte {
	begin()
	text := string(input)
	isJudge := strings.HasPrefix(text, judgeStart)
	if isJudge && plainlyHolds(text) {
		answer = append(answer, `{"holds":true}`...)
		return sealed()
	}
	r, isRead := readMessage(text)
	if isJudge {
		r, isRead = readJudge(text)
	}
	if !isRead {
		var slowly request
		if err := json.Unmarshal(input, &slowly); err != nil {
			return respond(failure(err.Error()))
		}
		r = slowly
	}
	if r.Ctx != nil {
		ctx = *r.Ctx
		servers = slices.DeleteFunc(slices.Clone(ctx.Nodes), namesClerk)
	}
	switch r.Op {
	case "describe":
		return respond(describe())
	case "show":
		return respond(show(r.State))
	case "judge":
		return respond(judge(&r))
	case "exit":
		return respond(explainExit(r.Output))
	case "apply":
		if hasService {
			return respond(applyToModel(r.State, r.Event.Request))
		}
	case "start":
		go start(r.Disk, r.Seed)
	case "step":
		if r.Event.Type == "message" {
			receive(r.Event)
		} else if hasService {
			takeRequest(r.Event.Request)
		} else {
			submit(r.Event.Request)
		}
	}
	waitUntilIdle()
	return finishStep()
}

// readMessage reads the most frequent request much faster than encoding/json does.
func readMessage(text string) (r request, ok bool) {
	text, isMessage := strings.CutPrefix(text, `{"op":"step","event":{"type":"message","from":"`)
	if !isMessage {
		return r, false
	}
	from, text, hasKind := strings.Cut(text, `","kind":"`)
	kind, text, hasBody := strings.Cut(text, `","body":"`)
	body, hasEnd := strings.CutSuffix(text, `"}}`)
	r.Op, r.Event = "step", event{Type: "message", From: from, Kind: kind, Body: body}
	return r, hasKind && hasBody && hasEnd && !strings.Contains(from, `\`)
}

//go:wasmexport lab_wake
func wake() *byte {
	begin()
	waitUntilIdle()
	if hasService {
		checkApplyChannel()
	}
	if len(effects) == 0 && !hasNews && !isSuspect() {
		return nil
	}
	return finishStep()
}

func begin() {
	calls++
	iterations, lateNotes, callTime = 0, lateNotes[:0], time.Now()
	answer = append(answer[:0], 0, 0, 0, 0)
	if calls%callsPerHeapUse != 0 {
		return
	}
	if runtime.ReadMemStats(&heapUse); heapUse.HeapAlloc > collectAt {
		runtime.GC()
		startingStackSize = stackBytesMin
		runtime.ReadMemStats(&heapUse)
		collectAt = max(garbageBytesMin, heapUse.HeapAlloc*3/2)
	}
}

var idleBuffer [1]byte

// waitUntilIdle returns once every other goroutine is blocked: only then does the scheduler wait for the descriptor.
func waitUntilIdle() {
	idle.Read(idleBuffer[:])
}

func finishStep() *byte {
	if server.IsValid() {
		askState()
		narrate()
		saveDisk()
	}
	if hasService {
		checkApplyChannel()
		narrateStore()
	}
	flushLateNotes()
	answer = appendView(append(answer, `{"state":`...))
	answer = appendStatus(append(answer, `,"watched":`...))
	markCause()
	answer = append(append(answer, `,"claims":[`...), claims...)
	answer = append(append(answer, `],"effects":[`...), effects...)
	answer = append(appendFacts(answer), "]}"...)
	effects, claims, hasNews = effects[:0], claims[:0], false
	return sealed()
}

type object = map[string]any

func failure(message string) object {
	return object{"error": object{"message": message}}
}

func respond(value any) *byte {
	text, _ := json.Marshal(value)
	answer = append(answer, text...)
	return sealed()
}

func sealed() *byte {
	binary.LittleEndian.PutUint32(answer, uint32(len(answer)-4))
	return &answer[0]
}
