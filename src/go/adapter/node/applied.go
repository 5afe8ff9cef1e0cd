//go:build go1.24

package node

// Checks what Raft sends on the apply channel, whether the lab's service reads it or the student's.

import (
	"reflect"
	"strconv"
)

// Without the check of the order, the other checks go on after a gap of up to this many indices.
const gapMax = 1000

var (
	applyChannel reflect.Value
	// applied has the commands from index 1 on, and everApplied those from before the crashes too. A command is empty
	// if only a snapshot of the student's service has it.
	applied, everApplied []string
	hasAppliedMore       bool
	// appliedPlace has sent the last of them.
	appliedPlace string
	// covered is the index of the last snapshot that the service has loaded, and loaded says how if nothing has followed.
	covered int
	loaded  string
	// Raft may send the indices from skippedFrom up to covered again. It is -1 if it may not.
	skippedFrom = -1
	// isPositionUnknown is set after a snapshot whose index the lab cannot tell.
	isPositionUnknown bool
	// noOps are the indices that were announced without a valid command.
	noOps = map[int]bool{}
)

// hasOwnSnapshots reports whether a snapshot has been saved by a Raft of 2020, which hands it on in its own way.
func hasOwnSnapshots() bool {
	if !hasService || len(stored.Snapshot) == 0 || !applyChannel.IsValid() {
		return false
	}
	return !member(reflect.Zero(applyChannel.Type().Elem()), "snapshotvalid").IsValid()
}

// apply returns whether the command is the next one.
func apply(index int, command, sentAt string) bool {
	place := bracketed(sentAt)
	if index > 0 && (isPositionUnknown || hasOwnSnapshots() && index != len(applied)+1) {
		if index != len(applied)+1 {
			note("Uncertain", "goes on with index %d, which a snapshot may explain", index)
		}
		isPositionUnknown = false
		moveTo(index - 1)
	}
	for len(applied)+1 < index && noOps[len(applied)+1] {
		applied = append(applied, "nil")
	}
	if index == 0 && covered == 0 || skippedFrom >= 0 && index >= skippedFrom && index <= covered {
		return false
	}
	if index != len(applied)+1 {
		narrateApplied()
		note("Misapplies", "applies %s at index %d%s", label(command), index, place)
		property := reportMisplaced(index, place)
		fact("Misplaced").text("check", property).number("index", index).number("next", len(applied)+1).at(sentAt)
		if isChecked(property) || index <= len(applied) || index > len(applied)+gapMax {
			return false
		}
		moveTo(index - 1)
	}
	appliedPlace = sentAt
	fact("Apply").number("index", index).text("command", command).at(sentAt)
	if index <= len(everApplied) && everApplied[index-1] != command && everApplied[index-1] != "" {
		violate("nothing_lost", "applied %s at index %d, where it had applied %s before", command, index, everApplied[index-1])
	} else {
		claim("same_commands", index, command, "applied", "applied "+command+" at index "+strconv.Itoa(index))
	}
	applied, loaded = append(applied, command), ""
	if len(applied) > len(everApplied) {
		everApplied, hasAppliedMore = append(everApplied, applied[len(everApplied):]...), true
	}
	newlyApplied = append(newlyApplied, index)
	return true
}

// reportMisplaced returns the property that it has violated.
func reportMisplaced(index int, place string) string {
	next := len(applied) + 1
	if index < next {
		note("Repeats", "has applied index %d before", index)
	}
	switch {
	case loaded != "":
		violate("snapshots_agree", "applied index %d%s after %s, which ends at index %d", index, place, loaded, covered)
		return "snapshots_agree"
	case index < next:
		violate("applied_in_order", "applied index %d again%s, when index %d was next", index, place, next)
	case next == 1 && len(everApplied) > 0:
		violate("applied_in_order", "applied index %d%s first after a restart, when its service was empty again", index, place)
	default:
		violate("applied_in_order", "applied index %d%s, when index %d was next", index, place, next)
	}
	return "applied_in_order"
}

// moveTo says that the service has the commands up to an index.
func moveTo(index int) {
	narrateApplied()
	applied = append(applied[:min(index, len(applied))], make([]string, max(0, index-len(applied)))...)
}
