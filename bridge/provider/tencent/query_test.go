package tencent

import (
	"errors"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/bridge/provider/sim/tencentsim"
	"smppbridge/store"
)

func (r *rig) query(bizID, outID string, begun time.Time) provider.Found {
	r.t.Helper()
	found, err := r.Query(r.t.Context(), provider.Query{Route: "r", International: testPhone, BizID: bizID, OutID: outID, Begun: begun})
	check(r.t, err)
	return found
}

func TestQueryFindsAReportAmongHundreds(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for range 250 {
		r.send()
		r.unix.Add(1)
	}
	for _, i := range []int{0, 120, 249} {
		sms := r.sim.Ledger()[i]
		found := r.query(sms.SerialNo, "out-1", sms.SentAt)
		want(t, "state and delivery time", []any{found.Ending, found.DoneAt}, []any{store.EndDelivered, sms.SentAt})
	}
}

func TestQueryAfterALostAnswer(t *testing.T) {
	for _, enabled := range []bool{false, true} {
		r := newRig(t, func(c *tencentsim.Config) { c.QueryContext, c.ReportDelay = enabled, time.Minute })
		r.inject(aliyunsim.Fault{Kind: aliyunsim.FaultDrop, Executed: true})
		want(t, "outcome", r.send().Kind, store.OutcomeUncertain)
		want(t, "Found.Known before the report exists", r.query("", "out-1", time.Time{}).Known, false)
		r.unix.Add(60)
		want(t, "Found.Final after the report exists", r.query("", "out-1", time.Time{}).Final, enabled)
		want(t, "Found.Known for a different OutID", r.query("", "out-2", time.Time{}).Known, false)
	}
}

func TestRecordOfALostAnswer(t *testing.T) {
	t.Parallel()
	r := newRig(t, func(c *tencentsim.Config) { c.ReportDelay = time.Minute })
	begun := r.now()
	ask := func(others ...provider.OtherCall) []any {
		f, err := r.Query(t.Context(), provider.Query{Route: "r", International: testPhone, OutID: "lost", Begun: begun, Others: others})
		check(t, err)
		return []any{f.Known, f.Final, f.Err}
	}
	want(t, "without a record", ask(), "[false false ]")
	other := provider.OtherCall{BizID: r.send().BizID, Begun: begun}
	want(t, "with only the record of another call", ask(other), "[false false ]")
	r.unix.Add(31)
	r.send()
	want(t, "with two unexplained records", ask(), "[false false ]")
	want(t, "with another lost answer", ask(other, provider.OtherCall{Begun: begun.Add(time.Minute)}), "[false false ]")
	want(t, "while the SMS is on its way", ask(other), "[true false ]")
	r.unix.Add(600)
	want(t, "after the delivery", ask(other, provider.OtherCall{Begun: r.now()}), "[true true 000]")
	r.inject(aliyunsim.Fault{Kind: aliyunsim.FaultGateway, Action: recordsAction, Code: "AuthFailure.UnauthorizedOperation"})
	want(t, "without the permission", ask(other), "[false false ]")
}

func TestRecordOfARefusal(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	unapproved := func(c *provider.Call) { c.Template = "999" }
	answer := r.send(unapproved)
	refused := answer.Outcome(0)
	f := r.query("", "lost", r.now())
	want(t, "result", []any{f.Final, f.Ending, f.Code, f.Err}, []any{true, store.EndRejected, refused.Code, refused.Err})
	r.send()
	want(t, "Found.Known with a refused and a sent record", r.query("", "lost", r.now()).Known, false)
}

func TestMissingPermissionsDifferFromOutages(t *testing.T) {
	r := newRig(t)
	for code, denied := range map[string]bool{"AuthFailure.UnauthorizedOperation": true, "InternalError": false} {
		r.inject(aliyunsim.Fault{Kind: aliyunsim.FaultGateway, Action: "*", Code: code})
		_, err := r.Query(t.Context(), provider.Query{Route: "r", International: testPhone, OutID: "o"})
		if err == nil || errors.Is(err, provider.ErrCannotAsk) != denied {
			t.Errorf("%s: unexpected query error %v", code, err)
		}
		if _, err = r.Catalog(t.Context(), "r"); err == nil || errors.Is(err, provider.ErrCatalogDenied) != denied {
			t.Errorf("%s: unexpected catalog error %v", code, err)
		}
	}
}

func TestCatalogMergesAllPages(t *testing.T) {
	r := newRig(t, func(c *tencentsim.Config) {
		for i := range 200 {
			c.Templates = append(c.Templates, tencentsim.Template{ID: uint64(2000000 + i), International: 3, Status: i%4 - 1})
		}
		c.Signatures[1].Status = -1
	})
	catalog, err := r.Catalog(t.Context(), "r")
	check(t, err)
	states := map[provider.AuditState]int{}
	for _, template := range catalog.Templates {
		states[template.State]++
	}
	want(t, "number of templates in each state", states, "map[passed:53 pending:100 rejected:50]")
	want(t, "text of the international template", catalog.Templates[2].Text, "Your code is {1}.")
	want(t, "signatures", catalog.Signatures, "[{速通银行 passed  false false} {速通银行 rejected  true false}]")
}
