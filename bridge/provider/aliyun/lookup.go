package aliyun

import (
	"fmt"
	"strings"

	"smppbridge/store"
	"smppbridge/store/errcode"
)

// A Table says how the bridge handles each result code of Alibaba Cloud's SMS API. It combines
// the built-in rows with the operator's overrides from the policy. A Table is immutable.
type Table struct {
	rows         []row // rows that match a result code exactly
	byCode       map[string]row
	families     []row // rows that match by prefix, in search order
	statuses     map[string]uint32
	perRecipient map[string]bool // error codes that may concern only one recipient of a batch
	staying      map[string]bool // the policy's codes that set Answer.Stays

	// Both rows and families begin with the policy's entries. These two fields count those
	// entries.
	fromPolicy, familiesFromPolicy int
}

// builtin is the default Table, without policy overrides.
var builtin = mustCompile(rows, families)

// These rows apply to result codes that are not in the table.
var (
	unknownBusiness = row{codeOther, classPermanent, store.EndRejected, errcode.Other, csFail}
	unknownGateway  = row{codeOther, classRetry, store.EndRejected, errcode.Other, csSysErr}
	unknownServer   = row{codeServerError, classUncertain, store.EndUndeliverable, errcode.ProviderInternal, csSysErr}
	tooManyRequests = row{codeOther, classThrottle, store.EndRejected, errcode.Throttled, csThrottle}
	requestTimeout  = row{codeOther, classUncertain, store.EndUnknown, errcode.Uncertain, csSysErr}
)

// compile builds a Table. It fails if a result code has two rows.
func compile(rows, families []row) (*Table, error) {
	t := &Table{
		rows: rows, byCode: make(map[string]row, len(rows)), families: families,
		statuses: map[string]uint32{}, perRecipient: map[string]bool{codeOther: true},
	}
	for _, r := range rows {
		if _, twice := t.byCode[r.code]; twice {
			return nil, fmt.Errorf("aliyun: two rows for %s", r.code)
		}
		t.byCode[r.code] = r
		if _, there := t.statuses[r.err]; !there {
			t.statuses[r.err] = r.status
		}
	}
	for _, list := range [][]row{rows, families} {
		for _, r := range list {
			t.perRecipient[r.code] = r.isPerRecipient()
		}
	}
	return t, nil
}

func mustCompile(rows, families []row) *Table {
	t, err := compile(rows, families)
	if err != nil {
		panic(err)
	}
	return t
}

// lookup returns the row for a result code and an HTTP status. Pass status 0 for an HTTP 200
// response, or if there was no response.
func (t *Table) lookup(code string, status int) row {
	found, known := t.byCode[code]
	if !known {
		found, known = t.lookupPrefix(code)
	}
	switch {
	case status >= 500 && (!known || found.class != classThrottle):
		// After a 5xx status, the call may have been executed, whatever the result code says.
		// Only a 4xx status proves that Alibaba Cloud's API gateway rejected the call.
		server := unknownServer
		if known {
			server.code = found.code
		}
		return server
	case known:
		return found
	case status == 429:
		return tooManyRequests
	// A proxy timed out, saw the request twice (409), or lost the API after it forwarded (424).
	case status == 408 || status == 499 || status == 409 || status == 424:
		return requestTimeout
	case status >= 400:
		// Alibaba Cloud's API gateway rejected the call without executing it. The error may be
		// temporary, so the call is retried.
		return unknownGateway
	}
	return unknownBusiness
}

// lookupPrefix returns the first row of t.families whose prefix matches code.
func (t *Table) lookupPrefix(code string) (row, bool) {
	for _, r := range t.families {
		if strings.HasPrefix(code, r.code) {
			return r, true
		}
	}
	return row{}, false
}

// StatusOfErr maps the "err" field of a receipt to a command_status. The bridge needs this when
// it delays a submit_sm_resp until the API has answered. Unknown values map to
// ESME_RSUBMITFAIL. If several rows have the same "err" field, the first row is used. The
// policy's rows precede the built-in rows.
func (t *Table) StatusOfErr(err string) uint32 {
	if st, known := t.statuses[err]; known {
		return st
	}
	return csFail
}

// appliesToAll reports whether the outcome of a batch API call applies to all recipients. It
// returns false for an error that a single recipient can cause. After such an error, the other
// messages may have been sent. A rejection by the API gateway applies to all recipients,
// because the call never reached the SMS service.
func (t *Table) appliesToAll(r row, status int) bool {
	switch {
	case r.class == classUncertain || !t.perRecipient[r.code]:
		return true
	case status >= 400:
		return !strings.HasPrefix(r.code, "isv.")
	}
	return false
}

// isPerRecipient reports whether the error in r may affect only some recipients of a batch.
// This includes "isv." errors about the Alibaba Cloud account. For example, the account's
// balance may run out in the middle of the batch.
func (r row) isPerRecipient() bool {
	return (r.class == classPermanent || r.class == classPhone || strings.HasPrefix(r.code, "isv.")) && r.code != codeCountOver
}
