package adminapi_test

import (
	"cmp"
	"net/http"
	"path"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/danielgtaylor/huma/v2"

	"smppbridge/bridge/billing"
	"smppbridge/bridge/httpapi/openapitest"
	"smppbridge/cmd/internal/access"
	"smppbridge/cmd/internal/adminapi"
)

// An operation describes one endpoint of the admin API.
type operation struct {
	pattern string // ServeMux pattern (default method: GET)
	id      string // method name in generated clients
	summary string
	// query lists the query parameters, separated by spaces. A trailing "!" marks a required
	// parameter.
	query   string
	request any // a value of the request body's type, or nil
	// answer is a value of the response body's type. It can instead be a mediaType, an anyOf or
	// a byStatus.
	answer any
}

type (
	mediaType string      // a body that is not JSON
	anyOf     []any       // a body that has one of several types
	byStatus  map[int]any // body for each HTTP status (nil for no body)
)

func TestOpenAPIIsCurrent(t *testing.T) {
	doc := openapitest.New(huma.Info{Title: "smppbridge admin API", Version: "1", Description: "The API that smppctl uses. " +
		"x-role is the lowest role that can call an operation: none, view, operate or admin. " +
		"While the cluster has no users, no operation requires a login."})
	schemas := huma.NewMapRegistry("#/components/schemas/", schemaName)
	schemas.RegisterTypeAlias(reflect.TypeFor[billing.Amount](), reflect.TypeFor[float64]())
	doc.Components.Schemas = schemas
	doc.Components.SecuritySchemes = map[string]*huma.SecurityScheme{
		"token":  {Type: "http", Scheme: "bearer"},
		"cookie": {Type: "apiKey", In: "cookie", Name: access.CookieName},
	}
	for _, op := range operations {
		doc.AddOperation(op.describe(t, schemas))
	}
	for _, schema := range schemas.Map() {
		// Allow unknown fields, because later releases may add fields.
		schema.AdditionalProperties = nil
		for _, field := range schema.Properties {
			field.Nullable = field.Nullable || field.Type == huma.TypeObject // a nil map is encoded as null
		}
	}
	schemas.Map()["Error"].Required = []string{"error"}
	openapitest.CompareFile(t, doc, "openapi.json")
}

// schemaName returns the OpenAPI name of a type. Types from outside adminapi get a prefix,
// which keeps the names unique. For example, journal.Status becomes JournalStatus.
func schemaName(t reflect.Type, hint string) string {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	name, pkg := huma.DefaultSchemaNamer(t, hint), path.Base(t.PkgPath())
	if t.PkgPath() == "" || strings.HasPrefix(pkg, "adminapi") {
		return name
	}
	return strings.ToUpper(pkg[:1]) + pkg[1:] + name
}

func (op operation) describe(t *testing.T, schemas huma.Registry) *huma.Operation {
	method, rest, _ := strings.Cut(op.pattern, "/")
	role := access.RoleOf(op.pattern).String()
	o := &huma.Operation{
		Method: cmp.Or(strings.TrimSpace(method), http.MethodGet), Path: "/" + rest, OperationID: op.id,
		Parameters: op.parameters(t), Extensions: map[string]any{"x-role": role},
		Responses: map[string]*huma.Response{"default": {Description: "The request failed.", Content: content(schemas, adminapi.Error{})}},
	}
	o.Summary, o.Description, _ = strings.Cut(op.summary, ". ")
	if role != "none" {
		o.Security = []map[string][]string{{"token": {}}, {"cookie": {}}}
	}
	if op.request != nil {
		o.RequestBody = &huma.RequestBody{Required: true, Content: content(schemas, op.request)}
		schemas.Schema(reflect.TypeOf(op.request), false, "").Required = strings.Fields(requiredFields[op.id])
	}
	answers, ok := op.answer.(byStatus)
	if !ok {
		answers = byStatus{http.StatusOK: op.answer}
	}
	for status, body := range answers {
		o.Responses[strconv.Itoa(status)] = &huma.Response{Description: http.StatusText(status), Content: content(schemas, body)}
	}
	return o
}

func (op operation) parameters(t *testing.T) (list []*huma.Param) {
	add := func(name, in string, required bool) {
		p, ok := parameters[name]
		if !ok {
			t.Errorf("%s: the parameter %q has no description", op.pattern, name)
		}
		list = append(list, &huma.Param{Name: name, In: in, Required: required, Description: p.description, Schema: &huma.Schema{Type: p.kind}})
	}
	for _, match := range regexp.MustCompile(`\{(\w+)\}`).FindAllStringSubmatch(op.pattern, -1) {
		add(match[1], "path", true)
	}
	for word := range strings.FieldsSeq(op.query) {
		name, required := strings.CutSuffix(word, "!")
		add(name, "query", required)
	}
	return list
}

func content(schemas huma.Registry, body any) map[string]*huma.MediaType {
	switch body := body.(type) {
	case nil:
		return nil
	case mediaType:
		return map[string]*huma.MediaType{string(body): {}}
	case anyOf:
		var schema huma.Schema
		for _, v := range body {
			schema.AnyOf = append(schema.AnyOf, schemas.Schema(reflect.TypeOf(v), true, ""))
		}
		return openapitest.JSON(&schema)
	}
	return openapitest.JSON(schemas.Schema(reflect.TypeOf(body), true, ""))
}
