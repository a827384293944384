// Package openapitest helps tests to generate an OpenAPI 3.1 document from Go types
// (generate.go) and to validate HTTP messages against such a document (validate.go). It works
// for any JSON API. patterns.go lists the routes of an HTTP mux, so that a test can compare
// them with the document.
//
// Only tests import this package, so its dependencies are not linked into the released
// binaries.
package openapitest

import (
	"bytes"
	"encoding/json"
	"os"
	"reflect"
	"testing"

	"github.com/danielgtaylor/huma/v2"
)

const jsonType = "application/json"

// New returns a document without operations.
func New(info huma.Info) *huma.OpenAPI {
	return &huma.OpenAPI{
		OpenAPI:    "3.1.0",
		Info:       &info,
		Components: &huma.Components{Schemas: huma.NewMapRegistry("#/components/schemas/", huma.DefaultSchemaNamer)},
	}
}

// Schema adds the struct type T to the components of doc. It returns a reference to the schema,
// and the schema itself, which the caller may modify. The descriptions are keyed by JSON name.
// The test fails unless there is exactly one description for each field.
//
// The schema allows additional fields, so that generated clients work with later versions of the
// API. It does not allow null for a list.
func Schema[T any](t testing.TB, doc *huma.OpenAPI, descriptions map[string]string) (ref, schema *huma.Schema) {
	t.Helper()
	ref = doc.Components.Schemas.Schema(reflect.TypeFor[T](), true, "")
	schema = doc.Components.Schemas.SchemaFromRef(ref.Ref)
	schema.AdditionalProperties = nil
	for name, field := range schema.Properties {
		if field.Description = descriptions[name]; field.Description == "" {
			t.Errorf("%s: the field %q has no description", ref.Ref, name)
		}
		if field.Type == huma.TypeArray {
			field.Nullable = false
		}
	}
	for name := range descriptions {
		if schema.Properties[name] == nil {
			t.Fatalf("%s: the described field %q does not exist", ref.Ref, name)
		}
	}
	return ref, schema
}

// JSON returns the OpenAPI "content" object for a JSON body with the given schema.
func JSON(schema *huma.Schema) map[string]*huma.MediaType {
	return map[string]*huma.MediaType{jsonType: {Schema: schema}}
}

// CompareFile fails the test if the file differs from doc. If the environment variable
// UPDATE_OPENAPI is set, it writes the file instead.
func CompareFile(t testing.TB, doc *huma.OpenAPI, file string) {
	t.Helper()
	want, err := json.MarshalIndent(doc, "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	want = append(want, '\n')
	if os.Getenv("UPDATE_OPENAPI") != "" {
		if err := os.WriteFile(file, want, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	got, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(got, want) {
		t.Errorf("%s is out of date; run this in its folder: UPDATE_OPENAPI=1 go test -run %s", file, t.Name())
	}
}
