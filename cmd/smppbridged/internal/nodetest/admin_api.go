package nodetest

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"

	"smppbridge/cmd/internal/adminapi"
)

// ProblemsFor returns the open problems that the user may see.
func ProblemsFor(c UserClient) (list adminapi.Problems) {
	_ = json.Unmarshal([]byte(c.Expect(200, "GET /v1/problems").Body), &list) // Expect reports a failure.
	return list
}

// WantTexts is like BrowsedPage.Shows, for any text.
func WantTexts(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		part, isUnwanted := strings.CutPrefix(part, "!")
		isFound := strings.Contains(text, part)
		switch {
		case isFound && isUnwanted:
			t.Errorf("want no %q in:\n%s", part, text)
		case !isFound && !isUnwanted:
			t.Errorf("want %q in:\n%s", part, text)
		}
	}
}

// Admin sends a request to the admin listener.
func (s *System) Admin(method, path string) (int, string) {
	s.T.Helper()
	return Request(s.T, method, "http://"+s.HTTPAddr.String()+path, "")
}

// Push sends a POST request to the callback listener, where providers post their delivery
// reports.
func (s *System) Push(path, body string) (code int, answer string) {
	s.T.Helper()
	return Request(s.T, http.MethodPost, "http://"+s.CallbackAddr.String()+path, body)
}

// Decoded gets and decodes a JSON document from the admin listener.
func Decoded[T any](s *System, path string) (v T) {
	s.T.Helper()
	code, body := s.Admin(http.MethodGet, path)
	if code != http.StatusOK {
		s.T.Fatalf("GET %s: status = %d, want 200", path, code)
	}
	if err := json.Unmarshal([]byte(body), &v); err != nil {
		s.T.Fatalf("%s: %v", path, err)
	}
	return v
}

// ImportAll waits until the node's journal (its message history) has recorded all committed
// changes.
func (s *System) ImportAll() {
	s.Sync()
	Want(s.T, "journal.Sync error", s.Journal.Sync(s.T.Context()), nil)
}

// Gauge returns the value of a metric without labels.
func (s *System) Gauge(name string) float64 {
	s.T.Helper()
	families, err := s.Registry.Gather()
	if err != nil {
		s.T.Fatal(err)
	}
	for _, f := range families {
		if f.GetName() == name {
			return f.GetMetric()[0].GetGauge().GetValue()
		}
	}
	s.T.Fatalf("the metric %s is missing", name)
	return 0
}

// AdminRequest returns the status and body of a request to the admin listener.
func (s *System) AdminRequest(method, target, body string) (int, string) {
	return Request(s.T, method, "http://"+s.HTTPAddr.String()+target, body)
}

// RequestJSON sends a request to the admin listener, decodes the response and returns the status.
func (s *System) RequestJSON(method, path, body string, answer any) int {
	s.T.Helper()
	status, said := Request(s.T, method, "http://"+s.HTTPAddr.String()+path, body)
	if err := json.Unmarshal([]byte(said), answer); err != nil {
		s.T.Fatal(err)
	}
	return status
}

// SearchMessages posts a query to /v1/messages/{verb}. The response must report no gap in the journal.
func SearchMessages[T any](s *System, verb, body string) (v T) {
	s.T.Helper()
	code, answer := Request(s.T, http.MethodPost, "http://"+s.HTTPAddr.String()+"/v1/messages/"+verb, body)
	if code != http.StatusOK || json.Unmarshal([]byte(answer), &v) != nil {
		s.T.Fatalf("%s: response = %d %s, want 200 and JSON", verb, code, answer)
	}
	WantTexts(s.T, answer, `"missing": []`)
	return v
}

// AwaitSteps waits until the message's history contains all the given steps (space-separated
// event names). It returns the message.
func AwaitSteps(s *System, id, steps string) (m adminapi.Message) {
	s.T.Helper()
	s.Eventually("the message's history contains the steps "+steps, func() bool {
		m = Decoded[adminapi.Message](s, "/v1/messages/"+id+"?wait=true")
		left := steps
		for _, e := range m.Steps {
			left = strings.Replace(left, e.Step, "", 1)
		}
		return strings.TrimSpace(left) == ""
	})
	return m
}

// AwaitProblem waits for a problem with this full name, about any object.
func (s *System) AwaitProblem(name string) {
	s.T.Helper()
	s.Eventually(name+" is listed", func() bool {
		return slices.ContainsFunc(Decoded[adminapi.Problems](s, "/v1/problems").Problems, func(p adminapi.Problem) bool { return p.Name == name })
	})
}

// MustRequest sends a request to the admin listener, checks the status and decodes the response.
func (s *System) MustRequest(method, path, body string, want int, into any) {
	s.T.Helper()
	code, text := Request(s.T, method, "http://"+s.HTTPAddr.String()+path, body)
	if code != want {
		s.T.Fatalf("%s %s: response = %d %s, want status %d", method, path, code, text, want)
	}
	if into != nil {
		if err := json.Unmarshal([]byte(text), into); err != nil {
			s.T.Fatalf("%s: %v", path, err)
		}
	}
}

// ListsProblem reports whether the object has a problem. The name lacks the prefix "Smppbridge".
func ListsProblem(list adminapi.Problems, name, object string) bool {
	return slices.ContainsFunc(list.Problems, func(p adminapi.Problem) bool { return p.Name == "Smppbridge"+name && p.Object == object })
}

// AwaitProblem waits until [ListsProblem] is true for the node's problems.
func AwaitProblem(s *System, name, object string) {
	s.T.Helper()
	s.Eventually("the problem "+name+" "+object, func() bool { return ListsProblem(Decoded[adminapi.Problems](s, "/v1/problems"), name, object) })
}
