package journal

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/ncruces/go-sqlite3"

	"smppbridge/bridge/state"
)

// A copyRun fills the gaps of the local journal from another journal, the source. A gap is a
// period whose records are missing.
//
// The run merges rows instead of replacing files. So the node keeps its own rows, and can store
// new events during the run. Merging also lets two incomplete journals complete each other. A
// gap is closed only after its rows are copied, so an interrupted run is safe to repeat.
type copyRun struct {
	j      *Journal
	name   string
	source copySource
	backup bool // the source is a backup

	// A gap cannot be filled if the source has the same gap. To avoid endless retries, this map
	// records the remaining gaps of both journals for each copied day. The day is copied again
	// only if these gaps change.
	tried map[Day]string

	own, theirs Inventory
	gaps        []Gap // the local journal's gaps, as last read by this run
	losses      int64 // dayFiles.losses at the start

	// refused covers the rows that were not copied, because their numbers belong to other
	// messages here.
	refused map[Day]Gap
}

func (r *copyRun) run(ctx context.Context) (err error) {
	if r.theirs, err = r.source.inventory(ctx, copyRequest{}); err != nil {
		return err
	}
	r.losses, r.refused = r.j.losses.Load(), map[Day]Gap{}
	r.gaps = r.j.progress.get().Gaps
	if r.own, err = takeInventory(ctx, r.j); err != nil {
		return err
	}
	if len(r.withoutMessages()) == 0 && !slices.ContainsFunc(r.theirs.Days, r.wanted) {
		return nil
	}
	// The source may not have imported its latest events into its database yet. So request the
	// inventory again, with AtLeast set. This forces the source to catch up with the local
	// journal. The first request omitted AtLeast, because a forced import slows a busy node.
	if r.theirs, err = r.source.inventory(ctx, copyRequest{AtLeast: r.own.Position}); err != nil {
		return err
	}
	err = r.closeGaps(ctx, r.withoutMessages())
	for _, day := range slices.Backward(r.theirs.Days) {
		if err == nil && r.wanted(day) {
			err = r.copyDay(ctx, day)
		}
	}
	return err
}

// withoutMessages returns the local gaps that can be closed without copying. The source shows
// that no messages arrived in these periods.
func (r *copyRun) withoutMessages() []Gap {
	periods := subtractGaps(r.own.Missing, r.theirs.lacks(Gap{Until: lastDay.End()}))
	for _, s := range r.theirs.Days {
		periods = gapsOutside(periods, s.Day.period())
	}
	return periods
}

func (r *copyRun) wanted(s DaySummary) bool {
	if s.Day < r.own.FirstDay || s.Error != "" || r.own.day(s.Day).Error != "" {
		return false
	}
	if r.backup && r.own.day(s.Day).Digest != s.Digest { // a machine that was set back knows of no gap
		return true
	}
	return r.own.overlooked(s) && !r.j.ofOtherCluster(s, "") || len(gapsWithin(r.gaps, s.Day.period())) > 0 && r.tried[s.Day] != r.bothGaps(s.Day)
}

func (r *copyRun) bothGaps(d Day) string {
	return fmt.Sprint(gapsWithin(r.gaps, d.period()), r.theirs.lacks(d.period()))
}

func (r *copyRun) copyDay(ctx context.Context, s DaySummary) error {
	complete := subtractGaps([]Gap{s.Day.period()}, r.theirs.lacks(s.Day.period()))
	for request := (copyRequest{Day: s.Day}); ; {
		began := time.Now()
		page, outdated, err := r.copyPage(ctx, request)
		if err == nil && outdated {
			// The local journal has imported events that are newer than the page. It drops a
			// receipt event if the message has no local row yet. So copy a newer version of the
			// page, which includes such receipts. One repeat is enough, because the rows exist
			// now.
			request.AtLeast = r.j.Position()
			page, _, err = r.copyPage(ctx, request)
		}
		if err != nil {
			return err
		}
		complete = subtractGaps(complete, page.Missing)
		if request.After = page.Next; page.Next == 0 {
			break
		}
		state.Sleep(ctx, min(time.Since(began), time.Second)) // pause, so that both nodes have time to process messages
	}
	if g, ok := r.refused[s.Day]; ok {
		complete = gapsOutside(complete, g)
		r.j.log.ErrorContext(ctx, "journal did not copy messages whose numbers belong to other messages", "day", s.Day.String(), "from", r.name)
	}
	if err := r.write(ctx, s.Day, func(conn *sqlite3.Conn) error { return raiseImported(conn, r.reachable(s.Imported)) }); err != nil {
		return err
	}
	if err := r.closeGaps(ctx, complete); err != nil {
		return err
	}
	if len(subtractGaps(gapsWithin(r.gaps, s.Day.period()), r.theirs.lacks(s.Day.period()))) == 0 {
		r.tried[s.Day] = r.bothGaps(s.Day)
	}
	r.j.log.InfoContext(ctx, "journal day copied", "day", s.Day.String(), "from", r.name)
	return nil
}

