package node

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

func expect(t *testing.T, got, want any) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %#v, want %#v", got, want)
	}
}

func TestAFactIsJSONWithinJSON(t *testing.T) {
	facts = facts[:0]
	fact("Store").text("item", "\"é\\\n").text("key", strings.Repeat("k", 999)).number("index", -1).at("a.go:1" + calledFrom + "b.go:2")
	var effect struct{ Note struct{ Text string } }
	var got object
	expect(t, json.Unmarshal(facts[1:], &effect), nil)
	expect(t, json.Unmarshal([]byte(effect.Note.Text), &got), nil)
	key := strings.Repeat("k", factTextBytesMax) + "…"
	expect(t, got, object{"is": "Store", "item": "\"é\\ ", "key": key, "index": -1.0, "at": []any{"a.go:1", "b.go:2"}})
}

func TestThePlainFormatDeliversWhatGobDoes(t *testing.T) {
	type item struct{ Command any }
	type message struct {
		Term, Zero, hidden int
		Items              []item
		Data               []byte
	}
	sent := message{Term: -3, hidden: 1, Items: []item{{7}, {"x"}, {nil}}, Data: []byte{1}}
	for format, fits := range map[byte]bool{plainFormat: true, gobFormat: false} {
		data, err := encode(1, reflect.ValueOf(&sent), fits)
		expect(t, err, nil)
		expect(t, data[1], format)
		got := message{Zero: 9}
		expect(t, decode(data[1:], reflect.ValueOf(&got)), nil)
		expect(t, got, message{Term: -3, Zero: 9, Items: sent.Items, Data: sent.Data})
	}
}

func TestEachEntryHasTheLineThatHasLastAddedOrRemovedIt(t *testing.T) {
	a, b, c := entry{1, "a"}, entry{1, "b"}, entry{2, "c"}
	writes := logWrites{{"", []entry{a, b}}, {"cut", []entry{a}}, {"append", []entry{a, c}}, {"compact", []entry{c}}}
	got := []string{writes.placeOf(b, removes), writes.placeOf(c, adds), writes.placeOf(a, removes), writes.placeOf(a, adds)}
	expect(t, got, []string{"cut", "append", "compact", ""})
}

func TestOnlyALoopThatNeitherWaitsNorAdvancesIsBusy(t *testing.T) {
	isBusy := func(gap time.Duration, advance byte) (last bool) {
		var r retries
		now := time.Unix(1, 0)
		for i := range byte(2 * busyRetries) {
			sentAt := now.Add(gap)
			now = sentAt.Add(2 * time.Millisecond)
			last = r.add([]byte{i * advance}, []byte{1}, sentAt, now)
		}
		return last
	}
	got := []bool{isBusy(0, 0), isBusy(0, 1), isBusy(10*time.Millisecond, 0), isBusy(-2*time.Millisecond, 0)}
	expect(t, got, []bool{true, false, false, false})
}

func TestEachMessageKeepsThePlaceOfItsOwnSend(t *testing.T) {
	channel := make(chan int)
	applyChannel = reflect.ValueOf(channel)
	Sending(channel, "a.go:1")
	Sent(Sending(channel, "a.go:2"), false)
	Sending(make(chan int), "a.go:3")
	Sending(channel, "a.go:4")
	expect(t, []string{takeSendPlace(), takeSendPlace(), takeSendPlace()}, []string{"a.go:1", "a.go:4", ""})
}

func TestTheModelChecksVersions(t *testing.T) {
	service.HasVersions = true
	defer func() { service.HasVersions = false }()
	for request, want := range map[string]string{
		"get x": "a version 2", "get y": "nothing", "put x=b version 2": "OK", "put x=b version 1": "ErrVersion", "put y=b version 1": "ErrNoKey",
	} {
		expect(t, applyToModel([]byte(`{"x":{"Value":"a","Version":2}}`), request)["answer"], want)
	}
}

func TestProgressOwesOnlyTheCommandsOfTheCurrentTerm(t *testing.T) {
	holds := func(acceptedIn int) bool {
		leader := status{Term: 2, Leads: true, Applied: 1, Accepted: 1, AcceptedIn: acceptedIn}
		return judgeProgress(&request{Running: []string{"s0", "s1"}, States: []status{leader, {Term: 2}}}).Holds
	}
	expect(t, []bool{holds(1), holds(2)}, []bool{true, false})
}

