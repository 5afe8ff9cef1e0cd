//go:build go1.24

package node

// Finds the fields of the student's server, and recognises those of the paper by their names. No verdict rests on them.

import (
	"reflect"
	"slices"
	"strings"
)

const nestingMax = 3

type field struct {
	// path is the name with those of the structs around it.
	name, path string
	index      []int
	typ        reflect.Type
	// root is the variable that has the server.
	root *reflect.Value
	// shown is its text in the last frame, if it has a plain column, and memory what that was made from.
	shown, memory []byte
	// direct is the value, once it is known to have a fixed address.
	direct reflect.Value
	// places are those of the assignments since the last complete update, and last is the number that they left.
	places []string
	last   int
	// drop is the first assignment since then that has lowered the number.
	drop change
	// latest is the last of those places.
	latest string
	// cursor is the result of cursorOf, and peers has the last numbers of such a list.
	cursor string
	peers  []int
	// movedIn has the term in which each of those has last changed.
	movedIn []int
}

type change struct {
	from, to int
	place    string
}

// meaning is one of the paper's variables, with the normalised names that students give it.
type meaning struct {
	paper, names string
	field        **field
	fits         func(reflect.Type) bool
}

var (
	fields, recognised []*field
	fieldError         string
	// fieldsByName has those that an assignment to each of the fieldNames may change.
	fieldsByName = make([][]*field, len(fieldNames))
	// endField may say where the log ends, if it reuses its slots.
	endField *field

	termField, voteField, roleField, logField, commitField, baseField, matchField *field

	meanings = []meaning{
		{"currentTerm", "currentterm curterm currterm term", &termField, isNumber},
		{"votedFor", "votedfor votefor votedto voteto vote", &voteField, isNumber},
		{"role", "role state status raftstate serverstate currentstate currentrole identity nodestate", &roleField, isWord},
		{"log", "log logs entries logentries logentry entrys", &logField, isList},
		{"commitIndex", "commitindex committedindex commitedindex committed commit lastcommitted", &commitField, isNumber},
		{"lastIncludedIndex", "lastincludedindex lastincludeindex snapshotindex lastsnapshotindex snapshotlastindex " +
			"snaplastindex baseindex logoffset index0", &baseField, isNumber},
		{"matchIndex", "matchindex matchindexes matchedindex", &matchField, isListOrMap},
	}
)

func isNumber(t reflect.Type) bool {
	_, ok := number(reflect.Zero(pointee(t)))
	return ok && t.Kind() != reflect.Bool
}

func isWord(t reflect.Type) bool {
	return isNumber(t) || t.Kind() == reflect.String
}

func isList(t reflect.Type) bool {
	return pointee(t).Kind() == reflect.Slice
}

func isListOrMap(t reflect.Type) bool {
	return isList(t) || t.Kind() == reflect.Map && isNumber(t.Key())
}

// isData is false for locks, channels, timers and the course's own objects.
func isData(t reflect.Type) bool {
	for range shownDepthMax {
		switch t.Kind() {
		case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
			t = t.Elem()
		case reflect.Struct:
			return t.PkgPath() == "sync/atomic" || isOwn(t) && t.Name() != "ClientEnd" && t.Name() != "Persister"
		default:
			return t.Kind() != reflect.Chan && t.Kind() != reflect.Func && t.NumMethod() == 0 || isWord(t)
		}
	}
	return false
}

// fieldsOf lists the data of a server, given a nil pointer of its type and the variable that will have it.
func fieldsOf(typed any, root *reflect.Value) (all []*field) {
	var collect func(outer []reflect.Type, prefix string, index []int)
	collect = func(outer []reflect.Type, prefix string, index []int) {
		for i, f := range shapeOf(outer[len(outer)-1]).fields {
			t, index := pointee(f.Type), append(slices.Clone(index), i)
			switch {
			case !isData(t) || slices.Contains(outer, t) || t == reflect.TypeOf(solution.Server).Elem():
			case f.Name == "me" || f.Name == "dead" || f.Name == "_":
			case t.Kind() == reflect.Struct && isOwn(t) && len(outer) <= nestingMax:
				collect(append(outer, t), prefix+f.Name+".", index)
			default:
				all = append(all, &field{name: f.Name, path: prefix + f.Name, index: index, typ: f.Type, root: root})
			}
		}
	}
	collect([]reflect.Type{reflect.TypeOf(typed).Elem()}, "", nil)
	slices.SortStableFunc(all, func(a, b *field) int { return len(a.index) - len(b.index) })
	return all
}

