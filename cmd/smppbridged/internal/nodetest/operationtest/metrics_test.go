package operationtest

import (
	"fmt"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/bridge/provider/sim/aliyunsim"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

// All documented metrics must exist and pass the Prometheus linter. Labels must not contain
// arbitrary input from an ESME or a provider. Otherwise the number of time series could grow
// until the node runs out of memory.
func TestMetrics(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		hostileTraffic(s, 1)
		problems, err := testutil.GatherAndLint(s.Registry)
		if err != nil || len(problems) > 0 {
			t.Errorf("metric lint problems = %v, error = %v; want none", problems, err)
		}
		list, err := os.ReadFile("../../../../../configs/testdata/metrics.txt")
		if err != nil {
			t.Fatal(err)
		}
		_, text := s.Admin(http.MethodGet, "/metrics")
		for name := range strings.FieldsSeq(string(list)) {
			if !strings.Contains(text, "\n# TYPE "+name+" ") {
				t.Errorf("the metric %s is missing", name)
			}
		}
		s.Eventually("the node has fetched the provider's template list", func() bool {
			_, text := s.Admin(http.MethodGet, "/metrics")
			return strings.Contains(text, "\nsmppbridge_bridge_catalog_age_seconds{")
		})
		before := series(s)
		for _, series := range before {
			if !strings.HasPrefix(series, "smppbridge_build_info{") && privateLabel.MatchString(templateLabel.ReplaceAllString(series, "")) {
				t.Errorf("%s has a label with unbounded values", series)
			}
		}
		hostileTraffic(s, 2)
		for _, series := range series(s) {
			if !slices.Contains(before, series) {
				t.Errorf("unexpected new series %s; one of its labels may have unbounded values", series)
			}
		}
		for series, least := range map[string]string{
			`smppbridge_bridge_submits_total{account="test",status="ESME_ROK"}`:                        "[1-9]",
			`smppbridge_bridge_submits_total{account="otp",status="ESME_RINVDFTMSGID"}`:                "2",
			`smppbridge_smpp_responses_total{command="bind_transceiver_resp",status="ESME_RINVSYSID"}`: "2",
			`smppbridge_aliyun_calls_total{code="other",route="sim"}`:                                  "2",
			`smppbridge_aliyun_reports_total{result="forbidden"}`:                                      "2",
			`smppbridge_cluster_leader`:                                                                "1",
			`smppbridge_bridge_receipts_total{result="delivered"}`:                                     "[1-9]",
			`smppbridge_smpp_responses_total{command="deliver_sm_resp",status="other"}`:                "2",
			`smppbridge_smpp_pdus_total{command="other",direction="in"}`:                               "2",
		} {
			at := regexp.MustCompile(`(?m)^` + regexp.QuoteMeta(series) + " " + least)
			// The test polls, because the node updates some counters with a short delay.
			s.Eventually(series+" is "+least, func() bool {
				_, text := s.Admin(http.MethodGet, "/metrics")
				return at.MatchString(text)
			})
		}
	})
}

// privateLabel matches two kinds of forbidden label value. One kind has five digits in a row,
// like a phone number. The other contains a word that hostileTraffic sends.
var privateLabel = regexp.MustCompile(`\{.*(\d{5}|hostile|NEW|private).*\}`)

// templateLabel matches the label "template". This label is allowed, because its values come
// from the policy.
var templateLabel = regexp.MustCompile(`template="SMS_10000000[0-9]"`)

// bucketBound matches a histogram's "le" label, which has fixed values.
var bucketBound = regexp.MustCompile(`(_bucket\{.*)le="[^"]*"`)

// hostileTraffic gives the node unexpected input over SMPP, in the provider's responses and on
// the callback port. Each n produces different input.
func hostileTraffic(s *System, n int) {
	s.T.Helper()
	stranger := DialESME(s.T, s.SMPPAddr.String())
	Want(s.T, "bind status", stranger.Bind(smpp.Transceiver, fmt.Sprint("hostile-", n), fmt.Sprint("no-", n)), smpp.StatusInvSysID)
	stranger.Close()
	c := s.Bind("test", smpp.Transceiver)
	otp := s.Bind("otp", smpp.Transmitter)
	defer s.HangUp()
	c.SendRaw(smpp.AppendHeader(nil, smpp.CommandID(0x00010000+n), 0, 77))
	if h, _ := c.Take(); h.ID != smpp.GenericNackID {
		s.T.Fatalf("response to an unknown command_id = %s, want generic_nack", h.ID)
	}
	st, _ := otp.Submit(Phone, fmt.Sprint("private ", n))
	Want(s.T, "status for a text without a template", st, smpp.StatusInvDftMsgID)

	s.Fault(aliyunsim.Fault{Kind: aliyunsim.FaultBusiness, Code: fmt.Sprint("isv.NEW_", n), Count: 1})
	rejected := c.MustSubmit(fmt.Sprintf("137%08d", n), "private")
	Want(s.T, "receipt state", c.Receipt(rejected).State, smpp.StateRejected)
	s.Push(fmt.Sprintf("/callback/hostile-%d/smsreport", n), "[]")

	last := c.MustSubmit(fmt.Sprintf("136%08d", n), "private")
	for { // Answer the receipt with a non-standard status.
		if h, p := c.Next(); p.CommandID() == smpp.DeliverSMID {
			c.Respond(h.Sequence, smpp.Status(0x400+n), &smpp.DeliverSMResp{})
			break
		}
	}
	s.Eventually("the receipt has left the outbox", func() bool { return s.State(last) == store.StateFinal && s.Store.Figures().Outbox == 0 })
}

// series lists the series of /metrics, without their values.
func series(s *System) (list []string) {
	s.T.Helper()
	_, text := s.Admin(http.MethodGet, "/metrics")
	for line := range strings.Lines(text) {
		if i := strings.LastIndexByte(line, ' '); strings.HasPrefix(line, "smppbridge_") && i > 0 {
			list = append(list, bucketBound.ReplaceAllString(line[:i], "$1"))
		}
	}
	return list
}
