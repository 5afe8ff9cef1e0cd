//go:build go1.24

package node

// Follows the snapshots of the student's service, whose format the lab does not know. A snapshot is recognised by its
// bytes, and the indices for which it was made travel with it: to the disk, and beside the calls that carry it.

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"reflect"
	"slices"
)

// originSeparator follows the body of a message that has an origin. Base64 lacks it.
const originSeparator = "."

type origin struct {
	Checksum uint32
	// Indices has several if the commands between them have changed nothing.
	Indices []int
	// Place is where the one for the last index was made, and Maps has the service's maps as they were then.
	Place string
	Maps  map[string]string
	// Local are those of the maps that handlers write. They are about one server's waiting requests.
	Local []string
}

var (
	origins = map[uint32]*origin{}
	// hasArrived has the snapshots whose origin has come from the disk or a leader. Of others, this node may have made the
	// same bytes for another index.
	hasArrived = map[uint32]bool{}
	// lastMade describes the last call of Snapshot.
	lastMade string
	// isOriginStale is set if the disk may lack something of the saved snapshot's origin.
	isOriginStale bool
	// loading is the snapshot that the service should have loaded, and mapsBefore are its maps before that.
	loading    *origin
	mapsBefore map[string]string
)

// originOf is nil for unknown bytes.
func originOf(data []byte) *origin {
	if len(data) == 0 {
		return nil
	}
	return origins[crc32.ChecksumIEEE(data)]
}

func (o *origin) last() int {
	return o.Indices[len(o.Indices)-1]
}

func addOrigin(added *origin) {
	if known := origins[added.Checksum]; known != nil {
		all := slices.Concat(known.Indices, added.Indices)
		if known.last() > added.last() {
			added = known
		}
		slices.Sort(all)
		added.Indices = slices.Compact(all)
	}
	origins[added.Checksum], isOriginStale = added, true
}

func recordSnapshot(index int, data []byte, place string) {
	narrateApplied()
	narrateStore()
	place = withCallers(place)
	requestSnapshot(index)
	addOrigin(&origin{crc32.ChecksumIEEE(data), []int{index}, place, serviceMaps(), writtenByHandlers})
	made := fmt.Sprintf("its service last called Snapshot for index %d (%s)", index, place)
	if made == lastMade {
		return
	}
	lastMade = made
	fact("Snapshot").number("index", index).number("applied", len(applied)).at(place)
	if len(data) == 0 || index > len(applied) && !isPositionUnknown {
		note("Misuses", "gives Raft a snapshot that its service cannot have")
	}
	if len(data) == 0 {
		suspect("snapshot_empty", "calls Snapshot without any data (%s)", place)
	} else if index > len(applied) && !isPositionUnknown {
		suspect("snapshot_ahead", "calls Snapshot for index %d when its service has received up to index %d (%s)", index, len(applied), place)
	}
	note("Snapshots", "gets a snapshot up to index %d from the service (%s)", index, place)
}

func describeLastSnapshot() string {
	switch {
	case lastMade != "":
		return lastMade
	case service.SnapshotCall != "":
		return "its service has not come to the call of Snapshot (" + service.SnapshotCall + ")"
	}
	return "the lab has seen no call of Snapshot"
}

func (o *origin) text() string {
	text, _ := json.Marshal(o)
	return base64.RawStdEncoding.EncodeToString(text)
}

func learnOrigin(text string) {
	if text == "" {
		return
	}
	o := new(origin)
	if data, _ := base64.RawStdEncoding.DecodeString(text); json.Unmarshal(data, o) == nil && len(o.Indices) > 0 {
		addOrigin(o)
		hasArrived[o.Checksum] = true
	}
}

// appendOrigin adds that of a snapshot in the arguments of a call.
func appendOrigin(out []byte, args reflect.Value) []byte {
	if o := findOrigin(args, 0); o != nil {
		return append(append(out, originSeparator...), o.text()...)
	}
	return out
}

func findOrigin(v reflect.Value, depth int) *origin {
	if v = indirect(v); isBytes(v) {
		return originOf(v.Bytes())
	}
	if v.Kind() != reflect.Struct || len(origins) == 0 || depth == nestingMax {
		return nil
	}
	for i := range v.NumField() {
		if o := findOrigin(v.Field(i), depth+1); o != nil {
			return o
		}
	}
	return nil
}

func saveOrigin() {
	if !isOriginStale {
		return
	}
	isOriginStale = false
	if o := originOf(stored.Snapshot); o != nil && o.text() != stored.Origin {
		stored.Origin = o.text()
		save("origin", stored.Origin)
	}
}

