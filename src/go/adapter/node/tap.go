//go:build go1.24

package node

// The functions that ../prepare inserts to observe what passes between the student's service and Raft.

import (
	"reflect"
	"slices"
)

var (
	// hasServiceRun is set if the service's fields may have changed since they were last read.
	hasServiceRun bool
	// writtenByHandlers has the names of the fields that a handler has assigned.
	writtenByHandlers []string
	// lastNotice is where a goroutine of the service that is no handler has last sent on a channel or closed one.
	lastNotice string
	// sendsBlocked counts Raft's sends on the apply channel that have not ended, and sendsUnseen those that have ended
	// without a receive that the lab has seen.
	sendsBlocked, sendsUnseen int
	// writePlaces has the last place at which the service has assigned each of the fieldNames.
	writePlaces = make([]string, len(fieldNames))
)

// Making wraps raft.Make.
func Making[F any](_ string, create F) F {
	function := reflect.ValueOf(create)
	if function.Pointer() != reflect.ValueOf(solution.Make).Pointer() {
		return create
	}
	return reflect.MakeFunc(function.Type(), func(args []reflect.Value) []reflect.Value {
		if i := slices.IndexFunc(args, func(arg reflect.Value) bool { return arg.Kind() == reflect.Chan }); i >= 0 {
			applyChannel = args[i]
		}
		if function.Type().IsVariadic() {
			return makeRaft(function.CallSlice, args)
		}
		return makeRaft(function.Call, args)
	}).Interface().(F)
}

// Starting wraps a method named Start.
func Starting[F any](place string, method F) F {
	start, isRafts := any(method).(func(any) (int, int, bool))
	if !isRafts {
		return method
	}
	return any(func(command any) (int, int, bool) {
		// Another goroutine may change a command that is a pointer.
		text := commandText(reflect.ValueOf(command))
		index, term, isLeader := start(command)
		hasServiceRun = true
		if t := ownTask(); t != nil && isLeader && index > 0 {
			// While a fill goes on, the followers may always trail the latest command.
			if !t.isFill && (term > current.AcceptedIn || index > current.Accepted) {
				current.Accepted, current.AcceptedIn = index, term
			}
			t.index, t.command, waiters[index] = index, text, t
			fact("Submit").number("clerk", t.clerk).number("index", index).at(place)
			note("Starts", "gives %s to Raft as %s, for index %d%s", t.what, label(text), index, bracketed(place))
		}
		return index, term, isLeader
	}).(F)
}

// Snapshotting wraps a method named Snapshot.
func Snapshotting[F any](place string, method F) F {
	snapshot, isRafts := any(method).(func(int, []byte))
	if !isRafts {
		return method
	}
	return any(func(index int, data []byte) {
		recordSnapshot(index, data, place)
		snapshot(index, data)
		hasServiceRun = true
	}).(F)
}

// Receive takes the place of <-channel outside a select.
func Receive[T any](place string, channel <-chan T) T {
	value, _ := ReceiveOK(place, channel)
	return value
}

// ReceiveOK is for the form with two results.
func ReceiveOK[T any](place string, channel <-chan T) (T, bool) {
	value, isOpen := <-channel
	Woke(place)
	Received(value, isOpen, func() any { return channel }, place)
	return value, isOpen
}

// Notifying precedes each send and each close.
func Notifying(place string) {
	Stall(place)
	if ownTask() == nil {
		lastNotice = place
	}
}

// Woke follows each receive.
func Woke(place string) {
	hasServiceRun = true
	if t := ownTask(); t != nil {
		t.wake(place)
	}
}

// Returning precedes each return.
func Returning(place string) {
	if t := ownTask(); t != nil {
		t.returnedBefore, t.returned = t.returned, place
	}
}

// Received follows a receive of a value. The channel is evaluated again only if it may be the apply channel.
func Received[T any](value T, isOpen bool, channel func() any, place string) {
	if !isOpen || !applyChannel.IsValid() || reflect.TypeFor[T]() != applyChannel.Type().Elem() || !isApplyChannel(channel()) {
		return
	}
	sendsUnseen--
	if len(unread.open) > 0 {
		unread.end("")
	}
	readAt = place
	message, sentAt := reflect.ValueOf(value), takeSendPlace()
	holdCommand(numberIn(message, "commandindex"))
	observeMessage(message, sentAt)
	noteOvertaking(numberIn(message, "commandindex"))
	Stall(place)
	hasServiceRun = true
}

// ServiceWrote is like Wrote, for the service's code.
func ServiceWrote(name int, place string) {
	hasServiceRun, hasNews = true, true
	if ownTask() != nil && !slices.Contains(writtenByHandlers, fieldNames[name]) {
		writtenByHandlers = append(writtenByHandlers, fieldNames[name])
	}
	if writePlaces[name] = place; storeName == "" || storeName == fieldNames[name] {
		writePlaces[name] = withCallers(place)
	}
}

// checkApplyChannel is called while all goroutines are blocked.
func checkApplyChannel() {
	if !applyChannel.IsValid() {
		return
	}
	if sendsUnseen > applyChannel.Len() {
		refuse("the lab cannot follow how your service reads the apply channel. Receive into a variable, as in case msg := <-kv.applyCh")
	}
	if isOffered := sendsBlocked+applyChannel.Len() > 0; isOffered && len(unread.open) == 0 {
		unread.begin("")
	} else if !isOffered && len(unread.open) > 0 {
		unread.end("")
	}
}

// observeMessage takes in a message of the apply channel. The service has finished with the one before.
func observeMessage(message reflect.Value, place string) {
	narrateStore()
	// After a restart, a service may wait for Raft to send it the snapshot.
	if numberIn(message, "commandvalid") == 1 {
		checkLoadedFields()
	}
	index := numberIn(message, "commandindex", "index")
	switch {
	case numberIn(message, "snapshotvalid") == 1:
		observeSnapshot(message, place)
	case mayBeSnapshot(message):
		isPositionUnknown = true
		note("Uncertain", "applies a message that may be a snapshot%s", bracketed(place))
	case numberIn(message, "commandvalid") != 0:
		apply(index, commandText(member(message, "command")), place)
	default:
		noOps[index] = true
	}
}

// mayBeSnapshot is for the labs of 2020, where each solution has its own kind of message for that.
func mayBeSnapshot(message reflect.Value) bool {
	if ctx.Params.MaxRaftState == 0 || member(message, "snapshotvalid").IsValid() && member(message, "snapshot").IsValid() {
		return false
	}
	for i := range message.NumField() {
		if v := indirect(message.Field(i)); isBytes(v) && v.Len() > 0 {
			return true
		}
	}
	command := operationLabel(member(message, "command"))
	return numberIn(message, "commandvalid") == 0 || command == unknownLabel
}
