package store

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
)

func (h *harness) secondWay(n Number) AcceptItem {
	item := SecondWayItem{Number: n, Attempt: h.status(n).Attempt, Company: "first", Expires: t0 + 300_000, Text: "1234"}
	return h.apply(&SecondWay{Items: []SecondWayItem{item}}).(*AcceptResult).Items[0]
}

// A pairTest tests the SecondWay command. For a message without a delivery report, this command
// queues a second SMS, to be sent through another provider. The test applies random events to
// the first and the second SMS. The client must see a single result.
type pairTest struct {
	*harness
	rnd  *rand.Rand
	ids  []Number // the message numbers that the client knows
	pair [2]Number
}

func newPairTest(t *testing.T, seed uint64) *pairTest {
	p := &pairTest{harness: newest(t), rnd: rand.New(rand.NewPCG(seed, 28))}
	c := &Accept{Charges: [][]Charge{{{Key: OpenKey("bank"), Amount: 1, Rules: []Rule{{Kind: RuleLevel, Limit: 9}}}}}}
	parts := uint8(1 + seed%2)
	for i := range parts {
		m := message("bank")
		if m.Digest, m.DedupeFor, m.AnswerBy = [16]byte{i + 1}, 60_000, t0+60_000; parts > 1 {
			m.Segment = Segment{Total: parts, Seq: i + 1}
		}
		c.Messages, p.ids = append(c.Messages, Submission{Message: m}), append(p.ids, Number(i+1))
	}
	p.apply(c)
	first := p.LastNumber()
	p.finish(Outcome{Attempt: p.begin(first).ID, Kind: []OutcomeKind{OutcomeAccepted, OutcomeUncertain}[p.rnd.IntN(2)]})
	p.pair = [2]Number{first, p.secondWay(first).Number}
	return p
}

func (p *pairTest) randomEvent() {
	p.now++
	n := p.pair[p.rnd.IntN(2)]
	s := p.status(n)
	switch event := p.rnd.IntN(18); event {
	case 0, 1:
		p.report(DeliveryReport{Number: n, Attempt: s.Attempt, Ending: []Ending{EndDelivered, EndUndeliverable}[event], Code: n.String()})
	case 2, 3, 4, 5:
		p.finish(Outcome{Attempt: s.Attempt, Kind: OutcomeKind(event - 1), Ending: EndRejected})
	case 6, 7:
		p.apply(&Found{Items: []FoundItem{{Number: n, Revision: s.Revision, Sent: event == 6, Retry: true}}})
	case 8:
		p.apply(&Close{Items: []CloseItem{{Number: n, Revision: s.Revision, Ending: []Ending{EndUnknown, EndDeleted}[p.rnd.IntN(2)]}}})
	case 9:
		p.restart()
		p.apply(&Lead{})
	case 10:
		p.apply(&Recover{Lineage: Lineage{byte(p.index)}})
	case 11:
		if p.secondWay(n).Code == AcceptOK {
			p.t.Fatal("a third SMS was created")
		}
	case 12:
		p.apply(&Purge{Before: p.now})
	case 13:
		p.apply(&SecondWay{Cancel: p.pair[:1]})
	default:
		p.begin(n)
	}
}

// expectedResult returns the final state that the client must see. It returns 0 while the
// result is still undecided.
func (p *pairTest) expectedResult() Ending {
	endings := []Ending{p.status(p.pair[0]).Ending, p.status(p.pair[1]).Ending}
	for _, e := range []Ending{EndDelivered, 0, EndUnknown} {
		if slices.Contains(endings, e) {
			return e
		}
	}
	return endings[0]
}

