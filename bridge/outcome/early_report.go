package outcome

import (
	"context"
	"fmt"
	"time"

	"smppbridge/bridge/state"
)

// A delivery report can arrive before the API's answer to the call is committed. That answer
// contains the BizId, which is the provider's ID for the call. The store keeps such an early
// report until one of three searches finds its message:
//
//   - The leader scans new reports (adoptNew). This finds reports that were committed after the
//     answer.
//   - The node that commits an answer looks for reports with the same BizId (Adopt). This finds
//     reports that were committed before the answer.
//   - The leader scans all early reports whose BizId is known. This is needed because the node
//     that committed the answer may lag or crash.
//
// Only the leader's searches are reliable. A follower might not have applied both the report
// and the answer yet.
const (
	earlyEvery      = time.Second // interval between scans of new reports
	earlyAll        = 10          // every tenth scan also covers older reports
	maxEarlyReports = 256         // maximum number of reports per read
)

// adoptEarly matches early reports with their messages while this node leads.
//
// During a change of leader, a report without an OutId can wait 10 s for the scan of older reports.
func (o *Outcomes) adoptEarly(ctx context.Context) error {
	seen, n := uint64(0), 0 // a new leader starts at the oldest report
	// Every tenth scan records its position in marks. The oldest position comes first.
	var marks [3]uint64
	return state.Every(ctx, earlyEvery, nil, func() {
		n++
		if n%earlyAll == 0 { // Reread the recent reports with adoptNew. The call to Adopt below is not enough, because it needs an exact BizId match.
			seen, marks = marks[0], [3]uint64{marks[1], marks[2], seen}
		}
		var err error
		if seen, err = o.adoptNew(ctx, seen); err == nil && n%earlyAll == 0 {
			err = o.Adopt(ctx, o.node.Store.OrphansAnswered())
		}
		if err != nil && ctx.Err() == nil {
			o.node.Log.WarnContext(ctx, "cannot apply early delivery reports", "err", err)
		}
	})
}

// adoptNew matches the early reports after the given position. It returns the position of the
// last report that it read.
func (o *Outcomes) adoptNew(ctx context.Context, seen uint64) (uint64, error) {
	for ctx.Err() == nil {
		list, err := o.node.Store.OrphansAfter(seen, maxEarlyReports)
		if err != nil || len(list) == 0 {
			return seen, err
		}
		last := list[len(list)-1].Orphan
		if err := o.commitMatching(ctx, list); err != nil {
			return seen, fmt.Errorf("commit early reports up to position %d: %w", last, err)
		}
		seen = last
	}
	return seen, nil
}
