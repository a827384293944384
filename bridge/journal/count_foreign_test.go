package journal

import (
	"fmt"
	"testing"

	"smppbridge/store"
)

func TestCountReadsOnlyTheErrsOfSMPPRoutes(t *testing.T) {
	r := newSearchRig(t, t.TempDir())
	r.cfg.MayUseSMSC = func(_ uint64, route string) bool { return route != "cloud" }
	for i, m := range []store.Step{
		{Route: "smsc", Err: "031", Code: "UNDELIV:031"},
		{Route: "smsc", Err: "031", Code: "ESME_RINVDFTMSGID"},
		{Route: "cloud", Err: "031", Code: "isv.SMS_TEMPLATE_ILLEGAL"},
		// These would count as foreign if they were read.
		{Route: "cloud", Err: "101", Code: "UNDELIV:101"},
		{Err: "107", Code: "UNDELIV:107"},
	} {
		m.Number, m.Ending = store.Number(i+1), store.EndRejected
		r.add(m)
	}
	r.commitAndImport()
	for _, by := range [][]string{{"err"}, {"hour", "err"}} {
		got := ""
		for _, g := range r.count(Filter{Since: searchDay.Start()}, by...).Groups {
			got += fmt.Sprintf("%s:%d/%d ", g.Key["err"], g.ForeignErrs, g.Failed)
		}
		if want := "031:1/3 101:0/1 107:0/1 "; got != want {
			t.Errorf("foreign errs and failures by %v = %q, want %q", by, got, want)
		}
	}
}
