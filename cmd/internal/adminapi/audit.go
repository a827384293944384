package adminapi

import (
	"regexp"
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
