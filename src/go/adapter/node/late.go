//go:build go1.24

package node

// Makes a command reach the service just when its handler stops waiting for it. Many bugs need that, and a slow commit
// hits those few milliseconds only by chance.

import (
	"strconv"
	"time"
)

const (
	lateMax = 2500 * time.Millisecond
	// The handler stalls for this long, so that the command overtakes it.
	overtakenFor = 2 * time.Millisecond
)

var (
	// waiters are the handlers that have not returned, by the index that Start gave them.
	waiters = map[int]*task{}
	// polls has the places at which a handler has woken and gone on waiting.
	polls = map[string]bool{}
	// waitsForEver is set once a handler has not woken by itself.
	waitsForEver bool
)

// holdCommand is called by the goroutine that has received this index.
func holdCommand(index int) {
	t := waiters[index]
	if t == nil || t.release != nil || waitsForEver || !happens(ctx.Params.LateApplies) {
		return
	}
	release, began := make(chan string, 1), callTime
	t.release, t.skipsPolls = release, happens(50)
	select {
	case place := <-release:
		heldMs := strconv.FormatInt(callTime.Sub(began).Milliseconds(), 10)
		note("Late", "gets index %d late by %s ms, just as the handler of %s wakes%s", index, heldMs, t.what, bracketed(place))
	case <-time.After(lateMax):
		waitsForEver, t.release = true, nil
	}
}

// noteOvertaking says if a command arrives before its handler has begun to wait for it.
func noteOvertaking(index int) {
	if t := waiters[index]; t != nil && t.stalledAt != "" {
		fact("Overtaken").number("index", index).at(t.stalledAt)
		note("Overtakes", "gets index %d while the handler of %s is stalled after its Start (%s)", index, t.what, t.stalledAt)
	}
}

// releaseCommand is called when a handler wakes or returns. It returns whether a command was held for it.
func (t *task) releaseCommand(place string) bool {
	if t.release == nil {
		return false
	}
	t.release <- place
	t.release = nil
	return true
}

func (t *task) wake(place string) {
	if t.woke == place {
		polls[place] = true
	}
	t.woke = place
	if !(t.skipsPolls && polls[place]) && t.releaseCommand(place) {
		stalled++
		time.Sleep(overtakenFor)
		stalled--
	}
}
