package admintest

import (
	"encoding/json"
	"os"
	"reflect"
	"testing"

	"smppbridge/cmd/internal/adminapi"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
)

// The admin API must stay compatible with an earlier release. testdata/released_admin_api.json
// holds requests and responses that were recorded from "smppbridged dev" at commit bb5631d.
// Only the structure of each response is kept: all values are zero, and lists have at most one
// element.
func TestReleasedAdminRequestsWorkWithoutUsers(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		text, err := os.ReadFile("testdata/released_admin_api.json")
		if err != nil {
			t.Fatal(err)
		}
		var recorded []struct {
			Request string
			Status  int
			Answer  any
		}
		if err := json.Unmarshal(text, &recorded); err != nil {
			t.Fatal(err)
		}
		s := startAPISite(t)
		s.Eventually("the template catalog is loaded", func() bool {
			accounts := Decoded[adminapi.Catalogs](s.System, "/v1/catalog").Accounts
			return len(accounts) > 0 && len(accounts[0].Templates) > 0
		})
		for _, released := range recorded {
			resp, body := s.send("none", released.Request)
			Want(t, "status of "+released.Request, resp.StatusCode, released.Status)
			if released.Answer == nil {
				continue
			}
			var got any
			if err := json.Unmarshal(body, &got); err != nil {
				t.Fatalf("%s: %v", released.Request, err)
			}
			wantReleasedFields(t, released.Request+": answer", got, released.Answer)
		}
	})
}

// wantReleasedFields compares a current response with a recorded response. Every recorded field
// must still exist and have the same JSON type.
func wantReleasedFields(t *testing.T, path string, got, released any) {
	if reflect.TypeOf(got) != reflect.TypeOf(released) {
		t.Errorf("%s has the type %T, want %T", path, got, released)
		return
	}
	switch released := released.(type) {
	case map[string]any:
		for name, field := range released {
			wantReleasedFields(t, path+"."+name, got.(map[string]any)[name], field)
		}
	case []any:
		if list := got.([]any); len(list) < len(released) {
			t.Errorf("%s is empty, want at least one element", path)
		} else if len(released) > 0 {
			wantReleasedFields(t, path+"[0]", list[0], released[0])
		}
	}
}
