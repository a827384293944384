package doctor

import (
	"strings"
	"testing"

	"smppbridge/bridge/operator"
	"smppbridge/cmd/internal/policytext"
)

func TestSMPPRouteWithoutQPSIsAWarning(t *testing.T) {
	doc := []byte(`routes:
  - {name: api}
  - {name: limited, kind: smpp, endpoint: "127.0.0.1:1", credentials: c, qps: 20}
  - {name: explicit, kind: smpp, endpoint: "127.0.0.1:1", credentials: c, qps: 1000}
  - {name: forgotten, kind: smpp, endpoint: "127.0.0.1:1", credentials: c}
`)
	d := doctor{policy: policytext.Parse(doc), policySource: doc}
	d.checkRouteRates()
	if len(d.findings) != 1 || d.findings[0].Result != Warn || !strings.Contains(d.findings[0].Text, "route forgotten") {
		t.Errorf("findings = %v, want one warning, about the route forgotten", d.findings)
	}
}

func TestPollingIsAWarningOnlyBesideAQueue(t *testing.T) {
	for doc, want := range map[string]string{
		`{routes: [{name: r}]}`: OK,
		`{routes: [{name: r}], queues: [{name: q, incoming: replies}]}`:          OK,
		`{routes: [{name: r}], queues: [{name: q, reports: reports}]}`:           Warn,
		`routes: [{name: r, kind: tencent, tencent: {app_id: "1"}}]`:             OK,
		`routes: [{name: r, kind: tencent, tencent: {app_id: "1", pull: true}}]`: Warn,
	} {
		d := doctor{policy: policytext.Parse([]byte(doc)), sources: map[string]string{"r": operator.ReportsAsked}}
		d.checkReports()
		if len(d.findings) != 1 || d.findings[0].Result != want {
			t.Errorf("%s: findings = %v, want one with the result %s", doc, d.findings, want)
		}
	}
}

func TestMissingReplyQueueIsAWarningOnlyBesidePromotions(t *testing.T) {
	const advert = `templates: [{code: SMS_1, class: promotion, text: sale}]`
	for doc, want := range map[string]string{
		`{routes: [{name: r}], templates: [{code: SMS_1, class: notice, text: hi}]}`:                        OK,
		`{routes: [{name: r}], ` + advert + `}`:                                                             Warn,
		`{routes: [{name: r}], queues: [{name: q, reports: reports}], ` + advert + `}`:                      Warn,
		`{routes: [{name: r}], queues: [{name: q, incoming: replies, credentials: other}], ` + advert + `}`: Warn,
		`{routes: [{name: r}], queues: [{name: q, incoming: replies}], ` + advert + `}`:                     "",
		`{routes: [{name: r, kind: tencent, tencent: {app_id: "1"}}], ` + advert + `}`:                      "",
	} {
		d := doctor{policy: policytext.Parse([]byte(doc))}
		d.checkReplies(t.Context())
		var got string
		for _, f := range d.findings {
			got += f.Result
		}
		if got != want {
			t.Errorf("%s: findings = %v, want the result %q", doc, d.findings, want)
		}
	}
}
