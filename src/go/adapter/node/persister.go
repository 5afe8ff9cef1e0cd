//go:build go1.24

package node

// Keeps the student's persister on the lab's disk.

import (
	"bytes"
	"encoding/base64"
	"reflect"
	"slices"
	"strings"
)

// disk has the persister's contents, and what the checks remember of a server across its crashes.
type disk struct {
	State, Snapshot []byte
	Applied, Ballot string
	Indexing        string
	// Origin says for which indices a service has made the snapshot.
	Origin string
}

var (
	persister interface{ ReadRaftState() []byte }
	stored    disk
	hasSaved  bool
	// snapshotIndex is where the saved snapshot ends.
	snapshotIndex int
	// savesInProgress counts the persister's methods that call each other. The outermost may hold its lock.
	savesInProgress int
	isAssigned      bool
	// isSaveUnreported is set from a save until the next facts.
	isSaveUnreported bool
)

// restoredPersister makes a persister with the contents of the disk.
func restoredPersister(t reflect.Type) reflect.Value {
	created := reflect.New(t)
	state, snapshot := slices.Clone(stored.State), slices.Clone(stored.Snapshot)
	switch p := created.Interface().(type) {
	case interface{ Save(_, _ []byte) }:
		p.Save(state, snapshot)
	case interface{ SaveStateAndSnapshot(_, _ []byte) }:
		p.SaveStateAndSnapshot(state, snapshot)
	case interface{ SaveRaftState([]byte) }:
		p.SaveRaftState(state)
	default:
		refuse("the Persister has none of the course's methods to save. Restore the course's persister.go")
	}
	if persister, _ = created.Interface().(interface{ ReadRaftState() []byte }); persister == nil {
		refuse("the Persister has no ReadRaftState() []byte. Restore the course's persister.go")
	}
	return created
}

func savedSnapshot() []byte {
	if p, ok := persister.(interface{ ReadSnapshot() []byte }); ok {
		return p.ReadSnapshot()
	}
	return nil
}

// Saving starts each of the persister's methods that change it.
func Saving() {
	if savesInProgress == 0 {
		Stall(savePlace)
	}
	savesInProgress++
}

// Saved ends such a method.
func Saved() {
	if savesInProgress--; savesInProgress == 0 {
		readPersister()
	}
}

// Assigned follows an assignment to a field of the persister from outside its methods.
func Assigned() {
	isAssigned, hasNews = true, true
	atLastSave, isSaveUnreported = durableNow(), true
}

func readPersister() {
	if persister == nil {
		return
	}
	if state := persister.ReadRaftState(); !bytes.Equal(state, stored.State) {
		stored.State, hasSaved, hasNews = append(stored.State[:0], state...), true, true
	}
	indexBefore := snapshotIndex
	if snapshot := savedSnapshot(); !bytes.Equal(snapshot, stored.Snapshot) {
		checkSavedSnapshot(snapshot)
		stored.Snapshot = slices.Clone(snapshot)
		save("snapshot", base64.StdEncoding.EncodeToString(snapshot))
	}
	// The same bytes may stand for a later index now.
	if hasService && isOriginStale && originOf(stored.Snapshot) != nil {
		snapshotIndex = originOf(stored.Snapshot).last()
	}
	now := durableNow()
	reportDisk(indexBefore, len(now.entries) < len(atLastSave.entries))
	atLastSave, isSaveUnreported = now, true
}

var (
	// newestSnapshot is the highest index of those that Raft has been given, and savedFirst the log's first at the last save.
	newestSnapshot, savedFirst int
	isDiskTorn                 bool
)

func requestSnapshot(index int) {
	requestedIndex, newestSnapshot = index, max(newestSnapshot, index)
}

// reportDisk says when the saved snapshot falls behind the saved log, and when it has caught up again.
func reportDisk(indexBefore int, isLogShorter bool) {
	first := max(cachedLog.first, baseField.number()+1)
	isCut := isLogShorter || first > max(savedFirst, snapshotIndex+1)
	savedFirst, newestSnapshot = first, max(newestSnapshot, indexBefore)
	isTorn := snapshotIndex < newestSnapshot && (isDiskTorn || isCut || snapshotIndex < indexBefore)
	if isTorn && !isDiskTorn {
		fact("Disk").flag("is_torn", true).number("newest", newestSnapshot).at(chain(lines(stack(8<<10, false))))
	} else if !isTorn && snapshotIndex > indexBefore {
		fact("Disk").flag("is_torn", false).number("newest", newestSnapshot).at("")
	}
	isDiskTorn = isTorn
}

func saveDisk() {
	if isAssigned && stalled == 0 {
		isAssigned = false
		readPersister()
	}
	if hasSaved {
		effects = appendItem(effects, `{"save":{"state":"`)
		effects = append(base64.StdEncoding.AppendEncode(effects, stored.State), `"}}`...)
	}
	if hasAppliedMore {
		save("applied", strings.Join(everApplied, "|"))
	}
	if hasService {
		saveOrigin()
	}
	hasSaved, hasAppliedMore = false, false
}
