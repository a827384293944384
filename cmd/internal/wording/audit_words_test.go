package wording

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"smppbridge/cmd/internal/adminapi"
)

func TestEachChangeHasWordsInTheAuditLog(t *testing.T) {
	var api struct{ Paths map[string]map[string]any }
	doc, err := os.ReadFile("../adminapi/openapi.json")
	if err != nil || json.Unmarshal(doc, &api) != nil || len(api.Paths) == 0 {
		t.Fatalf("cannot read the paths of openapi.json: %v", err)
	}
	words := wordingFor(t, "en")
	notAudited := map[string]bool{"POST login": true, "POST explain": true}
	for path, methods := range api.Paths {
		for method := range methods {
			action := strings.ToUpper(method) + " " + strings.TrimPrefix(path, "/v1/")
			if method != "get" && !notAudited[action] && words.AuditAction(adminapi.AuditEntry{Action: action}) == action {
				t.Errorf("words/audit.yaml lacks the action %q", action)
			}
		}
	}
}
