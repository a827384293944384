package outcome

import (
	"testing"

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

func TestReportWithoutAPhoneFitsNoMemberOfABatch(t *testing.T) {
	batch := store.Attempt{ID: 1, Members: []store.Member{{Number: 1, Phone: "13900000001"}, {Number: 2, Phone: "13900000002"}}}
	if _, n := memberOf(&batch, ""); n != 0 {
		t.Errorf("the report belongs to message %d, want none", n)
	}
}
