//go:build go1.24

package node

// The lab's own service above Raft: it submits commands, reads the apply channel and takes snapshots, as the course's tester does.

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"reflect"
	"strconv"
	"strings"
)

const commandsMax = 100

func submit(request string) {
	from, to, isRange := strings.Cut(strings.TrimPrefix(request, "submit "), "..")
	if !isRange {
		to = from
	}
	first, err := strconv.Atoi(from)
	last, lastErr := strconv.Atoi(to)
	if err != nil || lastErr != nil || first < 1 || last < first || last-first >= commandsMax {
		reply(request, "failed", "expected a positive number, or a range of at most 100")
		return
	}
	spawn(func() {
		for offset := range last - first + 1 {
			result := invoke("Start", first+offset)
			if !result[2].Bool() {
				reply(request, "failed", "not the leader")
				return
			}
			current.Accepted, _ = number(result[0])
			current.AcceptedIn, _ = number(result[1])
		}
		reply(request, "done", fmt.Sprintf("index %d in term %d", current.Accepted, current.AcceptedIn))
	})
}

func recoverService() {
	if solution.SkipsCovered {
		skippedFrom = 0
	}
	if commands, ok := readSnapshot(stored.Snapshot); ok {
		applied, covered, loaded = commands, len(commands), "restarting from its saved snapshot"
		snapshotIndex = covered
	} else if len(stored.Snapshot) > 0 && !solution.SkipsCovered {
		violate("snapshots_agree", "restarted with a saved snapshot that the service has not made")
	}
}

func serve() {
	for {
		message, isOpen := applyChannel.Recv()
		if !isOpen {
			return
		}
		index, place := numberIn(message, "commandindex", "index"), takeSendPlace()
		Stall("the service")
		switch {
		case numberIn(message, "snapshotvalid") == 1:
			install(message, place)
		case numberIn(message, "commandvalid") != 0:
			if apply(index, commandText(member(message, "command")), place) {
				snapshotIfDue(index)
			}
		default:
			noOps[index] = true
		}
	}
}

func snapshotIfDue(index int) {
	if every := ctx.Params.SnapshotEvery; every > 0 && (index+1)%every == 0 && solution.Methods["Snapshot"] != nil {
		hasSnapshotted = index
		requestSnapshot(index)
		invoke("Snapshot", index, writeSnapshot())
	}
}

func install(message reflect.Value, sentAt string) {
	place := bracketed(sentAt)
	index, data := numberIn(message, "snapshotindex"), member(message, "snapshot").Bytes()
	if index <= 0 && len(data) == 0 {
		return
	}
	const condition = "CondInstallSnapshot"
	if solution.Methods[condition] != nil && !invoke(condition, numberIn(message, "snapshotterm"), index, data)[0].Bool() {
		return
	}
	commands, ok := readSnapshot(data)
	reportInstall(index, ok && len(commands) == index, sentAt)
	switch {
	case !ok:
		violate("snapshots_agree", "applied a snapshot for index %d%s whose %d bytes no service has made", index, place, len(data))
	case len(commands) != index:
		violate("snapshots_agree", "applied a snapshot for index %d%s whose data ends at index %d", index, place, len(commands))
	default:
		narrateApplied()
		if index < len(applied) {
			hint("service_rewound", "takes its service back from index %d to a snapshot of index %d%s", len(applied), index, place)
		}
		note("Installs", "applies a snapshot up to index %d%s", index, place)
		applied, covered, loaded = commands, index, "a snapshot"
	}
}

// reportInstall precedes the move to a snapshot. fits says whether its data is that of the index.
func reportInstall(index int, fits bool, sentAt string) {
	fact("Install").number("index", index).number("applied", len(applied)).flag("fits", fits).at(sentAt)
}

// snapshots spares decoding those that this server has seen.
var snapshots = map[string][]string{}

// writeSnapshot has the format of the course's tester since 2022, because some solutions look into it.
func writeSnapshot() []byte {
	commands := []any{nil}
	for _, command := range applied {
		if n, err := strconv.Atoi(command); err == nil {
			commands = append(commands, n)
		} else {
			commands = append(commands, command)
		}
	}
	var data bytes.Buffer
	encoder := gob.NewEncoder(&data)
	encoder.Encode(len(applied))
	encoder.Encode(commands)
	if len(snapshots) > 8 {
		clear(snapshots)
	}
	snapshots[data.String()] = applied
	return data.Bytes()
}

func readSnapshot(data []byte) (commands []string, ok bool) {
	if commands, ok = snapshots[string(data)]; ok || len(data) == 0 {
		return commands[:len(commands):len(commands)], ok
	}
	var index int
	var values []any
	decoder := gob.NewDecoder(bytes.NewReader(data))
	if decoder.Decode(&index) != nil || decoder.Decode(&values) != nil || index < 0 || len(values) != index+1 {
		return nil, false
	}
	for _, value := range values[1:] {
		commands = append(commands, text(reflect.ValueOf(value)))
	}
	snapshots[string(data)] = commands
	return commands[:index:index], true
}
