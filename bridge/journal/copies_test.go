package journal

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ncruces/go-sqlite3"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/store"
)

// A copyNetwork connects the journals of several test nodes. Each node also knows a peer named
// "released", which simulates an older release without a journal. All requests to that peer
// fail.
type copyNetwork struct {
	log   importRig // assigns the indices of log entries
	nodes []*copyNode
	// transit runs each time a page of rows travels between two nodes. If transit returns an
	// error, the page is lost.
	transit func() error
}

type copyNode struct {
	*importRig
	id       string
	net      *copyNetwork
	copies   *Copies
	handlers map[string]func(context.Context, string, []byte) ([]byte, error)
}

func (net *copyNetwork) add(t testing.TB, id string, others ...string) *copyNode {
	n := &copyNode{importRig: newImportRig(t), id: id, net: net, handlers: map[string]func(context.Context, string, []byte) ([]byte, error){}}
	n.copies = NewCopies(n.Journal, n, func() []string { return append([]string{"released"}, others...) })
	net.nodes = append(net.nodes, n)
	return n
}

// commit appends steps (message events) to the journal of every node that is not listed in
// "absent".
func (net *copyNetwork) commit(steps []store.Step, absent ...*copyNode) {
	b := net.log.batch(steps...)
	for _, n := range net.nodes {
		if !slices.Contains(absent, n) {
			n.must(n.Append(b))
		}
	}
}

func (n *copyNode) Answer(subject string, h func(context.Context, string, []byte) ([]byte, error)) {
	n.handlers[subject] = h
}

func (n *copyNode) Ask(ctx context.Context, node, subject string, request []byte) ([]byte, error) {
	i := slices.IndexFunc(n.net.nodes, func(o *copyNode) bool { return o.id == node })
	if i < 0 {
		return nil, errors.New("no handler")
	}
	answer, err := n.net.nodes[i].handlers[subject](ctx, n.id, request)
	if len(answer) > 1<<20 {
		n.t.Errorf("answer size = %d bytes, want at most 1 MiB", len(answer))
	}
	if err == nil && subject == subjectRows && n.net.transit != nil {
		err = n.net.transit()
	}
	return answer, err
}

// repair first writes the node's pending steps to its database. It then runs Copies.Run for the
// duration d, which copies missing rows from other nodes. Call repair only inside
// synctest.Test.
func (n *copyNode) repair(d time.Duration) {
	n.must(n.Sync(n.t.Context()))
	ctx, cancel := context.WithTimeout(n.t.Context(), d)
	defer cancel()
	n.must(n.copies.Run(ctx))
}

// expectSame checks that the journal of n has no gaps, and has the same rows as the journal of
// "model".
func (n *copyNode) expectSame(model *copyNode) {
	n.t.Helper()
	n.must(errors.Join(n.Sync(n.t.Context()), model.Sync(n.t.Context())))
	n.expectGaps()
	for _, d := range model.Days() {
		const all = "SELECT * FROM messages"
		n.expect(d.Start().UnixMilli(), all, model.query(d.Start().UnixMilli(), all))
	}
}

// overlappingSteps returns a time-ordered list of steps for count messages. The messages are
// accepted around midnight.
func overlappingSteps(count int) (steps []store.Step) {
	for i := range count {
		steps = append(steps, deliveredSteps(1+i, dayAt(importNoon).Start().UnixMilli()+int64(i-10)*301)...)
	}
	slices.SortStableFunc(steps, func(a, b store.Step) int { return cmp.Compare(a.At, b.At) })
	return steps
}

func TestJoinedNodeGetsThePast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		net, steps, pages := &copyNetwork{}, overlappingSteps(4000), 0
		a := net.add(t, "a")
		net.commit(steps[:19_900])
		b := net.add(t, "b", "a")
		net.commit(steps[19_900:19_910])
		steps = steps[19_910:]
		net.transit = func() error {
			if len(b.Missing(time.Time{}, time.Time{})) == 0 {
				t.Error("the gap was closed before the last page arrived")
			}
			net.commit(steps[:3])
			if steps, pages = steps[3:], pages+1; pages == 3 {
				return errors.New("connection lost")
			}
			// Give node "a" newer data while node "b" is still copying.
			return a.Sync(t.Context())
		}
		b.repair(time.Minute)
		net.commit(steps)
		b.expectSame(a)
	})
}

// Two nodes miss different steps of the same messages. They must complete each other's
// journals, even though more steps arrive during the copy.
func TestIncompleteJournalsCompleteEachOther(t *testing.T) {
	for seed := range uint64(6) {
		synctest.Test(t, func(t *testing.T) {
			net, steps, random := &copyNetwork{}, overlappingSteps(100), rand.New(rand.NewPCG(seed, 1))
			a, b, model := net.add(t, "a", "b"), net.add(t, "b", "a"), net.add(t, "model")
			next := func(least int, absent ...*copyNode) {
				n := min(least+random.IntN(20), len(steps))
				net.commit(steps[:n], absent...)
				steps = steps[n:]
			}
			next(15)
			next(40, a)
			next(120)
			next(40, b)
			next(1)
			net.transit = func() error { next(1); return b.Sync(t.Context()) }
			b.repair(time.Minute)
			a.repair(time.Minute)
			net.commit(steps)
			a.expectSame(model)
			b.expectSame(model)
		})
	}
}