func (p *pairTest) check() {
	want, receipts, wantReceipts := p.expectedResult(), p.outbox("bank"), 0
	if want != 0 {
		wantReceipts = len(p.ids)
	}
	if open := int(p.machine.meters[OpenKey("bank")].rules[0].level); len(receipts) != wantReceipts || open != len(p.ids)-wantReceipts {
		p.t.Fatalf("receipts = %d, open messages = %d; want %d and %d", len(receipts), open, wantReceipts, len(p.ids)-wantReceipts)
	}
	for i, id := range p.ids {
		m, s, err := LookupResult(p.Store, id)
		if err != nil || s.Ending != want || s.Refused || (s.State == StateFinal) != (want != 0) {
			p.t.Fatalf("LookupResult = %+v, %v; want ending %d", s, err, want)
		}
		if want != 0 && (receipts[i].Number != id || receipts[i].Ending != want || receipts[i].Code != m.Code) {
			p.t.Fatalf("receipt = %+v, want message %s, ending %d and code %q", receipts[i], id, want, m.Code)
		}
	}
	if p.status(p.pair[0]).NoSecond && p.status(p.pair[1]).Action.Sends() {
		p.t.Fatal("the second SMS was cancelled, but is still queued")
	}
	mayArrive := want == 0 || want == EndDelivered || want == EndUnknown
	if deduplicates := p.machine.recent.Len() > 0; deduplicates != mayArrive {
		p.t.Fatalf("duplicate detection active = %v in final state %d, want %v", deduplicates, want, mayArrive)
	}
	if (want != 0 || p.status(p.pair[0]).Ending == EndDeleted) && len(p.DueAccounts(ActionUrgent))+len(p.DueAccounts(ActionSend)) > 0 {
		p.t.Fatal("an SMS waits to be sent, although the message is delivered or cancelled")
	}
}

func (p *pairTest) takeReceipts() (again *Redeliver) {
	again = &Redeliver{}
	for _, r := range p.outbox("bank") {
		p.apply(&Delivered{brief: true, Account: "bank", Seqs: []uint64{r.Seq}})
		again.Items = append(again.Items, RedeliverItem{r.Number, r.Seq})
	}
	return again
}

func TestSecondWayInAnyOrder(t *testing.T) {
	seeds := uint64(200)
	if testing.Short() {
		seeds = 30
	}
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			p := newPairTest(t, seed)
			for p.status(p.pair[0]).State != StateFinal || p.status(p.pair[1]).State != StateFinal {
				p.randomEvent()
				p.check()
			}
			p.apply(p.takeReceipts())
			p.check()
			p.takeReceipts()
			for range p.pair {
				p.apply(&Purge{Before: p.now + 1})
			}
			if left := p.Figures().Messages[StateFinal]; left != 0 {
				t.Errorf("%d messages remain after two purges, want 0", left)
			}
		})
	}
}

func TestSecondWayNeedsAnOpenAttempt(t *testing.T) {
	for name, event := range map[string]func(*harness){
		"delivered":  func(h *harness) { h.report(DeliveryReport{Number: 1, Attempt: 1, Ending: EndDelivered}) },
		"not sent":   func(h *harness) { h.finish(Outcome{Attempt: 1, Kind: OutcomeRetry}) },
		"cancelled":  func(h *harness) { h.apply(&SecondWay{Cancel: []Number{1, 99}}); h.restart() },
		"expired":    func(h *harness) { h.now += 300_000 },
		"new policy": func(h *harness) { h.apply(&PutPolicy{Doc: []byte("a")}) },
		"recovered":  func(h *harness) { h.apply(&Recover{Lineage: Lineage{2}}) },
	} {
		h := newest(t)
		h.finish(Outcome{Attempt: h.begin(h.accept(message("bank"))...).ID, Kind: OutcomeUncertain})
		if event(h); h.secondWay(1).Code == AcceptOK {
			t.Errorf("%s: a second SMS was created", name)
		}
	}
}

func TestSecondSMSCopiesTheFirst(t *testing.T) {
	h, want := newest(t), message("bank")
	want.Shape, want.ProtocolID, want.Priority, want.KeepText, want.Mainland = ShapeDec10, 1, 2, true, true
	h.finish(Outcome{Attempt: h.begin(h.accept(want)...).ID, Kind: OutcomeAccepted})
	item := SecondWayItem{Number: 1, Attempt: 2, Company: "first", Expires: t0 + 300_000,
		Class: want.Class, TemplateCode: want.TemplateCode, Params: want.Params, Text: want.Text}
	stale := item // names another call
	item.Attempt = 1
	items := h.apply(&SecondWay{Items: []SecondWayItem{stale, item}}).(*AcceptResult).Items
	want.Origin, want.RegisteredDelivery, want.Wants = Origin{}, 0, 0
	want.Urgent, want.AvoidCompany, want.Expires = true, "first", item.Expires
	if got, _, err := h.Lookup(items[1].Number); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("second SMS = %+v, %v; want %+v", got, err, want)
	}
}

