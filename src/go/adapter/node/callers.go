//go:build go1.24

package node

// Finds the line from which a helper was called, since its own line does not say why it ran.

import (
	"reflect"
	"runtime"
	"strconv"
	"strings"
)

const (
	calledFrom = ", called from "
	// This many frames reach through the lab's hooks to the caller of a helper's caller.
	callDepth = 5
)

type ownFile struct {
	// label is its name in places.
	label     string
	isService bool
}

// ownFrame is a frame of the student's code.
type ownFrame struct {
	place    string
	isHelper bool
}

var (
	ownFrames = map[[callDepth]uintptr][]ownFrame{}
	// outsideHelpers has the places that are known to need no caller.
	outsideHelpers = map[string]bool{}
)

// innermostFrames are the student's frames that are nearest to the caller, as far as they call each other directly.
func innermostFrames() []ownFrame {
	var counters [callDepth]uintptr
	count := runtime.Callers(3, counters[:])
	found, isKnown := ownFrames[counters]
	if isKnown {
		return found
	}
	for frames, hasMore := runtime.CallersFrames(append([]uintptr{}, counters[:count]...)), true; hasMore; {
		var frame runtime.Frame
		frame, hasMore = frames.Next()
		if file, isOwn := ownFiles[frame.File]; isOwn {
			name := frame.Function[strings.LastIndexByte(frame.Function, '.')+1:]
			found = append(found, ownFrame{file.label + ":" + strconv.Itoa(frame.Line), helpers[name]})
		} else if len(found) > 0 {
			break
		}
	}
	ownFrames[counters] = found
	return found
}

// withCallers adds to the place of the running code the callers of the helpers that it is in.
func withCallers(place string) string {
	if outsideHelpers[place] {
		return place
	}
	frames := innermostFrames()
	if len(frames) == 0 || !frames[0].isHelper {
		outsideHelpers[place] = true
	}
	for i := 1; i < min(len(frames), framesMax) && frames[i-1].isHelper; i++ {
		place += calledFrom + frames[i].place
	}
	return place
}

// caller is the place of the student's code that is running.
func caller() string {
	if frames := innermostFrames(); len(frames) > 0 {
		return frames[0].place
	}
	return ""
}

// CallerOfWrapper is the place that has called the student's running function.
func CallerOfWrapper() string {
	if frames := innermostFrames(); len(frames) > 1 {
		return frames[1].place
	}
	return ""
}

// placeOfFunction is empty for a method of an embedded type.
func placeOfFunction(method reflect.Value) string {
	function := runtime.FuncForPC(method.Pointer())
	name, line := function.FileLine(function.Entry())
	if file, isOwn := ownFiles[name]; isOwn {
		return file.label + ":" + strconv.Itoa(line)
	}
	return ""
}

// isInService reports whether a text starts with a place in the student's service.
func isInService(place string) bool {
	for _, file := range ownFiles {
		if strings.HasPrefix(place, file.label+":") {
			return file.isService
		}
	}
	return false
}
