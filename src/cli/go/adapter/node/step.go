//go:build wasip1 && go1.24

// Package node runs one server of a course's Raft as a WASI plug-in of the Consensus Lab (docs/wasi.md).
//
// It is compiled into a copy of the student's module, whose Go version may be old. The build constraint of each file
// therefore names the version that it is written in.
//
// Nothing here needs a lock. Wasm has one thread, and the garbage collector, which could switch goroutines at any
// allocation, runs only between steps.
package node

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"os"
	"runtime"
	"runtime/debug"
	"unsafe"
)

type settings struct {
	Me     string
	Nodes  []string
	Params struct {
		Stalls        int
		SnapshotEvery int `json:"snapshot_every"`
		CallTimeout   int `json:"call_timeout"`
	}
}

type event struct {
	Type, From, Kind, Body, Request string
	Args                            map[string]string
}

// request has the fields of all operations.
type request struct {
	Op       string
	Ctx      *settings
	Event    event
	Disk     disk
	Seed     uint32
	State    *view
	Property string
	Running  []string
	States   []status
	Reaches  map[string][]string
	Output   string
}

const (
	idleDescriptor  = 3
	callsPerHeapUse = 32
	garbageBytesMin = 4 << 20
	stackBytesMax   = 4 << 20
)

var (
	ctx           settings
	input, answer []byte
	printed       [128 << 10]byte
	idle          = os.NewFile(idleDescriptor, "idle")
	// calls counts the host's calls, and so identifies the current one.
	calls     int
	heapUse   runtime.MemStats
	collectAt uint64 = garbageBytesMin
)

//go:wasmimport lab output
func setOutput(buffer *byte, size uint32)

func init() {
	setOutput(&printed[0], uint32(len(printed)))
	debug.SetGCPercent(-1)
	debug.SetMaxStack(stackBytesMax)
}

//go:wasmexport lab_alloc
func alloc(size int32) *byte {
	input = append(input[:0], make([]byte, size)...)
	return unsafe.SliceData(input)
}

//go:wasmexport lab_call
func call(_, _ int32) *byte {
	begin()
	// Parsing takes most of the time of this frequent request.
	if bytes.Contains(input, []byte(`"property":"no_deadlock"`)) && !bytes.Contains(input, []byte(`"Blocked"`)) {
		return respond(verdict{Holds: true})
	}
	var r request
	if err := json.Unmarshal(input, &r); err != nil {
		return respond(failure(err.Error()))
	}
	if r.Ctx != nil {
		ctx = *r.Ctx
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
	case "start":
		go start(r.Disk, r.Seed)
	case "step":
		if r.Event.Type == "message" {
			receive(r.Event)
		} else {
			submit(r.Event)
		}
	}
	waitUntilIdle()
	return finishStep()
}

//go:wasmexport lab_wake
func wake() *byte {
	begin()
	waitUntilIdle()
	if len(effects) == 0 && !hasNews && !isSuspect() {
		return nil
	}
	return finishStep()
}

func begin() {
	calls++
	iterations, delays = 0, delays[:0]
	answer = append(answer[:0], 0, 0, 0, 0)
	if calls%callsPerHeapUse != 0 {
		return
	}
	if runtime.ReadMemStats(&heapUse); heapUse.HeapAlloc > collectAt {
		runtime.GC()
		runtime.ReadMemStats(&heapUse)
		collectAt = max(garbageBytesMin, heapUse.HeapAlloc*3/2)
	}
}

var unread [1]byte

// waitUntilIdle returns once every other goroutine is blocked: only then does the scheduler wait for the descriptor.
func waitUntilIdle() {
	idle.Read(unread[:])
}

func finishStep() *byte {
	if server.IsValid() {
		askState()
		narrate()
		saveDisk()
	}
	answer = appendView(append(answer, `{"state":`...))
	answer = appendStatus(append(answer, `,"watched":`...))
	answer = append(append(answer, `,"effects":[`...), effects...)
	answer = append(append(answer, `],"claims":[`...), claims...)
	answer = append(answer, "]}"...)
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
