package journal

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ncruces/go-sqlite3"
)

// A copyRun copies the periods that this journal lacks (its gaps) from one source. It merges
// rows instead of replacing files. So the import can continue, and the node keeps its own data.
// Two incomplete journals can also complete each other.
//
// A gap is closed only after its rows are copied, so an interrupted run is safe to repeat.
type copyRun struct {
	j      *Journal
	name   string
	source copySource

	// tried holds, for each copied day, the gaps that both journals had afterwards. The day is
	// copied again only if these gaps change. Otherwise a gap that both journals share would
	// cause a new copy in every run.
	tried map[Day]string

	own, theirs Inventory
	gaps        []Gap // the journal's gaps when this run last read them
}

func (r *copyRun) run(ctx context.Context) (err error) {
	if r.theirs, err = r.source.inventory(ctx, copyRequest{}); err != nil {
		return err
	}
	r.gaps = r.j.progress.get().Gaps
	if r.own, err = takeInventory(ctx, r.j); err != nil {
		return err
	}
	if len(r.withoutMessages()) == 0 && !slices.ContainsFunc(r.theirs.Days, r.wanted) {
		return nil
	}
	// Query the source again, and make it import all entries that this journal lacks. The first
	// query did not force an import, because that slows a busy node.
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

// withoutMessages returns the missing periods in which the source has no messages. There is
// nothing to copy for them.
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
	return r.own.overlooked(s) || len(gapsWithin(r.gaps, s.Day.period())) > 0 && r.tried[s.Day] != r.bothGaps(s.Day)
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
			// The local import is ahead of the page. It may have dropped a receipt because the
			// message's row did not exist yet. Copy a newer version of the page to get that
			// receipt. One repetition is enough, because the rows exist now.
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
		select { // pause, so that both nodes have time to process messages
		case <-ctx.Done():
		case <-time.After(min(time.Since(began), time.Second)):
		}
	}
	if err := r.write(ctx, s.Day, func(conn *sqlite3.Conn) error { return raiseImported(conn, s.Imported) }); err != nil {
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

// copyPage fetches one page of rows and merges it. The result "outdated" is true if the local
// file has newer data than the page.
func (r *copyRun) copyPage(ctx context.Context, request copyRequest) (page rowPage, outdated bool, err error) {
	if page, err = r.source.rows(ctx, request); err != nil {
		return page, false, err
	}
	// The local import must first reach the last log entry that the page covers. Otherwise it
	// would later add steps that were already copied.
	lineage := r.own.Position.Lineage
	if err := importUpTo(ctx, r.j, Position{Lineage: lineage, Index: page.Imported[lineage]}); err != nil {
		return page, false, err
	}
	err = r.write(ctx, request.Day, func(conn *sqlite3.Conn) error {
		imported, err := readImported(conn)
		if err != nil {
			return err
		}
		outdated = imported[lineage] > page.Imported[lineage]
		return mergeRows(conn, &r.j.cfg, page.Rows)
	})
	return page, outdated, err
}

func (r *copyRun) write(ctx context.Context, d Day, change func(*sqlite3.Conn) error) (err error) {
	hold, err := r.j.Hold(ctx)
	if err != nil {
		return err
	}
	defer hold.Release()
	defer r.j.noteDamage(d, &err)
	if err := r.j.Faults()[d]; err != nil {
		return err // the local import of this day has failed and must succeed first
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
	if !sameGaps(r.gaps, r.j.progress.get().Gaps) {
		return errors.New("another gap appeared during the copy") // the new gap may affect the copied messages
	}
	err = hold.SetMissing(Gap{Until: lastDay.End()}, subtractGaps(r.gaps, complete))
	r.gaps = r.j.progress.get().Gaps
	return err
}
