package aliyunsim

import (
	"errors"
	"slices"
	"time"
)

// StatusGone marks a deleted template or SMS signature (sender name). The list APIs omit
// deleted entries.
const StatusGone Status = "GONE"

var errNoEntry = errors.New("no such template or signature")

// An Audit is the result of Alibaba Cloud's review of a template or a signature. Set either
// Template or Sign. The value "*" selects all templates, or all signatures, that are still
// under review.
type Audit struct {
	Account  string `json:"account"`
	Template string `json:"template,omitempty"` // template code
	Sign     string `json:"sign,omitempty"`     // signature name
	Status   Status `json:"status"`             // StatusGone deletes the entry
	Reason   string `json:"reason,omitempty"`   // optional reason for StatusNotPass
	// RejectWith makes an approved entry unavailable until the next Audit: the lists still show
	// StatusPass, but every send gets this error code. Alibaba Cloud documents
	// isv.SIGN_STATE_ILLEGAL and isv.SMS_SIGN_ILLEGAL for a signature, and no code for a template.
	RejectWith string `json:"reject_with,omitempty"`
}

// An auditKey identifies either a template or a signature of an account.
type auditKey struct{ template, sign string }

func (v Audit) key() auditKey { return auditKey{v.Template, v.Sign} }

// SetAudit changes the audit state of a signature or template, to simulate a review or a
// deletion.
func (s *Server) SetAudit(v Audit) error {
	if !slices.Contains([]Status{StatusInit, StatusPass, StatusNotPass, StatusCancel, StatusGone}, v.Status) {
		return errors.New("unknown audit state")
	}
	if v.RejectWith != "" && v.Status != StatusPass {
		return errors.New("reject_with needs the status " + string(StatusPass))
	}
	return s.changeAccount(v.Account, func(a *account) error {
		if _, ok := a.audits[v.key()]; !ok && v.Template != "*" && v.Sign != "*" {
			return errNoEntry
		}
		for key, entry := range a.audits {
			wildcard := v.Template == "*" && key.template != "" || v.Sign == "*" && key.sign != ""
			if key == v.key() || wildcard && entry.Status == StatusInit {
				entry.Status, entry.Reason = v.Status, v.Reason
				entry.RejectWith = v.RejectWith
				a.audits[key] = entry
			}
		}
		return nil
	})
}

// changeAccount runs the given function with the named account locked.
func (s *Server) changeAccount(name string, change func(*account) error) error {
	i := slices.IndexFunc(s.accounts, func(a *account) bool { return a.Name == name })
	if i < 0 {
		return errors.New("no such account")
	}
	a := s.accounts[i]
	a.mu.Lock()
	defer a.mu.Unlock()
	return change(a)
}

// status returns the audit state of an entry, or StatusGone if the entry is unknown. The caller
// holds mu.
func (a *account) status(key auditKey) Status {
	if entry, ok := a.audits[key]; ok {
		return entry.Status.spelled()
	}
	return StatusGone
}

// unavailable returns the error for a send with an approved entry that cannot be used, or nil.
// The caller holds mu.
func (a *account) unavailable(key auditKey) *apiError {
	code := a.audits[key].RejectWith
	if code == "" {
		return nil
	}
	return businessError(code, messageOf(code))
}

// listed reports whether a template or signature appears in list queries at the given time. The
// caller must hold a.mu.
func (a *account) listed(key auditKey, now time.Time) bool {
	return a.status(key) != StatusGone && !now.Before(a.listedFrom[key])
}

func (v Audit) rejection() rejection {
	switch {
	case v.Status != StatusNotPass:
		return rejection{}
	case v.Reason != "":
		return rejection{RejectDate: listDate, RejectInfo: v.Reason}
	}
	return rejection{RejectDate: listDate, RejectInfo: "文案内容不规范", RejectSubInfo: "请修改后重新提交"}
}

// number returns the numeric code that GetSmsTemplate and GetSmsSign use for the state.
func (s Status) number() int {
	return map[Status]int{StatusInit: 0, StatusPass: 1, StatusNotPass: 2, StatusCancel: 10}[s]
}
