package operationtest

import (
	"encoding/json"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

type otlpSpan struct{ TraceID, SpanID, ParentSpanID, Name string }

// An otlpReceiver is a fake OpenTelemetry collector. It records the spans that the nodes
// export.
type otlpReceiver struct {
	mu     sync.Mutex
	bodies string
	spans  []otlpSpan
}

func (o *otlpReceiver) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	var request struct {
		ResourceSpans []struct{ ScopeSpans []struct{ Spans []otlpSpan } }
	}
	if body, _ := io.ReadAll(r.Body); json.Unmarshal(body, &request) == nil {
		o.mu.Lock()
		defer o.mu.Unlock()
		o.bodies += string(body)
		o.spans = append(o.spans, request.ResourceSpans[0].ScopeSpans[0].Spans...)
	}
}

func (o *otlpReceiver) all() []otlpSpan {
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.Clone(o.spans)
}

// tree formats the descendants of a span. For example, "a[b c]" means that span a has the
// children b and c. Each span name is cut to its first word.
func (o *otlpReceiver) tree(trace, parent string) string {
	var names []string
	for _, s := range o.all() {
		if s.ParentSpanID == parent && (trace == "" || s.TraceID == trace) {
			names = append(names, strings.TrimSuffix(strings.Fields(s.Name)[0]+"["+o.tree(s.TraceID, s.SpanID)+"]", "[]"))
		}
	}
	slices.Sort(names)
	return strings.Join(names, " ")
}

func withTraces(t *testing.T, collector http.Handler, percent string) func(*node.Options) {
	server := ServeHTTP(t, collector)
	return func(o *node.Options) {
		o.Traces.Endpoint = server.URL + "/v1/traces"
		o.Policy = append(o.Policy, "\ntraces: {client_rate: 100, percent: "+percent+"}\n"...)
	}
}

const wholeTrace = "submit_sm[SendSms SmsReport commit deliver_sm]"

func TestSpansOnThreeNodes(t *testing.T) {
	t.Parallel()
	const trace, parent = "7d1c52a09be34f68a1c05e92d7b3f41", "5b2e9c07a41d86f3"
	traceparent := func(digit string) string { return "00-" + trace + digit + "-" + parent + "-01" }
	tlv := func(v string) func(*smpp.SubmitSM) {
		return func(m *smpp.SubmitSM) { m.TLVs = m.TLVs.With(0x1404, v) }
	}
	var o otlpReceiver
	f := StartThree(t, DevAccounts(t), withTraces(t, &o, "0"))
	leader, follower := f.Leader()
	follower.Eventually("the cluster version is raised", func() bool { return follower.Store.ClusterVersion() == store.Version })
	c, app := follower.Bind("test", smpp.Transceiver), NewApplication(follower, "test")

	receipt := c.Receipt(c.MustSubmit("13900000001", "private", tlv(traceparent("1"))))
	_, echoed := receipt.PDU.TLVs.Get(0x1404)
	Want(t, "the receipt contains the traceparent TLV", echoed, false)
	c.Receipt(c.MustSubmit("13900000002", "private", tlv("private")))
	id := app.Send(SMSWithRef, "traceparent: "+traceparent("2")).ID()
	Want(t, "id of the repeated request", app.Send(SMSWithRef, "traceparent: "+traceparent("3")).ID(), id)
	c.Submit("12", "private", tlv(traceparent("4")))
	app.Send(PlainSMSTo(`"12"`), "traceparent: "+traceparent("4"))
	for _, part := range []string{"\x01", "\x02"} {
		id = c.MustSubmit("13900000003", "private", tlv(traceparent("5")), func(m *smpp.SubmitSM) {
			m.ESMClass, m.ShortMessage = 0x40, "\x05\x00\x03\x07\x02"+part+m.ShortMessage
		})
	}
	c.Receipt(id)
	leader.Eventually("19 spans", func() bool { return len(o.all()) >= 19 })
	follower.HangUp()
	for _, s := range f.Nodes {
		s.Stop() // A node exports its remaining spans when it stops.
	}
	Want(t, "spans", len(o.all()), 19)
	lines, _ := os.ReadFile(filepath.Join(leader.Opts.DataDir, "log", "messages.log"))
	Want(t, "message log lines with a trace id", strings.Count(string(lines), `"trace_id":"`+trace), 3)
	Want(t, "SMPP trace", o.tree(trace+"1", parent), wholeTrace)
	Want(t, "HTTP trace", o.tree(trace+"2", parent), "POST[SendSms SmsReport commit]")
	Want(t, "trace of refusals", o.tree(trace+"4", parent), "POST submit_sm")
	Want(t, "trace of a long message", o.tree(trace+"5", parent), wholeTrace+" submit_sm[commit deliver_sm]")
	for _, secret := range []string{"private", "13900000001", "13900000003", "13800138000", Password} {
		Want(t, "spans contain "+secret, strings.Contains(o.bodies, secret), false)
	}
}

func TestSpansWithoutContextOrJournal(t *testing.T) {
	t.Parallel()
	var o otlpReceiver
	f := StartThree(t, withTraces(t, &o, "100"), func(o *node.Options) { o.Journal.Enabled = false })
	_, follower := f.Leader()
	c := follower.Bind("test", smpp.Transceiver)
	c.Receipt(c.MustSubmit(Phone, "private"))
	follower.Eventually("5 spans", func() bool { return len(o.all()) >= 5 })
	Want(t, "trace", o.tree("", ""), wholeTrace)
}
