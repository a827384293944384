package outcome

import (
	"context"
	"fmt"
	"time"

	"smppbridge/bridge/state"
	"smppbridge/store"
)

// A delivery report can be committed before the answer to its call is. The store keeps such a report until one of two
// searches finds its message.
//
// If the report was committed last, the leader's store already has the answer. The leader finds the message when it
// looks at new reports (adoptNew). If the answer was committed last, the node that had it committed looks for reports
// with its BizId (Adopt). That node may lag behind, or die first, so the leader also looks at all kept reports with a
// known BizId.
//
// Only the leader's searches are certain to succeed: any other node may not have applied both commands yet.
const (
	earlyEvery = time.Second // between two looks at new reports
	earlyAll   = 10          // looks at new reports for each look at all of them
	earlyMost  = 256         // reports read at a time
)

// adoptEarly matches early reports with their messages while this node leads.
func (o *Outcomes) adoptEarly(ctx context.Context) error {
	seen, n := uint64(0), 0 // a new leader begins with the oldest one
	var marks [3]uint64     // seen at the last looks at all reports, oldest first
	return state.Every(ctx, earlyEvery, nil, func() {
		n++
		if n%earlyAll == 0 { // Adopt misses ids in another spelling, so recent reports are read again
			seen, marks = marks[0], [3]uint64{marks[1], marks[2], seen}
		}
		var err error
		if seen, err = o.adoptNew(ctx, seen); err == nil && n%earlyAll == 0 {
			err = o.Adopt(ctx, o.node.Store.OrphansAnswered())
		}
		if err != nil && ctx.Err() == nil {
			o.node.Log.WarnContext(ctx, "apply early reports", "err", err)
		}
	})
}

// adoptNew looks at the kept reports after seen. It returns the last one that it has looked at.
func (o *Outcomes) adoptNew(ctx context.Context, seen uint64) (uint64, error) {
	for ctx.Err() == nil {
		list, err := o.node.Store.OrphansAfter(seen, earlyMost)
		if err != nil || len(list) == 0 {
			return seen, err
		}
		last := list[len(list)-1].Orphan
		cmd := &store.Report{}
		for _, r := range list {
			if r.Attempt, r.Number = o.attempts.find(&r); r.Number != 0 {
				cmd.Reports = append(cmd.Reports, r)
			}
		}
		if len(cmd.Reports) > 0 {
			if err := o.CommitReports(ctx, cmd); err != nil {
				return seen, fmt.Errorf("kept reports up to %d: %w", last, err)
			}
		}
		seen = last
	}
	return seen, nil
}
