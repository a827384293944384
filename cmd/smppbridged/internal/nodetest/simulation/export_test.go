package simulation

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/bridge/journal/refusallog"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/history/lookup"
	"smppbridge/cmd/smppbridged/internal/node"
)

// exportCounts counts the replies that an export had to list, summed over the nodes.
type exportCounts struct{ Checked, AfterPowerLoss, WithSnapshots, Excused int }

// loseUnsyncedNotes cuts a killed node's replies.pending after its last synced line, as a power loss can.
func (s *simulation) loseUnsyncedNotes(n *daemon) {
	s.locked(func() { s.powerLosses++ })
	path := filepath.Join(n.dir, node.JournalName, "replies.pending")
	lines, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return
	}
	check(err)
	var size, synced int
	for line := range bytes.Lines(lines) {
		size += len(line)
		if bytes.Contains(line, []byte(`"Steps":[{`)) {
			synced = size
		}
	}
	check(os.Truncate(path, int64(synced)))
}

// checkExports checks that each node exports each acknowledged reply once, with its time of sending. Only
// a power loss or a snapshot excuses a gap. The export must then name a time from which it is complete.
func (s *simulation) checkExports() {
	hasSnapshots := s.has(shortLog) || s.has(newMember)
	for _, n := range s.members() {
		all := s.export(n, time.Time{})
		if all.Incomplete {
			isExcused := (s.powerLosses > 0 || hasSnapshots) && !all.CompleteSince.IsZero()
			if !isExcused || s.export(n, all.CompleteSince).Incomplete {
				s.t.Errorf("the export of %s has a gap without an excuse or an end: %+v", n.id(), all.ReplyGap)
			}
		}
		s.locked(func() {
			checked := s.checkRows(n, all)
			s.exports.Checked += checked
			if s.powerLosses > 0 {
				s.exports.AfterPowerLoss += checked
			}
			if hasSnapshots {
				s.exports.WithSnapshots += checked
			}
		})
	}
}

// export waits until no push is spooled, and returns all rows.
func (s *simulation) export(n *daemon, since time.Time) (page adminapi.Replies) {
	messages := lookup.Messages{Bridge: n.Bridge, Store: n.Store, Journal: n.Journal, Sync: n.Cluster.Sync}
	req := adminapi.RepliesRequest{Export: true, Unmasked: true, Since: since, Limit: journal.MaxLimit}
	await(time.Minute, sec, func() bool {
		page = must(messages.ExportReplies(context.Background(), n.Refused, req, n.Cluster.Now()))
		return page.Cause != refusallog.GapUncommitted
	})
	return page
}

// checkRows compares an export with the history, and returns the number of replies that it had to have.
// The texts may have expired, so a reply is known by its account, phone and time. The caller holds mu.
func (s *simulation) checkRows(n *daemon, export adminapi.Replies) (checked int) {
	key := func(account, phone string, sent time.Time) string {
		return fmt.Sprint(account, " ", phone, " at ", sent.Sub(s.start))
	}
	rows, least, most := map[string]int{}, map[string]int{}, map[string]int{}
	for _, r := range export.Replies {
		rows[key(r.Account, r.Phone, r.SentAt)]++
	}
	for _, r := range s.replies {
		k := key(s.first.accounts[r.account].name, r.phone, r.sent)
		most[k]++
		switch {
		case r.taken == 0: // It may have been committed without an answer.
		case r.sent.Before(export.CompleteSince):
			s.exports.Excused++
		default:
			least[k]++
			checked++
		}
	}
	for k, count := range rows {
		if count > most[k] {
			s.t.Errorf("the export of %s has %d rows for the %d replies of %s", n.id(), count, most[k], k)
		}
	}
	for k, count := range least {
		if rows[k] < count {
			s.t.Errorf("the export of %s has %d rows for the %d acknowledged replies of %s", n.id(), rows[k], count, k)
		}
	}
	return checked
}

func checkExportsAreReached(t *testing.T, runs []coverage) {
	var sum exportCounts
	for _, r := range runs {
		sum.Checked += r.Exports.Checked
		sum.AfterPowerLoss += r.Exports.AfterPowerLoss
		sum.WithSnapshots += r.Exports.WithSnapshots
		sum.Excused += r.Exports.Excused
	}
	t.Logf("replies in exports: %+v", sum)
	isWeak := sum.Checked <= sum.Excused || sum.AfterPowerLoss == 0 || sum.WithSnapshots == 0
	if len(runs) >= fullSweep && isWeak {
		t.Error("the exports were checked for too few replies")
	}
}
