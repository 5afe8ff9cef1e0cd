//go:build wasip1 && go1.24

package node

// The functions that ../prepare inserts into the copy of the student's code. A place is a file and a line.

import (
	"math/rand/v2"
	"os"
	"reflect"
	"runtime"
	"time"
)

const (
	// A loop is busy once it repeats this often within one step. From then on it pauses after a few rounds.
	busyRounds, roundsPerPause = 1000, 4
	busyPause                  = 2 * time.Millisecond
	iterationsMax              = 5_000_000
)

// delay is a goroutine that has stalled in this step or goes on in it. Without a time, it is a call that has failed.
type delay struct {
	place  string
	ms     int
	isOver bool
}

var (
	runSeed uint32
	// The adapter's draws are apart from the student's, so that they change no election timeout.
	draw       = rand.New(rand.NewPCG(rand.Uint64(), 0)).IntN
	stallsMs   = [...]int{0, 0, 1, 1, 2, 3, 5, 10, 20}
	stalled    int
	delays     []delay
	iterations int
	applyPlace string
)

// Stall may let other goroutines overtake this one, as they can on several cores.
func Stall(place string) {
	if ctx.Params.Stalls == 0 || isAsking || !server.IsValid() || draw(100) >= ctx.Params.Stalls {
		return
	}
	// A run stalls at only half of the places. If all were slow, few goroutines could overtake.
	hash := runSeed
	for i := range len(place) {
		hash = (hash ^ uint32(place[i])) * 0x9e3779b1
	}
	if hash>>31 == 0 {
		return
	}
	ms := stallsMs[draw(len(stallsMs))]
	if ms == 0 {
		runtime.Gosched()
		return
	}
	stalled++
	delays = append(delays, delay{place, ms, false})
	time.Sleep(time.Duration(ms) * time.Millisecond)
	delays = append(delays, delay{place, ms, true})
	stalled--
}

// Sending precedes a send on a channel.
func Sending(channel any, place string) {
	Stall(place)
	if applyChannel.IsValid() && reflect.ValueOf(channel).UnsafePointer() == applyChannel.UnsafePointer() {
		applyPlace = place
	}
}

// Wrote follows an assignment to a field with this name, in any struct.
func Wrote(name, place string) {
	for _, f := range recognised {
		if f.name == name {
			f.wrote(place)
		}
	}
}

// Loop counts the rounds of a loop that has at most a condition. Go would preempt it if it spins; wasm cannot.
type Loop struct {
	call, rounds int
	isBusy       bool
}

// Next follows each round.
func (l *Loop) Next(place string) {
	if l.call != calls {
		l.call, l.rounds = calls, 0
	}
	if l.rounds++; l.rounds == busyRounds {
		l.isBusy = true
		warn("the loop at " + place + " is busy: it repeats without waiting. Use time.Sleep, a channel or a sync.Cond")
	}
	if l.isBusy && l.rounds >= roundsPerPause {
		time.Sleep(busyPause)
	}
}

// Count starts each round of any other loop.
func Count(place string) {
	if iterations++; iterations > iterationsMax {
		refuse("the loop at " + place + " does not end within 5 million rounds. Check its condition")
	}
}

// Exiting precedes log.Fatal and os.Exit, which do not say where they are called.
func Exiting() {
	println(exitMark + callers())
}

// Unavailable takes the place of a function that needs files, sockets or processes.
func Unavailable(name, place string) {
	refuse(place + " calls " + name + ", but a simulated server has no files, sockets or processes. " +
		"Keep state in the persister, and switch this call off while you use the lab")
}

// LogFile takes the place of os.Create and os.OpenFile.
func LogFile(place string, _ ...any) (*os.File, error) {
	warn(place + " opens a file. None is written: its lines are shown as debug output, and cannot be read back")
	return os.NewFile(2, "log"), nil
}

// NoFolder takes the place of the functions that prepare a folder for such a file.
func NoFolder(...any) error {
	return nil
}
