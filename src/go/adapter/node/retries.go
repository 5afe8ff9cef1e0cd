//go:build go1.24

package node

// Slows down a loop that repeats a call without waiting and without getting anywhere. On a network of 1 ms it would
// fill the time until the deadline with tens of thousands of equal steps.

import (
	"bytes"
	"time"
)

const (
	// A loop is busy after this many equal calls, each made within retryGap of the last reply.
	busyRetries = 20
	retryGap    = 2 * time.Millisecond
	// retryPause is shorter than the course's heartbeat interval, so it causes no election.
	retryPause = 80 * time.Millisecond
)

// retries follows the calls to one server.
type retries struct {
	request, reply []byte
	count          int
	repliedAt      time.Time
}

var retriesByPeer []retries

// add takes in a call that has its reply, and returns whether it is one of a busy loop.
func (r *retries) add(request, reply []byte, sentAt, now time.Time) bool {
	switch gap := sentAt.Sub(r.repliedAt); {
	case !bytes.Equal(request, r.request) || !bytes.Equal(reply, r.reply):
		r.request, r.reply, r.count = append(r.request[:0], request...), append(r.reply[:0], reply...), 0
	case r.count >= busyRetries:
	case gap < 0:
		// It was under way beside the last one.
		return false
	case gap <= retryGap:
		r.count++
	default:
		r.count = 0
	}
	r.repliedAt = now
	return r.count >= busyRetries
}

func pauseIfBusy(kind string, peer int, request, reply []byte, sentAt time.Time) {
	if retriesByPeer == nil {
		retriesByPeer = make([]retries, len(servers))
	}
	if retriesByPeer[peer].add(request, reply, sentAt, callTime) {
		warn("a loop repeats the same " + kind + " without waiting, and gets the same reply. The lab slows it down")
		time.Sleep(retryPause)
	}
}
