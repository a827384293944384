package store

import (
	"slices"
	"testing"

	bolt "go.etcd.io/bbolt"
)

// dedupedPart returns a part of a text with two parts, for an account with a dedupe window of a day.
func dedupedPart(ref uint16, seq uint8, text string) Message {
	m := timedPart(ref, 2, seq, text)
	m.Digest, m.DedupeFor, m.Wants = digest{byte(ref), seq, text[0]}, 86_400_000, WantsSuccess|WantsFailure
	return m
}

// textOf submits a text whose two parts have one character each, and returns their numbers.
func (h *harness) textOf(ref uint16, text string) []Number {
	return h.accept(dedupedPart(ref, 1, text[:1]), dedupedPart(ref, 2, text[1:]))
}

func (h *harness) endWhole(part Number, e Ending) {
	whole := h.status(part).Whole
	h.apply(&Close{Items: []CloseItem{{Number: whole, Revision: h.status(whole).Revision, Ending: e}}})
}

func TestRepeatsLeaveNoRecords(t *testing.T) {
	h := newest(t)
	original := h.textOf(1, "ab")
	h.textOf(1, "ab")
	h.textOf(2, "ab")
	h.accept(dedupedPart(1, 1, "a"))
	h.restart()
	h.textOf(1, "ac")
	if got := h.endJoined(); len(got) != 2 || h.status(original[0]).State != StateFinal {
		t.Errorf("joined texts = %q, want two", got)
	}
	h.wantNoPartsAfter(300_000)
}

func TestRepeatOfAPurgedTextIsUnknown(t *testing.T) {
	h := newest(t)
	parts := []Message{dedupedPart(1, 1, "a"), dedupedPart(1, 2, "b")}
	parts[0].Wants, parts[1].Wants = 0, 0
	h.endWhole(h.accept(parts...)[0], EndDelivered)
	h.now += 3_600_000
	if got := h.apply(&Purge{Before: h.now}).(*PurgeResult).Messages; got != 3 {
		t.Fatalf("%d messages purged, want 3", got)
	}
	for _, n := range h.textOf(1, "ab") {
		if s := h.status(n); s.Ending != EndUnknown || s.Receipt == 0 {
			t.Errorf("status of a repeated part = %+v, want a receipt with EndUnknown", s)
		}
	}
}

// Two texts share a part, and the newer one fails.
func TestSharedPartIsForgottenOnAllNodes(t *testing.T) {
	repeat := func(restart bool) AcceptItem {
		h := newest(t)
		h.textOf(1, "ax")
		h.now++
		h.endWhole(h.textOf(1, "bx")[0], EndDeleted)
		if restart {
			h.restart()
		}
		h.now += 300_000
		return h.item(dedupedPart(1, 2, "x"))
	}
	if a, b := repeat(false), repeat(true); a != b {
		t.Errorf("result without a restart = %+v, with a restart = %+v; want them equal", a, b)
	}
}

func TestRefusedGroupStoresNoRepeat(t *testing.T) {
	h := newest(t)
	h.textOf(1, "ab")
	other := dedupedPart(1, 1, "z")
	other.Dest.Addr, other.Grouped = "13900000000", true
	full := Charge{Key: "quota", Amount: 1, Rules: []Rule{{Kind: RuleWindow, Period: 1000}}}
	if got := h.offerWhole(full, []Message{dedupedPart(1, 1, "a"), other}); got[0] != AcceptWholeOverLimit {
		t.Errorf("a repeat in a refused group has the result %v, want it refused", got[0])
	}
	if got := h.offerWhole(full, []Message{dedupedPart(1, 1, "a")}); got[0] != AcceptOK {
		t.Errorf("a repeat by itself has the result %v, want it accepted", got[0])
	}
}

func TestFreeRepeatsAreBounded(t *testing.T) {
	h := newest(t)
	h.textOf(1, "ab")
	spent := Charge{Key: "refused-parts/shop", Amount: refusalsBurst - 1, Rules: []Rule{{Kind: RuleBucket, Limit: refusalsPerSecond, Period: 1000, Burst: refusalsBurst}}}
	h.offerEach([]Charge{spent}, multi("1"))
	full := Charge{Key: "quota", Amount: 1, Rules: []Rule{{Kind: RuleWindow, Period: 1000}}}
	first := dedupedPart(1, 1, "a")
	if got := h.offerEach([]Charge{full}, []Message{first, first}); got != "+-" {
		t.Errorf("accepted repeats = %s, want +-", got)
	}
}

