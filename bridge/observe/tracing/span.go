package tracing

import (
	"encoding/json"
	"strings"
)

// These are values of SpanKind and StatusCode in OTLP.
const (
	kindInternal = 1
	kindServer   = 2
	kindClient   = 3
	kindConsumer = 5

	statusError = 2
)

// ids identifies a span. OTLP/JSON encodes both ids in hexadecimal.
type ids struct {
	TraceID string `json:"traceId"`
	SpanID  string `json:"spanId"`
}

type span struct {
	ids
	Parent     string      `json:"parentSpanId,omitempty"`
	Name       string      `json:"name"`
	Kind       int         `json:"kind"`
	Start      int64       `json:"startTimeUnixNano,string"`
	End        int64       `json:"endTimeUnixNano,string"`
	Attributes []attribute `json:"attributes"`
	Links      []ids       `json:"links,omitempty"`
	Status     struct {
		Code int `json:"code,omitempty"`
	} `json:"status"`
}

type attribute struct {
	Key   string `json:"key"`
	Value value  `json:"value"`
}

type value struct {
	String string `json:"stringValue,omitempty"`
	Int    string `json:"intValue,omitempty"`
}

// newSpan returns a span with the given times in Unix ns.
func newSpan(id ids, parent string, start, end int64) *span {
	s := &span{ids: id, Parent: parent, Start: min(start, end), End: end, Attributes: make([]attribute, 0, 4)}
	s.set("messaging.system", "smpp")
	return s
}

// set adds an attribute unless its value is empty. The value may be a substring of a large Raft
// log entry. It is copied so that the span does not keep that entry in memory.
func (s *span) set(key, v string) {
	if v != "" {
		s.Attributes = append(s.Attributes, attribute{key, value{String: strings.Clone(v)}})
	}
}

func (s *span) fail(errorType string) {
	s.Status.Code = statusError
	s.set("error.type", errorType)
}

// encode returns the spans as an OTLP ExportTraceServiceRequest in JSON.
func encode(node string, spans []*span) ([]byte, error) {
	type object = map[string]any
	return json.Marshal(object{"resourceSpans": []object{{
		"resource": object{"attributes": []attribute{
			{"service.name", value{String: "smppbridge"}},
			{"service.instance.id", value{String: node}},
		}},
		"scopeSpans": []object{{"scope": object{"name": "smppbridge"}, "spans": spans}},
	}}})
}