// recoverPosition says where the service goes on after a restart.
func recoverPosition() {
	if solution.SkipsCovered {
		skippedFrom = 0
	}
	learnOrigin(stored.Origin)
	if len(stored.Snapshot) == 0 {
		return
	}
	o := originOf(stored.Snapshot)
	if o == nil {
		isPositionUnknown = true
		note("Uncertain", "restarts with a snapshot whose index the lab cannot tell")
		return
	}
	moveTo(o.last())
	covered, snapshotIndex, loaded, loading = o.last(), o.last(), "restarting from its saved snapshot", o
	if len(o.Indices) > 1 && skippedFrom < 0 {
		skippedFrom = o.Indices[0] + 1
	}
}

func observeSnapshot(message reflect.Value, sentAt string) {
	place := bracketed(sentAt)
	index, data := numberIn(message, "snapshotindex"), member(message, "snapshot")
	if !isBytes(data) || index < 0 {
		isPositionUnknown = true
		note("Uncertain", "applies a snapshot whose index the lab cannot tell%s", place)
		return
	}
	if index == 0 && data.Len() == 0 {
		return
	}
	o := originOf(data.Bytes())
	reportInstall(index, data.Len() > 0 && (o == nil || !hasArrived[o.Checksum] || slices.Contains(o.Indices, index)), sentAt)
	switch {
	case data.Len() == 0:
		violate("snapshots_agree", "applied an empty snapshot for index %d%s", index, place)
	case o == nil || !hasArrived[o.Checksum] && !slices.Contains(o.Indices, index):
		note("Uncertain", "applies a snapshot for index %d whose bytes the lab cannot trace%s", index, place)
	case !slices.Contains(o.Indices, index):
		violate("snapshots_agree", "applied a snapshot for index %d%s that a service has made for index %d", index, place, o.last())
	}
	narrateApplied()
	// The service may refuse a snapshot, or ask CondInstallSnapshot, and Raft may then go on where it was.
	mayRefuse := index < len(applied) || solution.Methods["CondInstallSnapshot"] != nil
	if index < len(applied) && solution.Methods["CondInstallSnapshot"] == nil {
		note("Uncertain", "leaves it to its service to ignore an old snapshot")
		note("Installs", "applies a snapshot of index %d after index %d%s", index, len(applied), place)
	} else {
		note("Installs", "applies a snapshot up to index %d%s", index, place)
	}
	if loading = nil; mayRefuse {
		skippedFrom = 0
	} else if o != nil && o.last() == index {
		loading, mapsBefore = o, serviceMaps()
	}
	isPositionUnknown = false
	moveTo(max(index, len(applied)))
	covered, loaded = len(applied), "a snapshot"
}

// checkLoadedFields looks for a map that the snapshot lacks, such as the table of duplicates.
func checkLoadedFields() {
	if loading == nil || !kvServer.IsValid() {
		return
	}
	now := serviceMaps()
	for _, f := range unrestored(serviceFields, loading, mapsBefore, now) {
		fact("Unrestored").text("name", f.name).at(loading.Place)
		suspect("map_unrestored", "has %s = %s after a snapshot that was made when it was %s (%s)",
			f.name, text(f.value()), loading.Maps[f.path], loading.Place)
	}
	loading, mapsBefore = nil, nil
}

// unrestored is empty if both the store and a table of duplicates may have come back. Any further map is then a cache.
func unrestored(all []*field, snapshot *origin, before, now map[string]string) (lost []*field) {
	restored := 0
	for _, f := range all {
		switch then := snapshot.Maps[f.path]; {
		case then == "":
		case now[f.path] == then:
			restored++
		case now[f.path] == before[f.path] && !slices.Contains(snapshot.Local, f.name):
			lost = append(lost, f)
		}
	}
	// With versions, the store alone detects duplicates.
	if restored > 1 || restored == 1 && service.HasVersions {
		return nil
	}
	return lost
}

func hasChannel(t reflect.Type) bool {
	isChannel := func(f reflect.StructField) bool { return f.Type.Kind() == reflect.Chan }
	return pointee(t).Kind() == reflect.Struct && slices.ContainsFunc(shapeOf(pointee(t)).fields, isChannel)
}

// serviceMaps has the text of each map that is not empty, except those of waiting handlers.
func serviceMaps() map[string]string {
	all := map[string]string{}
	for _, f := range serviceFields {
		if v := indirect(f.value()); v.Kind() == reflect.Map && v.Len() > 0 && !hasChannel(v.Type().Elem()) {
			all[f.path] = text(v)
		}
	}
	return all
}
