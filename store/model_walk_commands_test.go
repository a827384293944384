package store

import (
	"fmt"
	"slices"
)

// A commandGenerator makes commands for TestRandomWalk. Its weight is its relative frequency.
type commandGenerator struct {
	weight   int
	generate func() Command
}

// generators has weights at which most messages end and are purged during a walk.
func (w *randomWalk) generators() []commandGenerator {
	return []commandGenerator{
		{24, w.submit}, {40, w.beginCall}, {28, w.finishCall}, {20, w.reportResult}, {16, w.secondWay}, {8, w.cancelSecond},
		{8, w.found}, {10, w.closeMessage}, {3, w.replace}, {12, w.delivered}, {3, w.redeliver}, {20, w.purge},
		{8, w.node}, {2, w.lead}, {2, w.skipOrHoldOld}, {1, w.rewind}, {1, w.raise},
		{1, w.changePolicy}, {1, w.audit}, {1, w.put}, {3, w.incoming}, {2, w.refuse}, {2, w.passOn}, {2, w.eraseTexts}, {16, w.aboutCopies},
	}
}

// target usually returns a stored message that suits a command. Otherwise it returns one in any
// state, or a number that has no message.
func (w *randomWalk) target(suits func(Status) bool) (Number, Status) {
	numbers, err := NewestNumbers(w.h.Store, 60)
	w.must(err)
	if len(numbers) == 0 || w.chance(3) {
		return w.number(), Status{Attempt: w.attempt()}
	}
	w.rnd.Shuffle(len(numbers), func(i, j int) { numbers[i], numbers[j] = numbers[j], numbers[i] })
	at := 0
	if w.chance(90) {
		at = max(0, slices.IndexFunc(numbers, func(n Number) bool { return suits(w.h.status(n)) }))
	}
	return numbers[at], w.h.status(numbers[at])
}

func inStates(states ...State) func(Status) bool {
	return func(s Status) bool { return slices.Contains(states, s.State) }
}

func walkLimits(account string) []Charge {
	return []Charge{
		{Key: "rate/" + account, Amount: 1, Rules: []Rule{{Kind: RuleBucket, Limit: 1, Burst: 3, Period: 1000}}},
		{Key: OpenKey(account), Amount: 1, Rules: []Rule{{Kind: RuleLevel, Limit: 25}}},
	}
}

// submit accepts a single message, a list, parts or an operator's copy, or retries the last Accept.
func (w *randomWalk) submit() Command {
	if w.last != nil && w.chance(5) {
		return w.last
	}
	messages := []Message{w.newMessage()}
	switch k := w.pick(10); {
	case k < 4:
		messages = w.parts(messages[0])
	case k < 6 && len(w.lateParts) > 0:
		messages[0] = w.lateParts[0]
		w.lateParts = w.lateParts[1:]
	case k == 6 && w.allows(AgainVersion):
		messages[0].Resends, _ = w.target(inStates(StateFinal))
	}
	recipients := oneOf(w, 1, 1, 1, 1, 2, 3)
	w.seq++
	c := &Accept{
		Token:   Token{Node: "n1", Incarnation: w.inc, Seq: w.seq, Lowest: max(w.seq, 2) - 1},
		Charges: [][]Charge{walkLimits(messages[0].Account)},
	}
	for _, m := range messages {
		if w.chance(25) {
			c.Whole = append(c.Whole, Whole{First: uint32(len(c.Messages)), Count: uint32(recipients)})
		}
		for i := range recipients {
			c.Messages = append(c.Messages, w.toRecipient(m, i))
		}
	}
	w.last = c
	return c
}

func (w *randomWalk) eraseTexts() Command {
	n, _ := w.target(func(s Status) bool { return s.State == StateFinal })
	return &EraseTexts{Numbers: []Number{n, n + 1}}
}

// newMessage draws from few texts and digests, so that many messages are duplicates.
func (w *randomWalk) newMessage() Message {
	m := message(w.account())
	w.setRareFields(&m, 0)
	m.Text = fmt.Sprint("text ", w.pick(3))
	m.Origin.Session = uint64(w.pick(2))
	m.Wants = Wants(w.pick(4))
	m.Urgent = w.chance(50)
	m.KeepText = w.chance(30)
	m.KeepFailed = !m.KeepText && w.chance(50)
	m.Echo = oneOf(w, m.Echo, TraceTLV)
	m.DedupeFor *= 10
	m.SendAt = oneOf(w, 0, 0, 0, w.soon())
	m.Expires = oneOf(w, 0, w.soon(), w.soon()+300_000)
	m.PolicyVersion = oneOf(w, 0, w.h.Policy().Version)
	if w.chance(10) { // No template matches.
		m.TemplateCode, m.Params = "", ""
	}
	return m
}