func findFields() {
	fields = fieldsOf(solution.Server, &server)
	for _, m := range meanings {
		if *m.field = m.find(); *m.field != nil {
			recognised = append(recognised, *m.field)
		}
	}
	endNames := []string{"nextindex", "lastlogindex", "lastindex", "loglen", "loglength", "logsize", "logcount"}
	for _, f := range fields {
		f.cursor = cursorOf(f)
		if endField == nil && len(f.index) == 1 && isNumber(f.typ) && slices.Contains(endNames, normalised(f.name)) {
			endField = f
		}
		if i := slices.Index(fieldNames, f.name); i >= 0 && (f == roleField || !isNoise(f)) {
			fieldsByName[i] = append(fieldsByName[i], f)
		}
	}
	// The first name stands for an assignment through a pointer, as in a method of the log's own type.
	if logField != nil && logField.typ.Name() != "" {
		fieldsByName[0] = []*field{logField}
	}
}

func (m meaning) find() (best *field) {
	given, isGiven := solution.Fields[m.paper]
	names, bestRank := strings.Fields(m.names), 0
	var fitting []string
	for _, f := range fields {
		if !m.fits(f.typ) || slices.Contains(recognised, f) {
			continue
		}
		if fitting = append(fitting, f.path); f.path == given || f.name == given {
			return f
		}
		rank := slices.Index(names, normalised(f.name))
		if rank < 0 && m.field == &logField && layoutOf(pointee(f.typ).Elem()).isEntry() {
			rank = 3 * len(names)
		}
		// A nested field may be a copy in a stored message.
		if rank >= 0 && (best == nil || rank+len(names)*len(f.index) < bestRank) {
			best, bestRank = f, rank+len(names)*len(f.index)
		}
	}
	if isGiven {
		fieldError = "--field " + m.paper + "=" + given + " names no field of a fitting type. These have one: " +
			strings.Join(fitting, ", ")
	}
	return best
}

// value is invalid for a field that was not found, or that is behind a nil pointer.
func (f *field) value() reflect.Value {
	if f == nil || !f.root.IsValid() {
		return reflect.Value{}
	}
	if f.direct.IsValid() {
		return f.direct
	}
	v, isFixed := f.root.Elem(), true
	for _, i := range f.index {
		isFixed = isFixed && v.Kind() == reflect.Struct
		if v = indirect(v); !v.IsValid() {
			return v
		}
		v = v.Field(i)
	}
	if isFixed {
		f.direct = v
	}
	return v
}

func (f *field) number() int {
	n, _ := number(f.value())
	return n
}

func (f *field) wrote(place string) {
	n, isNumber := number(f.value())
	// A vote for the same server in a later term is a new one.
	if f == voteField && n == f.last && n >= 0 && len(f.places) == 0 && termField.number() != reported.term {
		f.places, f.latest = append(f.places, place), place
	}
	if isNumber && n == f.last || !server.IsValid() {
		return
	}
	// Finding the callers is slow, and most assignments to a list such as nextIndex change nothing.
	if isNumber || f == logField || f == roleField || f == voteField {
		place = withCallers(place)
	}
	f.latest = place
	if f.cursor != "" && isNumber {
		f.reportMove(me, f.last, n, place)
	} else if f.cursor != "" {
		f.reportPeers(place)
	}
	if f == voteField {
		addVoteWrite(n, place)
	}
	if f == logField {
		recentWrites.add(place, entriesNow())
	}
	if isNumber && n < f.last && f.drop.place == "" {
		f.drop = change{f.last, n, place}
	}
	if f.last = n; isNumber {
		f.places = f.places[:0]
	}
	if len(f.places) < framesMax && !slices.Contains(f.places, place) {
		f.places = append(f.places, place)
	}
	if f == roleField {
		hasKeptRole = false
	}
	if f == commitField {
		isCommitFromLeader = len(running) > 0
	}
	if f != matchField && slices.Contains(recognised, f) {
		hasNews = hasNews || isNumber || f == logField || roleNow() != seen.role
	}
}

// at says where the field was assigned, for the end of a sentence.
func (f *field) at() string {
	if f == nil {
		return ""
	}
	return bracketed(strings.Join(f.places, "; "))
}

// lastPlace is empty unless the field has been assigned since the last complete update.
func (f *field) lastPlace() string {
	if f == nil || len(f.places) == 0 {
		return ""
	}
	return f.latest
}

func bracketed(place string) string {
	if place == "" {
		return ""
	}
	return " (" + place + ")"
}
