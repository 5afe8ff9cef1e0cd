//go:build go1.24

package node

// Finds the student's files and lines in Go's stack traces: for a panic, an exit and a deadlock.

import (
	"os"
	"path"
	"runtime"
	"slices"
	"strings"
)

const (
	// modulePrefix starts the import path of each copied package.
	modulePrefix = "student/"
	ownPrefix    = modulePrefix + "consensuslab/"
	exitMark     = "exiting at "
	refusalMark  = "cannot be simulated: "
	inFunction   = " in "
	// lockSign is in the trace of a goroutine that waits for a lock.
	lockSign   = "Mutex."
	framesMax  = 3
	blockedMax = 6
)

// refuse ends the run with an error that is no violation.
func refuse(why string) {
	println(refusalMark + why)
	os.Exit(1)
}

// fatal ends the node where the course's labrpc would end the test.
func fatal(why string) {
	Exiting()
	println(why)
	os.Exit(1)
}

// places has the student's frames in the trace of one goroutine, the innermost first.
func places(trace string) (found []string) {
	lines := strings.Split(trace, "\n")
	for i, line := range lines[1:] {
		function := lines[i]
		place, _, _ := strings.Cut(strings.TrimPrefix(line, "\t"), " +")
		name, number, _ := strings.Cut(place, ":")
		file, isOwn := ownFiles[name]
		isCourse := strings.Contains(function, "(*ClientEnd).") || strings.Contains(function, "(*Persister).")
		if end := strings.LastIndexByte(function, '('); isOwn && !isCourse && end > 0 && strings.HasSuffix(function, ")") {
			_, name, _ := strings.Cut(path.Base(function[:end]), ".")
			name, _, _ = strings.Cut(strings.TrimPrefix(name[strings.IndexByte(name, ')')+1:], "."), ".func")
			found = append(found, file.label+":"+number+inFunction+name)
		}
	}
	return found
}

// lines is the same without the names of the functions.
func lines(trace string) []string {
	frames := places(trace)
	for i, frame := range frames {
		frames[i], _, _ = strings.Cut(frame, inFunction)
	}
	return frames
}

func chain(places []string) string {
	return strings.Join(places[:min(len(places), framesMax)], calledFrom)
}

func stack(size int, isAll bool) string {
	buffer := make([]byte, size)
	return string(buffer[:runtime.Stack(buffer, isAll)])
}

func callers() string {
	return chain(places(stack(8<<10, false)))
}

// blockedGoroutines says where those of the student's goroutines wait whose stack has a text.
func blockedGoroutines(text string) string {
	return describeBlocked(func(trace string) bool { return strings.Contains(trace, text) })
}

// blockedInService is the same for the service's own goroutines, apart from its handlers.
func blockedInService() string {
	return describeBlocked(func(trace string) bool {
		return slices.ContainsFunc(places(trace), isInService) && !strings.Contains(trace, "node.handleRequest")
	})
}

// waitReasons has a sign in a trace, and what it means. The goroutine that holds a lock is likely among the first.
var waitReasons = [][2]string{
	{"(*Loop).Next", "loops"}, {"[chan send", "sends on a channel"}, {"node.Call(", "waits for an RPC"},
	{lockSign, "waits for a lock"}, {"[sync.WaitGroup", "waits for a WaitGroup"},
	{"[chan receive", "receives from a channel"}, {"[select", "waits in a select"}, {"[sleep", "sleeps"},
	{"[sync.Cond", "waits for a condition"},
}

func describeBlocked(isWanted func(trace string) bool) string {
	traces := strings.Split(stack(512<<10, true), "\n\n")
	reportBlocked(traces)
	traces = slices.DeleteFunc(traces, func(trace string) bool { return !isWanted(trace) })
	// A goroutine that locks twice is deeper in the student's code than those that only queue behind it.
	slices.SortStableFunc(traces, func(a, b string) int { return len(places(b)) - len(places(a)) })
	var found []string
	for _, reason := range waitReasons {
		for i, trace := range traces {
			if !strings.Contains(trace, reason[0]) {
				continue
			}
			traces[i] = ""
			at := places(trace)
			if line := "one " + reason[1] + " at " + chain(at[:min(2, len(at))]); len(at) > 0 && !slices.Contains(found, line) {
				found = append(found, line)
			}
		}
	}
	if len(found) == 0 {
		return "none is running"
	}
	return strings.Join(found[:min(len(found), blockedMax)], "; ")
}

// explainExit turns the last output of a server that has ended into a violation.
func explainExit(output string) object {
	if _, why, isRefused := strings.Cut(output, refusalMark); isRefused {
		return failure(strings.TrimSpace(why))
	}
	output = "\n" + output
	crash := max(strings.LastIndex(output, "panic: "), strings.LastIndex(output, "fatal error: "))
	var text, place string
	if exit := strings.LastIndex(output, exitMark); exit > crash || exit >= 0 && !strings.Contains(output[exit:], "\ngoroutine ") {
		var message string
		place, message, _ = strings.Cut(output[exit+len(exitMark):], "\n")
		text, output = strings.TrimSuffix("exited at "+place+": "+strings.TrimSpace(message), ": "), output[:exit]
	} else if crash >= 0 {
		message, _, _ := strings.Cut(strings.TrimPrefix(output[crash:], "panic: "), "\n")
		_, trace, _ := strings.Cut(output[crash:], "\ngoroutine ")
		trace, _, _ = strings.Cut(trace, "\n\n")
		if strings.Contains(message, "stack overflow") {
			return failure("stack overflow at " + chain(places(trace)))
		}
		if strings.Index(trace, "\t"+modulePrefix) == strings.Index(trace, "\t"+ownPrefix) {
			return failure("the lab's adapter has failed" + bracketed(chain(places(trace))) + ": " + output[crash:])
		}
		place = chain(places(trace))
		text, output = "panicked at "+place+": "+message, output[:crash]
	} else {
		return failure("a server has ended for an unknown reason: " + output[max(0, len(output)-300):])
	}
	property := "no_panic"
	// The types in a command are for the service to register.
	if isInService(place) || hasService && strings.Contains(text, "gob: type not registered") {
		property = "no_service_panic"
	}
	return object{"claims": []object{{"property": property, "text": text}}, "output": output}
}
