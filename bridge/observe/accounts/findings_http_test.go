package accounts

import (
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/observe/refusal"
)

func TestFindingsNameTheCodeOfAnHTTPClient(t *testing.T) {
	var p Problem
	p.Operation, p.Reason, p.Status = refusal.OpSubmit, "no_template", "ESME_RINVDFTMSGID"
	for _, usesHTTP := range []bool{true, false} {
		got := strings.Join(findings(&Account{HTTP: usesHTTP, Problems: []Problem{p}}, time.Time{}), " ")
		if strings.Contains(got, "ESME_RINVDFTMSGID (over HTTP: code 99)") != usesHTTP {
			t.Errorf("findings for HTTP = %v: %q", usesHTTP, got)
		}
	}
}
