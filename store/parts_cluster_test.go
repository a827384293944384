package store

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"testing"
)

// A sceneCluster gives a real store the commands that nodes commit. Many scenes share it and run
// side by side, each with its seed as its account.
type sceneCluster struct {
	h      *harness
	now    int64       // since t0
	agenda []sceneTask // sorted by time
}

type sceneTask struct {
	at int64
	do func()
}

// playScenes plays the scenes of some seeds at a cluster version.
func playScenes(t *testing.T, version uint64, seeds []uint64) (scenes []*scene) {
	c := &sceneCluster{h: newHarness(t)}
	defer c.h.Store.Close()
	c.commit(&Raise{Version: version})
	for _, seed := range seeds {
		scenes = append(scenes, beginScene(c, seed))
	}
	c.at(0, c.expireEachSecond)
	for len(c.agenda) > 0 {
		next := c.agenda[0]
		c.agenda = c.agenda[1:]
		c.now = next.at
		next.do()
	}
	for _, s := range scenes {
		for _, it := range c.dueMessages(s) {
			s.recordSent(it)
		}
	}
	return scenes
}

func (c *sceneCluster) at(at int64, do func()) {
	if at < c.now {
		c.h.t.Fatalf("a task for %d ms is planned at %d ms", at, c.now)
	}
	i, _ := slices.BinarySearchFunc(c.agenda, at+1, func(t sceneTask, at int64) int { return cmp.Compare(t.at, at) })
	c.agenda = slices.Insert(c.agenda, i, sceneTask{at, do})
}

func (c *sceneCluster) after(delay int64, do func()) { c.at(c.now+delay, do) }

// commit applies a command at the current time. Reads see its effect only after flush, because a
// transaction for each command would be slow.
func (c *sceneCluster) commit(command Command) Result {
	c.h.index++
	results, err := c.h.Stage([]Entry{{Index: c.h.index, Term: 1, Command: Encode(t0+c.now, command)}})
	if err != nil {
		c.h.t.Fatal(err)
	}
	return results[0]
}

func (c *sceneCluster) flush() {
	if err := c.h.Commit(); err != nil {
		c.h.t.Fatal(err)
	}
}

func (s *scene) account() string { return fmt.Sprint(s.seed) }

func (s *scene) session(b *sceneBind) uint64 { return s.seed<<8 | uint64(b.id) }

func (c *sceneCluster) openBind(s *scene, b *sceneBind) {
	c.commit(&BindOpen{Bind: Bind{Node: "n1", Incarnation: 7, Session: s.session(b), Account: s.account(), Since: t0 + c.now}})
}

func (c *sceneCluster) closeBind(s *scene, b *sceneBind) {
	c.commit(&BindClose{Node: "n1", Incarnation: 7, Session: s.session(b)})
}

// commitPart commits p, or the report of its refusal, with the fields that package accept sets.
func (c *sceneCluster) commitPart(s *scene, p *sceneSubmit) {
	m := timedPart(p.ref, uint8(s.total), uint8(p.seq), s.octets(p.name, p.seq))
	m.Account = s.account()
	m.Origin.Session = s.session(p.bind)
	m.PartsTimeout = s.timeout
	m.OwnReference = p.flagged && c.h.ClusterVersion() >= ownReferenceVersion
	if p.isRefusedByNode() {
		isReported := p.fault != draining || m.OwnReference
		if isReported {
			c.commit(&Accept{Messages: []Submission{{Message: refusedPart(m), Charges: -1}}})
		}
		return
	}
	if s.dedupe {
		sum := sha256.Sum256(fmt.Append(nil, m.Segment, m.Text))
		m.Digest = digest(sum[:])
		m.DedupeFor = 24 * 3_600_000
	}
	if s.validity > 0 {
		m.Expires = t0 + p.received + s.validity
	}
	p.overLimit = c.accept(s, m).Code == AcceptOverLimit
}

