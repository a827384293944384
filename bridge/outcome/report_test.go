package outcome

import (
	"testing"
	"time"

	"smppbridge/store"
)

// The first report was read before the answer to its call was stored, and is committed after it.
func TestEarlyReportIsMatchedAfterItsCommit(t *testing.T) {
	inRig(t, "before a matched report", func(t *testing.T, r *rig) {
		m := rigMessage()
		early, usual := r.call("api", acceptedAs("7^0"), m), r.call("api", acceptedAs("8^0"), m)
		err := r.CommitReports(t.Context(), &store.Report{Reports: []store.DeliveryReport{
			{BizID: early.BizID, Phone: m.Phone, Ending: store.EndDelivered},
			{Number: usual.Members[0].Number, Attempt: usual.ID, Ending: store.EndDelivered},
		}})
		if got := r.item(early.Members[0].Number).Status.Ending; got != store.EndDelivered || err != nil {
			t.Errorf("end = %v, err = %v; want delivered and no error", got, err)
		}
	})
}

// During a stream of submits, a Finish command is answered before the store shows its BizId.
func TestEarlyReportIsMatchedBeforeTheStoreShowsTheFinish(t *testing.T) {
	for name, search := range map[string]func(*rig) error{
		"Adopt": func(r *rig) error { return r.Adopt(r.t.Context(), []string{"7^0"}) },
		"the leader's scan": func(r *rig) error {
			_, err := r.adoptNew(r.t.Context(), 0)
			return err
		},
	} {
		inRig(t, name, func(t *testing.T, r *rig) {
			m := rigMessage()
			running := r.call("api", store.Outcome{}, m)
			r.apply(&store.Report{Reports: []store.DeliveryReport{{BizID: "7^0", Phone: m.Phone, Ending: store.EndDelivered}}})
			r.cluster.ShowLate(time.Second)
			r.apply(&store.Finish{Outcomes: []store.Outcome{{Attempt: running.ID, Kind: store.OutcomeAccepted, BizID: "7^0"}}})
			err := search(r)
			time.Sleep(2 * time.Second)
			if got := r.item(running.Members[0].Number).Status.Ending; got != store.EndDelivered || err != nil {
				t.Errorf("end = %v, err = %v; want delivered and no error", got, err)
			}
		})
	}
}

func TestReportWithoutAPhoneFitsNoMemberOfABatch(t *testing.T) {
	batch := store.Attempt{ID: 1, Members: []store.Member{{Number: 1, Phone: "13900000001"}, {Number: 2, Phone: "13900000002"}}}
	if _, n := memberOf(&batch, ""); n != 0 {
		t.Errorf("the report belongs to message %d, want none", n)
	}
}