// A new leader reads the recent calls in batches.
func TestAttemptScanReadsItsPeriod(t *testing.T) {
	h := newest(t)
	for i := range int64(5) {
		h.now = t0 + i
		h.begin(h.accept(message("bank"))...)
	}
	scan := AttemptScan{Since: t0 + 1, Templates: map[string]bool{"": true}}
	for _, want := range []string{"2 true", "1 false", "0 false"} {
		if list, more, err := scan.Read(h.Store, t0+3, 2); err != nil || fmt.Sprint(len(list), more) != want {
			t.Errorf("Read = %+v, %t, %v; want %s", list, more, err, want)
		}
	}
}

type pairResults []PhoneResult

func (*pairResults) Wants([]byte) bool       { return true }
func (p *pairResults) Observe(r PhoneResult) { *p = append(*p, r) }

func TestSecondWayIsObservedAsOneMessage(t *testing.T) {
	p := newPairTest(t, 0)
	var results pairResults
	ObservePhones(p.Store, &results)
	p.begin(p.pair[1])
	for i, n := range p.pair {
		p.report(DeliveryReport{Number: n, Attempt: p.status(n).Attempt, Ending: []Ending{EndUndeliverable, EndDelivered}[i]})
	}
	if len(results) != 1 || results[0].Ending != EndDelivered {
		t.Errorf("observed results = %+v, want one delivery", results)
	}
	if items, _, err := ReadAccepted(p.Store, 0, 9, results.Wants); len(items) != 1 {
		t.Errorf("ReadAccepted returned %d messages and the error %v, want 1 message", len(items), err)
	}
}

// The first SMS stays for its partner, but its attempt does not. The leader's metrics must not need it.
func TestPairEndsAfterItsFirstAttemptIsPurged(t *testing.T) {
	h := newest(t)
	counted := 0
	ObserveFinals(h.Store, "n1", func(f FinalCount) { counted += int(f.Count) })
	h.apply(&Lead{Node: "n1"})
	long := &Accept{}
	for i := range uint8(2) {
		part := message("bank")
		part.TemplateCode, part.Segment = "", Segment{Total: 2, Seq: i + 1}
		long.Messages = append(long.Messages, Submission{Message: part, Charges: -1})
	}
	h.apply(long)
	first := h.LastNumber()
	firstAttempt := h.begin(first).ID
	h.finish(Outcome{Attempt: firstAttempt, Kind: OutcomeAccepted})
	second := h.secondWay(first).Number
	h.report(DeliveryReport{Number: first, Attempt: firstAttempt, Ending: EndUndeliverable})
	secondAttempt := h.begin(second).ID
	h.finish(Outcome{Attempt: secondAttempt, Kind: OutcomeAccepted})
	h.now++
	h.apply(&Purge{Before: h.now})
	if _, err := h.Attempt(firstAttempt); err == nil {
		t.Fatal("the first attempt was not purged")
	}

	h.report(DeliveryReport{Number: second, Attempt: secondAttempt, Ending: EndDelivered})

	if receipts := len(h.outbox("bank")); receipts != 2 || counted == 0 {
		t.Errorf("%d receipts, %d results counted; want 2 receipts and a result", receipts, counted)
	}
}

func TestCancelAfterTheFirstSMSIsPurged(t *testing.T) {
	p := newPairTest(t, 0)
	p.begin(p.pair[1])
	for _, n := range p.pair {
		p.report(DeliveryReport{Number: n, Attempt: p.status(n).Attempt, Ending: EndDelivered})
	}
	p.takeReceipts()
	p.apply(&Purge{Before: p.now + 1})
	if _, _, err := p.Lookup(p.pair[0]); err == nil {
		t.Fatal("the first SMS was not purged")
	}
	p.want(p.pair[1], StateFinal, 0)

	p.apply(&SecondWay{Cancel: p.pair[:]})

	if receipts := p.outbox("bank"); len(receipts) != 0 {
		t.Errorf("got the further receipts %+v, want none", receipts)
	}
}