// commitShortMessage commits a message to another phone, which ends after the given time.
func (c *sceneCluster) commitShortMessage(s *scene, lifetime int64) {
	m := message(s.account())
	m.Phone = "13900000000"
	m.Dest.Addr = "86" + m.Phone
	m.SendAt = t0 + c.now + lifetime + 1
	item := c.accept(s, m)
	if item.Code == AcceptOK {
		c.after(lifetime, func() { c.close(item.Number, 1, EndDeleted) })
	}
}

func (c *sceneCluster) close(n Number, revision uint32, ending Ending) {
	result := c.commit(&Close{Items: []CloseItem{{Number: n, Revision: revision, Ending: ending}}})
	if result.(*CloseResult).Applied != 1 {
		c.h.t.Fatalf("message %s has not ended", n)
	}
}

// accept commits m with the account's limits, as package policy builds them.
func (c *sceneCluster) accept(s *scene, m Message) AcceptItem {
	var charges []Charge
	if s.rate > 0 {
		rule := Rule{Kind: RuleBucket, Limit: uint32(s.rate), Period: 60_000, Burst: sceneBurst}
		charges = append(charges, Charge{Key: "rate/" + s.account(), Amount: 1, Rules: []Rule{rule}})
	}
	if s.window > 0 {
		rule := Rule{Kind: RuleLevel, Limit: uint32(s.window)}
		charges = append(charges, Charge{Key: OpenKey(s.account()), Amount: 1, Rules: []Rule{rule}})
	}
	command := &Accept{Messages: []Submission{{Message: m, Charges: -1}}}
	if charges != nil {
		command.Charges = [][]Charge{charges}
		command.Messages[0].Charges = 0
	}
	return c.commit(command).(*AcceptResult).Items[0]
}

// expireEachSecond ends the incomplete texts that are due, while any scene goes on.
func (c *sceneCluster) expireEachSecond() {
	c.flush()
	items, err := c.h.Due(ActionParts, t0+c.now, 10_000)
	if err != nil {
		c.h.t.Fatal(err)
	}
	for _, it := range items {
		c.close(it.Number, it.Status.Revision, EndExpired)
	}
	if len(c.agenda) > 0 {
		c.after(1000, c.expireEachSecond)
	}
}

func (c *sceneCluster) dueMessages(s *scene) []DueItem {
	c.flush()
	items, err := c.h.due(ActionSend, s.account(), t0+c.now, 100)
	if err != nil {
		c.h.t.Fatal(err)
	}
	return items
}

// send sends the account's due messages. Their delivery reports free their slots of the window.
func (c *sceneCluster) send(s *scene, reportAfter int64) {
	for _, it := range c.dueMessages(s) {
		if !s.recordSent(it) {
			c.close(it.Number, it.Status.Revision, EndExpired)
			continue
		}
		member := BeginMember{Number: it.Number, Revision: it.Status.Revision, Phone: it.Message.Phone, Charges: -1}
		attempt := BeginAttempt{Route: "main", CallBy: t0 + c.now + 30_000, Charges: -1, Members: []BeginMember{member}}
		id := c.commit(&Begin{Attempts: []BeginAttempt{attempt}}).(*BeginResult).Attempts[0].ID
		c.commit(&Finish{brief: true, Outcomes: []Outcome{{Attempt: id, Kind: OutcomeAccepted}}})
		report := DeliveryReport{Number: it.Number, Attempt: id, Ending: EndDelivered, Err: "000"}
		c.after(reportAfter, func() { c.commit(&Report{Reports: []DeliveryReport{report}}) })
	}
}

// recordSent adds a joined text to s.sent. The result is false if it was joined after its validity.
func (s *scene) recordSent(it DueItem) bool {
	isValid := it.Message.Expires == 0 || it.Message.Expires > it.Status.AcceptedAt
	if isValid && len(it.Message.Parts) > 0 {
		s.sent = append(s.sent, it.Message.Text)
	}
	return isValid
}
