package openapitest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"mime"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/santhosh-tekuri/jsonschema/v6"
)

// ErrNoOperation is returned if the OpenAPI document has no operation for a method and path.
var ErrNoOperation = errors.New("the OpenAPI document has no such operation")

// documentURL identifies the document in the schema compiler.
const documentURL = "urn:openapi"

// A Validator checks HTTP messages against a document. It is safe for concurrent use.
type Validator struct {
	paths  map[string]map[string]operation // keyed by path, then by lower-case method
	routes *http.ServeMux                  // finds the path template of a request

	mu      sync.Mutex
	schemas *jsonschema.Compiler // guarded by mu
}

// An operation describes the documented responses of one endpoint. It holds the headers and
// media types for each HTTP status.
type operation struct {
	Responses map[string]struct {
		Headers map[string]struct{ Required bool }
		Content map[string]struct{}
	}
}

// NewValidator parses an OpenAPI document in JSON format.
func NewValidator(document []byte) (*Validator, error) {
	var doc struct {
		Paths map[string]map[string]operation
	}
	tree, err := jsonschema.UnmarshalJSON(bytes.NewReader(document))
	if err := errors.Join(err, json.Unmarshal(document, &doc)); err != nil {
		return nil, fmt.Errorf("parse the OpenAPI document: %w", err)
	}
	v := &Validator{paths: doc.Paths, routes: http.NewServeMux(), schemas: jsonschema.NewCompiler()}
	v.schemas.AssertFormat()
	for _, pattern := range v.Operations() {
		v.routes.Handle(pattern, http.NotFoundHandler())
	}
	return v, v.schemas.AddResource(documentURL, tree)
}

// Operations returns a sorted list of entries such as "GET /messages/{id}".
func (v *Validator) Operations() []string {
	var all []string
	for path, methods := range v.paths {
		for method := range methods {
			all = append(all, strings.ToUpper(method)+" "+path)
		}
	}
	slices.Sort(all)
	return all
}

// Request validates the JSON body of a request. The path must not include a query string.
func (v *Validator) Request(method, path string, body []byte) error {
	method, template, err := v.find(method, path)
	if err != nil {
		return err
	}
	return v.validate(body, "paths", template, method, "requestBody")
}

// Response validates a response's status, required headers, media type and JSON body. It uses
// resp.Request to find the operation. The caller must read the body and pass it in.
func (v *Validator) Response(resp *http.Response, body []byte) error {
	method, template, err := v.find(resp.Request.Method, resp.Request.URL.Path)
	if err != nil {
		return err
	}
	status := strconv.Itoa(resp.StatusCode)
	documented, ok := v.paths[template][method].Responses[status]
	if other, has := v.paths[template][method].Responses["default"]; !ok && has {
		status, documented, ok = "default", other, true
	}
	if !ok {
		return fmt.Errorf("%s %s: the status %s is not documented", method, template, status)
	}
	for name, header := range documented.Headers {
		if header.Required && resp.Header.Get(name) == "" {
			return fmt.Errorf("%s %s: the response with status %s lacks the header %s", method, template, status, name)
		}
	}
	got, _, _ := mime.ParseMediaType(resp.Header.Get("Content-Type"))
	if _, ok := documented.Content[got]; !ok {
		return fmt.Errorf("%s %s: Content-Type %q is not documented for the status %d", method, template, got, resp.StatusCode)
	}
	if got != jsonType {
		return nil
	}
	return v.validate(body, "paths", template, method, "responses", status)
}

// Webhook validates the body of a POST to the named webhook.
func (v *Validator) Webhook(name string, body []byte) error {
	return v.validate(body, "webhooks", name, "post", "requestBody")
}

// find returns the keys of a request's operation in the OpenAPI document, for example "get" and
// "/messages/{id}".
func (v *Validator) find(method, path string) (methodKey, template string, err error) {
	_, pattern := v.routes.Handler(&http.Request{Method: method, URL: &url.URL{Path: path}})
	template, ok := strings.CutPrefix(pattern, method+" ")
	if !ok {
		return "", "", fmt.Errorf("%s %s: %w", method, path, ErrNoOperation)
	}
	return strings.ToLower(method), template, nil
}

// validate checks a body against its schema. The keys are the location of the body's
// description in the OpenAPI document.
func (v *Validator) validate(body []byte, keys ...string) error {
	location := documentURL + "#"
	for _, key := range append(keys, "content", jsonType, "schema") {
		location += "/" + url.PathEscape(strings.NewReplacer("~", "~0", "/", "~1").Replace(key)) // JSON Pointer escaping (RFC 6901)
	}
	value, err := jsonschema.UnmarshalJSON(bytes.NewReader(body))
	if err != nil {
		return fmt.Errorf("parse the body: %w", err)
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	schema, err := v.schemas.Compile(location)
	if err != nil {
		return err
	}
	return schema.Validate(value)
}
