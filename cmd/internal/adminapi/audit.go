package adminapi

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"smppbridge/configs"
)

// Audit is the response to GET /v1/audit. It is one page of the audit log. The entries are in
// the order of insertion.
type Audit struct {
	Entries []AuditEntry `json:"entries"`
	// Next is the value of ?after for the next page. The last page omits it.
	Next    uint64 `json:"next,omitempty"`
	Warning string `json:"warning,omitempty"` // says why entries may be missing
}

// NeedsAllAccounts replaces the role in the target "needs=ROLE" if only the caller's limit to some
// accounts has refused a request.
const NeedsAllAccounts = "all_accounts"

// An AuditEntry records a change, a login, or an access to private data.
type AuditEntry struct {
	Seq uint64    `json:"seq,omitempty"`
	At  time.Time `json:"at"`
	// By names the caller. The name is in brackets if the caller was not logged in.
	By      string `json:"by"`
	Address string `json:"address"`
	Node    string `json:"node"`
	Action  string `json:"action"` // "login", or an API endpoint such as "POST brakes"
	Target  string `json:"target,omitempty"`
	Reason  string `json:"reason,omitempty"`
	Failed  string `json:"failed,omitempty"` // the HTTP status of a failed action, such as "409 Conflict"
}

var (
	pauseTarget = regexp.MustCompile(`^kind=(\w+) name=`)
	timestamp   = regexp.MustCompile(`\d{4}-\d\d-\d\dT\S+`)
)

// IsSecond reports whether e records the failure of an action that already has an entry. Failed
// logins, refusals for the role and the node's own changes have only one entry.
func (e AuditEntry) IsSecond() bool {
	isRequest := e.Action != "login" && e.Action != "apply policy file" && e.By != "[trial]"
	return isRequest && e.Failed != "" && !strings.HasPrefix(e.Failed, "403")
}

// WithoutAttempt removes the first entry of the action whose failure e records, if the list has it.
// That entry was written before the action, so people take it for a success.
func WithoutAttempt(list []AuditEntry, e AuditEntry) []AuditEntry {
	if !e.IsSecond() {
		return list
	}
	for i, first := range slices.Backward(list) {
		sameCaller := first.By == e.By && first.Address == e.Address && first.Node == e.Node
		if sameCaller && first.Failed == "" && first.Action == e.Action && first.Target == e.Target {
			return slices.Delete(list, i, i+1)
		}
	}
	return list
}

// ReadableTarget returns Target for display. Times are converted to UTC+8. The target of a pause
// is shortened, for example to "account=shop".
func (e AuditEntry) ReadableTarget() string {
	target := pauseTarget.ReplaceAllString(strings.TrimSuffix(e.Target, " mode=hold"), "$1=")
	return timestamp.ReplaceAllStringFunc(target, func(s string) string {
		t, err := time.Parse(time.RFC3339, s)
		if err != nil {
			return s
		}
		return t.In(configs.ChinaTime).Format(time.DateTime)
	})
}