func TestCodingsOfPartsAreKeptFromTheUpgrade(t *testing.T) {
	for version, want := range map[uint64]int{WholeTextVersion - 1: 1, WholeTextVersion: 2} {
		h := newHarness(t)
		h.apply(&Raise{Version: version})
		parts := []Message{timedPart(1, 3, 1, "a"), timedPart(1, 3, 2, "b"), timedPart(1, 3, 3, "c")}
		parts[0].DataCoding, parts[1].DataCoding, parts[2].DataCoding = 8, 8, 1
		m, _, err := h.Lookup(h.status(h.accept(parts...)[0]).Whole)
		if got := CodedTexts(m.DataCoding, m.Text); err != nil || len(got) != want || got[0].DataCoding != 8 {
			t.Errorf("version %d: runs = %v, %v; want %d", version, got, err, want)
		}
	}
}

func TestEqualOctetsAreNoRepeatIfAFieldDiffers(t *testing.T) {
	for name, change := range map[string]func(*Message){
		"data_coding": func(m *Message) { m.DataCoding++ },
		"signature":   func(m *Message) { m.SignName += "2" },
		"template":    func(m *Message) { m.TemplateCode += "2" },
		"TON":         func(m *Message) { m.Source.TON++ },
		"send time":   func(m *Message) { m.SendAt = t0 + 1000 },
	} {
		h := newest(t)
		h.textOf(1, "ab")
		parts := []Message{dedupedPart(2, 1, "a"), dedupedPart(2, 2, "b")}
		change(&parts[0])
		change(&parts[1])
		h.accept(parts...)
		if got := h.endJoined(); len(got) != 2 {
			t.Errorf("another %s: joined texts = %q, want two", name, got)
		}
	}
}

func TestRepeatedPartGetsTheIDOfItsGroup(t *testing.T) {
	for _, version := range []uint64{WholeTextVersion - 1, WholeTextVersion} {
		h := newHarness(t)
		h.apply(&Raise{Version: version})
		last := dedupedPart(1, 2, "b")
		last.Grouped = true
		h.accept(dedupedPart(1, 1, "a"))
		head := h.accept(message("shop"), last)[0]
		h.now += 300_000
		if got := h.item(dedupedPart(1, 2, "b")); got.Code != AcceptDuplicate || got.Number != head {
			t.Errorf("version %d: result = %+v, want a duplicate of %s", version, got, head)
		}
	}
}

func TestRepeatGetsTheResultOfASecondWay(t *testing.T) {
	type report struct {
		sms    int
		ending Ending
	}
	for name, tt := range map[string]struct{ before, after []report }{
		"the first SMS was delivered":  {before: []report{{0, EndDelivered}}},
		"the second SMS was delivered": {before: []report{{1, EndDelivered}}},
		"the first SMS has failed":     {before: []report{{0, EndUndeliverable}}, after: []report{{1, EndDelivered}}},
	} {
		h := newest(t)
		send := func(n Number) Number {
			h.finish(Outcome{Attempt: h.begin(n).ID, Kind: OutcomeAccepted})
			return n
		}
		first := send(h.status(h.textOf(1, "ab")[0]).Whole)
		pair := [...]Number{first, send(h.secondWay(first).Number)}
		play := func(reports []report) {
			for _, r := range reports {
				h.report(DeliveryReport{Number: pair[r.sms], Attempt: h.status(pair[r.sms]).Attempt, Ending: r.ending})
			}
		}
		play(tt.before)
		repeat := h.textOf(2, "ab")
		play(tt.after)
		if s := h.status(repeat[0]); s.Ending != EndDelivered || s.Whole != first {
			t.Errorf("%s: status of a repeated part = %+v, want it delivered with %s", name, s, first)
		}
	}
}

// A member of the previous release keeps both records, and all members must have the same state.
func TestSharedPartKeepsItsRecordsBeforeTheUpgrade(t *testing.T) {
	h := newHarness(t)
	h.apply(&Raise{Version: WholeTextVersion - 1})
	h.textOf(1, "ax")
	h.textOf(1, "bx")
	var records int
	if err := h.read(func(tx *bolt.Tx) error { records = bktRecent.find(tx).Stats().KeyN; return nil }); err != nil || records != 4 {
		t.Errorf("records of digests = %d (error %v), want 4", records, err)
	}
}

// The receipts are queued while the last part's submit_multi is still being accepted.
func TestRepeatForSeveralPhonesHasReceiptsWithItsMessageIDs(t *testing.T) {
	h := newest(t)
	submit := func(ref uint16, seq uint8) []Number {
		first, second := dedupedPart(ref, seq, "a"), dedupedPart(ref, seq, "a")
		second.Dest.Addr, second.Phone, second.Grouped, second.Digest[15] = "13900000000", "13900000000", true, 1
		return h.accept(first, second)
	}
	submit(1, 1)
	for _, n := range submit(1, 2) {
		h.endWhole(n, EndDelivered)
	}
	one, two := submit(2, 1)[0], submit(2, 2)[0]
	var got []Number
	for _, r := range h.outbox("shop")[4:] {
		got = append(got, r.Number)
	}
	if want := []Number{one, two, one, two}; !slices.Equal(got, want) {
		t.Errorf("message_ids of the repeat's receipts = %v, want %v", got, want)
	}
}