func TestCopyFollowsTheOwnTextsAndRetention(t *testing.T) {
	net, params := &copyNetwork{}, func(s *store.Step) string { return s.Params }
	net.add(t, "a").cfg.Text = params
	const first = importNoon - 154*dayMillis // the oldest day that is kept
	old := slices.Concat(deliveredSteps(1, first-dayMillis), deliveredSteps(2, first))
	old[5].Params = "private"
	net.commit(old)
	with, without := net.add(t, "b", "a"), net.add(t, "c", "a")
	with.cfg.Text = params
	net.commit(deliveredSteps(3, importNoon))
	for n, want := range map[*copyNode]string{with: "2 private", without: "2 "} {
		net.transit = func() error { net.transit = nil; n.losses.Add(1); return nil }
		if err := n.copies.round(t.Context()); err == nil {
			t.Error("the gap was closed, although rows were lost during the copy")
		}
		n.must(n.copies.round(t.Context()))
		if got := n.query(first, "SELECT number, text FROM messages"); got != want || len(n.Days()) != 2 {
			t.Errorf("node %s has %q and the days %v, want %q and no expired day", n.id, got, n.Days(), want)
		}
	}
}

// During an upgrade, the nodes start their journals at different times. Node "a" has only the
// last steps of message 1, and node "b" has none. No node has the first steps, so the journal
// of "b" can never be complete. Node "b" must copy the available steps once, and then stop
// trying.
func TestCommonGapIsCopiedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		net, life, pages := &copyNetwork{}, deliveredSteps(1, importNoon), 0
		net.commit(life[:3])
		a := net.add(t, "a")
		net.commit(life[3:])
		b := net.add(t, "b", "a")
		net.commit(deliveredSteps(2, importNoon+9000))
		net.transit = func() error { pages++; return nil }
		b.repair(time.Hour)
		b.expect(importNoon, "SELECT number, state FROM messages", "1 delivered 2 delivered")
		b.expectGaps(a.FirstDay().Start().UnixMilli(), life[2].At+1)
		if pages != 1 {
			t.Errorf("copied pages = %d, want 1", pages)
		}
	})
}

func TestDamagedDay(t *testing.T) {
	overwrite := func(path string, offset func(size int) int) error {
		raw, err := os.ReadFile(path)
		copy(raw[offset(len(raw)):], bytes.Repeat([]byte{0xFF}, 4096))
		return errors.Join(err, os.WriteFile(path, raw, 0o600))
	}
	for name, damage := range map[string]func(string) error{
		"header":  func(path string) error { return overwrite(path, func(int) int { return 0 }) },
		"page":    func(path string) error { return overwrite(path, func(size int) int { return size - 3*4096 }) },
		"emptied": func(path string) error { return os.Truncate(path, 0) },
		"deleted": os.Remove,
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				net, day := &copyNetwork{}, dayAt(importNoon)
				a, b, alone := net.add(t, "a"), net.add(t, "b", "a"), net.add(t, "alone")
				net.commit(overlappingSteps(100))
				for _, n := range []*copyNode{b, alone} {
					n.must(errors.Join(n.Sync(t.Context()), damage(n.Path(day))))
				}
				net.commit(deliveredSteps(101, importNoon))
				b.repair(3 * compareEvery)
				b.expectSame(a)
				b.must(errors.Join(os.Truncate(b.Path(day), 4096), b.copies.Check(t.Context())))
				b.repair(time.Minute) // The same day is copied a second time.
				b.expectSame(a)
				alone.repair(3 * compareEvery)
				alone.expectGaps(day.Start().UnixMilli(), importNoon+4001)
				b.expectGauges(nil)
				if name != "deleted" {
					alone.expectGauges(map[string]float64{"damaged_files": 1, "missing_seconds": 43204.001})
					if s, _ := alone.copies.Status(t.Context()); !slices.Equal(s.Damaged, []Day{day}) || s.Members[0].Node != "released" {
						t.Errorf("status = %+v, want the damaged day and the member's name", s)
					}
				}
			})
		})
	}
}

func TestNodesHaveTheSameJournal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		net, past := &copyNetwork{}, dayAt(importNoon)-1
		a, b := net.add(t, "a"), net.add(t, "b", "a")
		expect := func(different ...Day) {
			t.Helper()
			b.repair(time.Minute)
			gauge := testutil.ToFloat64(b.copies.differing)
			s, err := b.copies.Status(t.Context())
			if m := s.Members; err != nil || int(gauge) != len(different) || m[0].Error == "" || !slices.Equal(m[1].Different, different) || m[1].Same != 2-len(different) {
				t.Errorf("gauge = %v, members = %+v, error = %v; want the days %v to differ", gauge, m, err, different)
			}
		}
		net.commit(overlappingSteps(20))
		expect()
		net.commit(deliveredSteps(21, importNoon))
		// Node "a" has not yet written message 21 to its database. This lag must not count as a
		// difference.
		expect()
		b.must(b.writeDay(past, func(conn *sqlite3.Conn) error { return conn.Exec("UPDATE counts SET delivered = 0") }))
		expect(past)
		// Delete the day's file, as the runbook advises.
		b.must(b.swapDay(past, false, func() error { return os.Remove(b.Path(past)) }))
		expect()
		b.expectSame(a)
	})
}