// copyPage fetches one page of rows and merges them into the local journal. The result
// "outdated" is true if the local journal has newer data than the page.
func (r *copyRun) copyPage(ctx context.Context, request copyRequest) (page rowPage, outdated bool, err error) {
	if page, err = r.source.rows(ctx, request); err != nil {
		return page, false, err
	}
	// The page covers the Raft log up to some index. Import this node's own events up to that
	// index before the merge. If they were imported afterwards, they would duplicate events in
	// the copied rows.
	lineage := r.own.Position.Lineage
	if err := importUpTo(ctx, r.j, Position{Lineage: lineage, Index: r.reachable(page.Imported)[lineage]}); err != nil {
		return page, false, err
	}
	err = r.write(ctx, request.Day, func(conn *sqlite3.Conn) error {
		imported, err := readImported(conn)
		if err != nil {
			return err
		}
		outdated = imported[lineage] > page.Imported[lineage]
		highest := r.highestNumber(request.Day)
		return mergeRows(conn, &r.j.cfg, page.Rows, func(own, theirs *messageRow) bool {
			if !own.isOther(theirs) && theirs.number <= highest {
				return true
			}
			g := r.refused[request.Day]
			g.cover(theirs.accepted)
			r.refused[request.Day] = g
			return false
		})
	})
	return page, outdated, err
}

// highestNumber limits the numbers that are copied into day d. A new message would overwrite a
// restored row whose number the cluster has not used yet.
func (r *copyRun) highestNumber(d Day) int64 {
	if !r.backup || r.j.cfg.Cluster == nil || d < dayAt(r.own.Position.Clock) {
		return math.MaxInt64
	}
	return int64(r.j.cfg.Cluster.LastNumber())
}

// reachable returns the source's last log entries, without those that this node will never get.
// A backup has such entries if it is older than the node's last entry, but has a higher index:
// the machine was set back.
func (r *copyRun) reachable(imported map[string]uint64) map[string]uint64 {
	if own := r.own.Position; r.backup && own.Clock > r.theirs.Position.Clock && imported[own.Lineage] > own.Index {
		imported = maps.Clone(imported)
		imported[own.Lineage] = own.Index
	}
	return imported
}

func (r *copyRun) write(ctx context.Context, d Day, change func(*sqlite3.Conn) error) (err error) {
	hold, err := r.j.Hold(ctx)
	if err != nil {
		return err
	}
	defer hold.Release()
	defer r.j.noteDamage(d, &err)
	if err := r.j.Faults()[d]; err != nil {
		return err // the local journal already has an error for this day
	}
	return r.j.writeDay(d, change)
}

func raiseImported(conn *sqlite3.Conn, imported map[string]uint64) error {
	s, _, err := conn.Prepare("INSERT INTO imported VALUES (?, ?) ON CONFLICT DO UPDATE SET last_index = max(last_index, ?2)")
	for lineage, index := range imported {
		if err == nil {
			err = execFields(s, &lineage, new(int64(index)))
		}
	}
	return err
}

// closeGaps records that the journal is complete in these periods.
func (r *copyRun) closeGaps(ctx context.Context, complete []Gap) error {
	hold, err := r.j.Hold(ctx)
	if err != nil {
		return err
	}
	defer hold.Release()
	if !sameGaps(r.gaps, r.j.progress.get().Gaps) || r.losses != r.j.losses.Load() {
		return errors.New("another gap appeared during the copy") // the new gap may affect the copied messages
	}
	err = hold.SetMissing(Gap{Until: lastDay.End()}, subtractGaps(r.gaps, complete))
	r.gaps = r.j.progress.get().Gaps
	return err
}
