//go:build go1.24

package node

// The functions that ../prepare inserts into the copy of the student's code. A place is a file and a line.

import (
	"math/rand/v2"
	"os"
	"reflect"
	"runtime"
	"slices"
	"strconv"
	"time"
)

const (
	// A loop is busy once it repeats this often within one step. From then on it pauses after a few rounds.
	busyRounds, roundsPerPause = 1000, 4
	busyPause                  = 2 * time.Millisecond
	iterationsMax              = 5_000_000
	// savePlace stands for all calls of the persister.
	savePlace = "a save"
	// The lab's clock starts at this time since 1970.
	epochMs = 1_767_225_600_000
)

var (
	runSeed uint32
	// The adapter's draws are apart from the student's, so that they change no election timeout.
	draw       = rand.New(rand.NewPCG(rand.Uint64(), 0)).IntN
	stallsMs   = [...]int{0, 0, 1, 1, 2, 3, 5, 10, 20}
	stalled    int
	iterations int
	// sendPlaces are those of the sends on the apply channel that the service has not received, the oldest first.
	sendPlaces []*string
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
	nowMs, lastMs := runTimeMs(), ctx.Params.LastStall
	if lastMs > 0 && nowMs > lastMs {
		return
	}
	noteStall(place, ms, nowMs == lastMs && lastMs > 0)
	if t := ownTask(); hasService && t != nil && t.index > 0 && t.woke == "" && isInService(place) {
		t.stalledAt = place
		defer func() { t.stalledAt = "" }()
	}
	if ms == 0 {
		runtime.Gosched()
		return
	}
	stalled++
	time.Sleep(time.Duration(ms) * time.Millisecond)
	stalled--
	noteResumption(place, ms)
}

// These two are apart from Stall, whose stack frame every new goroutine needs.

//go:noinline
func noteStall(place string, ms int, isLast bool) {
	what := "stalls a goroutine at " + place + " for " + strconv.Itoa(ms) + " ms"
	if ms == 0 {
		what = "lets other goroutines overtake one at " + place
	}
	if place == savePlace && isLast {
		what += bracketed(callers())
	}
	if place == savePlace && ms > 0 && isSaveUnreported {
		noteText("Saving", "is between two saves")
	}
	// As a hint, it gets a line in the chain of a failure.
	if isLast {
		noteHint("Hint", "last_stall", what)
	} else if ms > 0 {
		noteLater("Stalls", what)
	}
}

//go:noinline
func noteResumption(place string, ms int) {
	noteLater("Stalls", "resumes a goroutine that has stalled at "+place+" for "+strconv.Itoa(ms)+" ms")
}

// Sending precedes a send on a channel. Its result is for Sent, and nil unless that is the apply channel.
func Sending(channel any, place string) *string {
	Stall(place)
	if !isApplyChannel(channel) {
		return nil
	}
	send := withCallers(place)
	sendPlaces = append(sendPlaces, &send)
	sendsBlocked++
	return &send
}

// Sent follows it. isDone is false if a select has taken another case.
func Sent(send *string, isDone bool) {
	if send == nil {
		return
	}
	sendsBlocked--
	if isDone {
		sendsUnseen++
	} else {
		sendPlaces = slices.DeleteFunc(sendPlaces, func(other *string) bool { return other == send })
	}
}

// takeSendPlace says where the message was sent that the service has just received. A channel serves its senders in order.
func takeSendPlace() string {
	if len(sendPlaces) == 0 {
		return ""
	}
	place := *sendPlaces[0]
	sendPlaces = sendPlaces[1:]
	return place
}

func isApplyChannel(channel any) bool {
	v := reflect.ValueOf(channel)
	return applyChannel.IsValid() && v.Kind() == reflect.Chan && v.UnsafePointer() == applyChannel.UnsafePointer()
}

// Wrote follows an assignment to a field with one of the fieldNames, in any struct of Raft.
func Wrote(name int, place string) {
	for _, f := range fieldsByName[name] {
		f.wrote(place)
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