// toRecipient returns the submission for one place of a list.
func (w *randomWalk) toRecipient(m Message, place int) Submission {
	m.Grouped = place > 0
	m.Phone = fmt.Sprintf("138%08d", place)
	m.Dest.Addr = m.Phone
	if m.Digest != [16]byte{} {
		m.Digest[0], m.Digest[1] = byte(place), m.Segment.Seq
	}
	s := Submission{Message: m}
	if w.allows(RefVersion) && w.chance(10) {
		s.Request = &Request{Digest: [16]byte{byte(1 + w.pick(3))}, Until: w.soon() + 60_000, Signed: w.chance(50)}
	}
	return s
}

// parts returns at least one part of a concatenated message. Parts can be late, repeated, refused or lost.
func (w *randomWalk) parts(whole Message) (parts []Message) {
	whole.TemplateCode, whole.Params, whole.Class = "", "", ""
	whole.Segment = Segment{Ref: uint16(w.pick(3)), Total: uint8(2 + w.pick(2))}
	if w.allows(PartsVersion) {
		whole.PartsTimeout = oneOf[int64](w, 0, 5000, 60_000, 60_000)
	}
	// Before WholeTextVersion, a restart can bring back a part's replaced digest (see notePart). That
	// effect is released, so it stays. TestSharedPartIsForgottenOnAllNodes covers the later versions.
	if whole.PartsTimeout > 0 && !w.allows(WholeTextVersion) {
		whole.Digest = [16]byte{}
		whole.DedupeFor = 0
	}
	for i := range whole.Segment.Total {
		part := whole
		part.Segment.Seq = i + 1
		part.Text += fmt.Sprint(" part ", i)
		part.DataCoding = oneOf[uint8](w, 8, 8, 8, 8, 0)
		part.OwnReference = part.PartsTimeout > 0 && w.allows(ownReferenceVersion) && w.chance(50)
		if w.chance(15) {
			w.lateParts = append(w.lateParts, part)
		}
		if part.PartsTimeout > 0 && w.chance(5) {
			part.RefusedPart = PartDigest(part.Text)
		}
		parts = append(parts, part)
	}
	if w.chance(30) {
		slices.Reverse(parts)
	}
	if w.chance(25) {
		w.lateParts = append(w.lateParts, parts[:w.pick(2)]...)
		return parts[1:]
	}
	return parts
}

func (w *randomWalk) beginCall() Command {
	c := &Begin{Detailed: w.chance(80)}
	c.Expiring = c.Detailed && w.chance(60)
	c.Printed = c.Expiring && w.chance(50)
	c.Charges = [][]Charge{{{Key: "route/main", Amount: 1, Rules: []Rule{{Kind: RuleBucket, Limit: 1, Burst: 2, Period: 1000}}}}}
	a := BeginAttempt{Route: oneOf(w, "main", "other"), Template: oneOf(w, "", "SMS_1"), CallBy: w.soon()}
	for range oneOf(w, 1, 1, 3) {
		n, s := w.target(func(s Status) bool { return s.Action.Sends() && s.DueAt <= w.h.Clock() })
		phone := w.phone()
		a.Members = append(a.Members, BeginMember{
			Number: n, Revision: s.Revision, Phone: phone, Segments: uint8(w.pick(3)), Charges: len(c.Charges),
			Class: "otp", SignName: "shop", Expires: oneOf(w, 0, w.soon()), Prints: Prints{Text: uint32(w.pick(3))},
		})
		c.Charges = append(c.Charges, []Charge{{Key: PhoneKeyPrefix + phone, Amount: 1, Rules: []Rule{
			{Kind: RuleWindow, Limit: 2, Period: 10_000, Offset: utc8, Guard: 1000},
			{Kind: RuleRolling, Limit: 4, Period: 30_000, Guard: 1000},
		}}})
	}
	c.Attempts = []BeginAttempt{a}
	return c
}

// attemptOf usually returns the message's last attempt, and sometimes an older one.
func (w *randomWalk) attemptOf(s Status) AttemptID {
	if w.chance(90) {
		return s.Attempt
	}
	return oneOf(w, s.Earlier, s.Attempt-min(s.Attempt, AttemptID(w.pick(10))))
}

func (w *randomWalk) finishCall() Command {
	_, s := w.target(inStates(StateSending))
	o := Outcome{Attempt: w.attemptOf(s), DueAt: w.soon(), Ending: EndRejected, Err: "e", Code: w.code(), Alone: w.chance(10), RequestID: "r"}
	o.Kind = oneOf(w, OutcomeAccepted, OutcomeAccepted, OutcomeAccepted, OutcomeRejected, OutcomeRetry, OutcomeUncertain)
	if w.allows(RepeatVersion) && (s.Earlier != 0 || w.chance(10)) {
		o.Kind = oneOf(w, o.Kind, OutcomeBlocked, OutcomeRepeatRefused)
	}
	if o.Kind == OutcomeAccepted {
		o.BizID = fmt.Sprint("biz", o.Attempt)
	}
	return &Finish{Outcomes: []Outcome{o}, brief: !w.chance(70)}
}