func TestASoundAnswerGetsNoHint(t *testing.T) {
	applied = []string{"a1"}
	hints := func(answered task) bool {
		effects, lastHint = nil, ""
		narrateAnswer(&answered, reflect.ValueOf(struct{ Err string }{"OK"}))
		return slices.Contains(strings.Split(string(effects), `"`), "Hint")
	}
	cachedRead, repeat, early := task{label: readLabel}, task{label: "a1", index: 2}, task{label: "a2", command: "a2", index: 2}
	expect(t, []bool{hints(cachedRead), hints(repeat), hints(early)}, []bool{false, false, true})
	applied = []string{""}
	expect(t, hints(early), false)
}

func TestOnlyATableOfDuplicatesIsMissedInASnapshot(t *testing.T) {
	all := []*field{{name: "store", path: "store"}, {name: "seen", path: "seen"}, {name: "cache", path: "cache"}}
	snapshot := &origin{Maps: map[string]string{"store": "a", "seen": "b", "cache": "c"}}
	expect(t, len(unrestored(all, snapshot, nil, map[string]string{"store": "a", "seen": "b"})), 0)
	snapshot.Local = []string{"cache"}
	expect(t, unrestored(all, snapshot, nil, map[string]string{"store": "a"}), all[1:2])
	service.HasVersions = true
	defer func() { service.HasVersions = false }()
	expect(t, len(unrestored(all, snapshot, nil, map[string]string{"store": "a"})), 0)
}

func TestAnEnumerationIsNeitherConsentNorRefusal(t *testing.T) {
	consent := func(reply any) int { return (&exchange{reply: reflect.ValueOf(reply)}).consent() }
	expect(t, []int{consent(struct{ VoteGranted bool }{true}), consent(struct{ VoteGranted int }{1})}, []int{1, -1})
}

func TestAVoteThatIsLeftOverIsNotToldAgain(t *testing.T) {
	servers, me, voteField, effects = []string{"s0", "s1"}, 0, &field{name: "votedFor"}, nil
	defer func() { voteField = nil }()
	narrateElection(variables{term: 0, vote: -1}, variables{term: 1, vote: 1})
	narrateElection(variables{term: 1, vote: 1}, variables{term: 2, vote: 1})
	expect(t, strings.Count(string(effects), "votes for s1"), 1)
}

func TestATermIsFoundInAnEmbeddedStruct(t *testing.T) {
	type Base struct{ Term int }
	expect(t, numberIn(reflect.ValueOf(struct{ Base }{Base{3}}), "term"), 3)
	expect(t, numberIn(reflect.ValueOf(struct{ Last Base }{Base{3}}), "term"), -1)
}

func TestAWaitTakesOnlyTheLockOfItsOwnCond(t *testing.T) {
	var plain sync.Mutex
	server := &struct {
		term int
		sync.RWMutex
	}{}
	cond := sync.NewCond(server)
	locks = make([]lockState, 3)
	places := func() []string { return []string{locks[0].takenAt, locks[1].takenAt, locks[2].takenAt} }
	Locked(0, &plain, "plain")
	Locked(1, &server, "embedded")
	Locked(2, &cond.L, "alias")
	Relocked(&sync.WaitGroup{}, "group")
	expect(t, places(), []string{"plain", "alias", "alias"})
	Relocked(&cond, "wait")
	expect(t, places(), []string{"plain", "wait", "wait"})
	Relocked(nil, "unknown")
	expect(t, places(), []string{"", "", ""})
	Locked(0, &sync.Mutex{}, "another")
	expect(t, locks[0].holder(), "")
}

func TestAnEntryThatStaysIsNotRemoved(t *testing.T) {
	a, b, c, x := entry{1, "a"}, entry{1, "b"}, entry{1, "c"}, entry{2, "x"}
	removed := func(now ...entry) string {
		return changedSpans(raftLog{1, []entry{a, b, c}}, raftLog{1, now}, 1, removes)
	}
	expect(t, removed(x, b, c), "a at index 1")
	expect(t, removed(x, b), "a at index 1, and c at index 3")
	expect(t, removed(b, c), "a at index 1")
	expect(t, removed(), "a, b, c at index 1 to 3")
}

func TestACommitIndexMayCountFromTheSnapshot(t *testing.T) {
	defer func() { isCommitRelative, commitBase, newestSnapshot, requestedIndex = false, 0, 0, 0 }()
	fits := func(requested, from, to int) bool {
		isCommitRelative, commitBase, newestSnapshot, requestedIndex = false, 0, 3, requested
		return mayBeRelative(change{from, to, "a.go:1"})
	}
	expect(t, []bool{fits(3, 5, 2), fits(3, 6, 3), fits(0, 5, 2), fits(0, 2, 0)}, []bool{true, true, true, true})
	expect(t, []bool{fits(3, 5, 3), fits(0, 5, 4)}, []bool{false, false})
}