func TestBackupIsRestored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		net, dir, cut := &copyNetwork{}, t.TempDir(), false
		backUp := func(n *copyNode, copied int) Backup {
			t.Helper()
			s, err := n.copies.Status(t.Context())
			b := Backup{Dir: dir, Fetch: func(d Day) (io.ReadCloser, error) {
				file, err := n.copies.Export(t.Context(), d)
				if cut {
					n.must(file.Truncate(8192))
				}
				return file, err
			}}
			if err := errors.Join(err, b.Update(s.Inventory)); (err != nil) != cut || b.Copied != copied {
				t.Fatalf("copied days = %d, error = %v; want %d days", b.Copied, err, copied)
			}
			return b
		}
		a, open := net.add(t, "a"), deliveredSteps(21, importNoon)
		net.commit(overlappingSteps(20))
		backUp(a, 2)
		backUp(a, 0)
		a.must(a.Erase(t.Context(), dayAt(importNoon)-1, map[string]int64{deliveredSteps(1, 0)[0].Phone: importNoon}))
		backUp(a, 1)
		net.commit(open[:3])
		cut = true
		backUp(a, 0)
		cut = false
		backUp(a, 1)
		net.commit(open[3:])
		empty := net.add(t, "empty")
		net.commit(deliveredSteps(22, importNoon+9000))
		// The backup holds the only copy of the old messages. Backing up the empty node to the
		// same directory must not destroy that copy.
		for _, from := range []string{backUp(empty, 1).Superseded, dir} {
			to := filepath.Join(empty.cfg.Dir, restoreDir)
			empty.must(os.CopyFS(to, os.DirFS(from)))
			empty.repair(time.Minute)
			empty.must(os.RemoveAll(to))
			empty.repair(time.Minute)
		}
		empty.expect(importNoon-dayMillis, "SELECT count(*) FROM messages", "10")
		empty.expect(importNoon, "SELECT state, count(*) FROM messages GROUP BY 1", "delivered 11 sent 1")
		empty.expectGaps(importNoon, importNoon+4001)
	})
}

// Node "b" erases a phone number and then copies rows from node "a", which still has the
// number. The number must stay erased on "b".
func TestCopyKeepsAnErasure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		net, life := &copyNetwork{}, deliveredSteps(1, importNoon)
		a, b := net.add(t, "a"), net.add(t, "b", "a")
		net.commit(life[:3])
		net.commit(life[3:], b)
		net.commit(deliveredSteps(2, importNoon+9000))
		b.must(errors.Join(b.Sync(t.Context()), b.Erase(t.Context(), dayAt(importNoon), map[string]int64{life[0].Phone: importNoon})))
		b.repair(time.Minute)
		b.expect(importNoon, "SELECT phone, state, length(steps) FROM messages WHERE number = 1", "erased delivered 0")
		a.expect(importNoon, "SELECT phone FROM messages WHERE number = 1", life[0].Phone)
	})
}

// After a recovery, two journals can have different steps of one message.
func TestMergeKeepsTheBetterResultInEitherOrder(t *testing.T) {
	row := func(state string, ended int64, steps, phone, text string) messageRow {
		return messageRow{state: state, ended: ended, steps: []byte(steps), phone: phone, text: text}
	}
	for want, rows := range map[string][2]messageRow{
		"delivered,1 ended\n2 ended\n,138,hi": {row(StateDelivered, 1, "1 ended\n", "", ""), row(StateFailed, 2, "2 ended\n", "138", "hi")},
		"failed,1 ended\n2 call\n,138,":       {row(StateFailed, 1, "1 ended\n", "138", ""), row(StateSent, 0, "2 call\n", "138", "")},
		"waiting,1 call\n2 answer\n,138,":     {row(StateWaiting, 0, "2 answer\n", "138", ""), row(StateSent, 0, "1 call\n", "138", "")},
		"delivered,,erased,":                  {row(StateDelivered, 1, "", ErasedPhone, ""), row(StateSent, 0, "1 call\n", "", "hi")},
	} {
		for i, own := range rows {
			own.indexed = true
			own.merge(rows[1-i])
			if got := fmt.Sprintf("%s,%s,%s,%s", own.state, own.steps, own.phone, own.text); got != want || own.indexed != (own.phone == rows[i].phone) {
				t.Errorf("row %d after the merge = %q, indexed = %t; want %q, and a new index entry for a new phone", i, got, own.indexed, want)
			}
		}
	}
}
