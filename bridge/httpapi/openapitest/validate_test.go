package openapitest

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/danielgtaylor/huma/v2"
)

type note struct {
	Tags []string  `json:"tags"`
	At   time.Time `json:"at,omitzero"`
}

func notesAPI(t *testing.T) *Validator {
	t.Helper()
	doc := New(huma.Info{Title: "notes", Version: "1"})
	ref, _ := Schema[note](t, doc, map[string]string{"tags": "Labels.", "at": "Creation time."})
	body := &huma.RequestBody{Content: JSON(ref)}
	doc.AddOperation(&huma.Operation{Method: "PUT", Path: "/notes/{id}", RequestBody: body, Responses: map[string]*huma.Response{
		"200": {Content: JSON(ref)},
		"429": {Content: JSON(ref), Headers: map[string]*huma.Header{"Retry-After": {Required: true}}},
	}})
	doc.Webhooks = map[string]*huma.PathItem{"changed": {Post: &huma.Operation{RequestBody: body}}}
	text, err := json.Marshal(doc)
	if err != nil {
		t.Fatal(err)
	}
	v, err := NewValidator(text)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func response(status int, contentType string) *http.Response {
	return &http.Response{
		StatusCode: status, Header: http.Header{"Content-Type": {contentType}},
		Request: httptest.NewRequest("PUT", "/notes/7", nil),
	}
}

func TestBodiesAreValidated(t *testing.T) {
	v := notesAPI(t)
	for body, valid := range map[string]bool{
		`{"tags":[]}`: true, `{"tags":["a"],"at":"2026-01-05T02:00:03Z","new":1}`: true,
		`{"Tags":[]}`: false, `{"tags":null}`: false, `{"tags":[1]}`: false, `{"tags":[],"at":"noon"}`: false, `{`: false,
	} {
		for kind, err := range map[string]error{
			"request":  v.Request("PUT", "/notes/7", []byte(body)),
			"response": v.Response(response(200, jsonType+"; charset=utf-8"), []byte(body)),
			"webhook":  v.Webhook("changed", []byte(body)),
		} {
			if (err == nil) != valid {
				t.Errorf("validating %s %s: error = %v; the body should be valid: %v", kind, body, err, valid)
			}
		}
	}
}

func TestUndocumentedMessagesAreInvalid(t *testing.T) {
	v, body := notesAPI(t), []byte(`{"tags":[]}`)
	for name, err := range map[string]error{
		"unknown status":     v.Response(response(500, jsonType), body),
		"missing header":     v.Response(response(429, jsonType), body),
		"wrong Content-Type": v.Response(response(200, "text/plain"), body),
		"unknown webhook":    v.Webhook("deleted", body),
	} {
		if err == nil {
			t.Errorf("%s: validation succeeded, want an error", name)
		}
	}
	if err := v.Request("POST", "/notes/7", body); !errors.Is(err, ErrNoOperation) {
		t.Errorf("unknown method: error = %v, want ErrNoOperation", err)
	}
}