func (w *randomWalk) reportResult() Command {
	c := w.report().(*Report)
	if r := &c.Reports[0]; r.Number != 0 {
		n, s := w.target(inStates(StateSending, StateSent, StateUncertain))
		r.Number = n
		r.Attempt = w.attemptOf(s)
		r.Ending = oneOf(w, EndDelivered, EndDelivered, EndUndeliverable, r.Ending)
		if _, partner, err := w.h.Lookup(s.Partner); err == nil && w.chance(50) { // Both SMS of a pair fare alike.
			c.Reports = append(c.Reports, DeliveryReport{Number: s.Partner, Attempt: partner.Attempt, Ending: r.Ending})
		}
	}
	return c
}

// cancelSecond often comes too late, so that it meets pairs that are partly purged.
func (w *randomWalk) cancelSecond() Command {
	c := &SecondWay{}
	late := w.chance(70)
	for range 1 + w.pick(4) {
		n, s := w.target(func(s Status) bool { return s.Partner != 0 && (s.State == StateFinal) == late })
		c.Cancel = append(c.Cancel, n, s.Partner)
	}
	return c
}

func (w *randomWalk) secondWay() Command {
	n, s := w.target(inStates(StateSent, StateUncertain))
	return &SecondWay{PolicyVersion: w.h.Policy().Version, Items: []SecondWayItem{{
		Number: n, Attempt: s.Attempt, Company: "first", Expires: w.soon() + 60_000, Charges: walkLimits(w.account())[:1],
		Class: "otp", TemplateCode: "SMS_1", Params: "{}", Text: "1234",
	}}}
}

func (w *randomWalk) found() Command {
	n, s := w.target(inStates(StateUncertain))
	return &Found{Items: []FoundItem{{Number: n, Revision: s.Revision, Sent: w.chance(30), Retry: w.chance(70), DueAt: w.soon()}}}
}

func (w *randomWalk) closeMessage() Command {
	c := &Close{}
	for range 1 + w.pick(3) {
		n, s := w.target(func(s Status) bool { return s.Action != 0 })
		c.Items = append(c.Items, CloseItem{Number: n, Revision: s.Revision, Ending: w.ending(), Err: "c"})
	}
	return c
}

func (w *randomWalk) delivered() Command {
	c := &Delivered{Account: w.account(), brief: !w.chance(70), Node: "n1", Expired: w.chance(10)}
	for _, r := range w.h.outbox(c.Account) {
		c.Seqs = append(c.Seqs, oneOf(w, r.Seq, r.Seq, r.Seq, r.Seq-1))
		c.Statuses = append(c.Statuses, uint32(w.pick(2)))
	}
	return c
}

func (w *randomWalk) redeliver() Command {
	n, s := w.target(func(s Status) bool { return s.Receipt != 0 })
	return &Redeliver{Items: []RedeliverItem{{Number: n, Receipt: s.Receipt}}}
}

// purge has a short retention. Its low limits stop it between records that belong together.
func (w *randomWalk) purge() Command {
	return &Purge{Before: w.h.Clock() - oneOf[int64](w, 0, 2000, 20_000), Limit: oneOf[uint32](w, 0, 0, 1, 3)}
}

func (w *randomWalk) lead() Command {
	return &Lead{Node: oneOf(w, "n1", "n1", "n1", "n1", "n2"), DueAt: w.soon()}
}

func (w *randomWalk) skipOrHoldOld() Command {
	if w.chance(40) {
		return &Hold{Attempt: w.skipped}
	}
	w.skipped = AttemptID(w.h.machine.meta.nextAttempt + 1)
	return &Skip{}
}

func (w *randomWalk) rewind() Command {
	w.h.now -= oneOf[int64](w, 1000, 30_000, 3600_000, 48*3600_000)
	return &Rewind{To: w.h.now}
}

func (w *randomWalk) raise() Command { return &Raise{Version: min(w.h.ClusterVersion()+1, Version)} }

func (w *randomWalk) changePolicy() Command {
	put := PutPolicy{Base: w.h.Policy().Version, Doc: []byte("policy"), Author: "a"}
	return &ChangePolicy{PutPolicy: put, Trial: oneOf(w, nil, []byte("trial")), Command: oneOf(w, nil, []byte("command"))}
}

func (w *randomWalk) audit() Command {
	return &Audit{ID: uint64(w.pick(8)), Entry: []byte("entry"), KeepFor: oneOf[int64](w, 0, 10_000), Cap: uint64(w.pick(3))}
}
