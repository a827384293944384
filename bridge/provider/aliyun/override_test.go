package aliyun

import (
	"strings"
	"testing"

	"smppbridge/store"
)

func status(n uint32) *uint32 { return &n }

func newTable(t *testing.T, over map[string]Outcome) *Table {
	t.Helper()
	table, err := NewTable(over)
	if err != nil {
		t.Fatal(err)
	}
	return table
}

// A policy can override how an error code is handled. The override takes effect immediately.
// Fields that the override omits keep their built-in values.
func TestOutcomesOfThePolicy(t *testing.T) {
	table := newTable(t, map[string]Outcome{
		"isv.MOBILE_NUMBER_ILLEGAL": {Err: "0A1", Stat: "UNDELIV"},
		"isv.NEW":                   {Class: "account", Status: status(csThrottle), Err: "071"},
		"isv.AMOUNT_NOT_ENOUGH":     {Class: "permanent"},
		"isp.":                      {Class: "retry"},
		"isp.OTHER.":                {Class: "permanent", Err: "072"},
		"SomethingNew":              {Class: "throttle"},
		codePhoneLimit:              {Class: "phone"},
	})
	for _, tt := range []struct {
		status  int
		code    string
		kind    store.OutcomeKind
		label   string
		err     string
		ending  store.Ending
		account bool
	}{
		{200, "isv.MOBILE_NUMBER_ILLEGAL", rejected, "", "0A1", store.EndUndeliverable, false},
		{200, "isv.NEW", retry, "", "071", 0, true},
		{200, "isv.NEWER", rejected, "other", "199", store.EndRejected, false},
		{200, "isv.AMOUNT_NOT_ENOUGH", rejected, "", "045", store.EndRejected, false},
		{200, "isp.ANY", retry, "isp.", "021", 0, false},
		{200, "isp.OTHER.ANY", rejected, "isp.OTHER.", "072", store.EndUndeliverable, false},
		// This error code has its own built-in entry, so the override for the prefix "isp."
		// does not apply.
		{200, "isp.SYSTEM_ERROR", uncertain, "", "021", 0, false},
		{400, "SomethingNew", retry, "", "199", 0, false},
		{500, "isp.ANY", uncertain, "isp.", "021", 0, false}, // HTTP 5xx always gives OutcomeUncertain, despite the override.
	} {
		srv := serve(t, respond(tt.status, business(tt.code, "")))
		if tt.status != 200 {
			srv = serve(t, respond(tt.status, gateway(tt.code, "")))
		}
		c := newClient(t, nil, plainRoute(t, srv.URL))
		before := c.Send(t.Context(), testCall())
		c.SetOutcomes(table)
		if tt.label == "" {
			tt.label = tt.code
		}
		a := c.Send(t.Context(), testCall())
		if a.Kind != tt.kind || a.Code != tt.label || a.Err != tt.err || a.Ending != tt.ending || a.Account != tt.account {
			t.Errorf("HTTP %d, code %s:\ngot  %+v\nwant Kind=%d Code=%s Err=%s Ending=%d Account=%v\nanswer without overrides: %+v",
				tt.status, tt.code, a, tt.kind, tt.label, tt.err, tt.ending, tt.account, before)
		}
		if a.Throttled != (tt.code == "SomethingNew") {
			t.Errorf("%s: Throttled = %v, want the opposite", tt.code, a.Throttled)
		}
	}
	if got := table.StatusOfErr("071"); got != csThrottle {
		t.Errorf("StatusOfErr(071) = %#x, want ESME_RTHROTTLED", got)
	}
	if got := table.StatusOfErr("0A1"); got != csDestAddr {
		t.Errorf("StatusOfErr(0A1) = %#x, want ESME_RINVDSTADR", got)
	}
	if got := builtin.StatusOfErr("071"); got != csFail {
		t.Errorf("built-in table: StatusOfErr(071) = %#x, want ESME_RSUBMITFAIL", got)
	}
}

// Some errors concern only one recipient of a batch, so the other messages may have been sent.
// Retrying the whole batch could then send duplicates. An override must therefore never set
// Answer.Whole for such an error.
func TestPolicyKeepsTheScope(t *testing.T) {
	table := newTable(t, map[string]Outcome{
		"isv.MOBILE_NUMBER_ILLEGAL": {Class: "retry"}, "isv.NEW": {Class: "retry"}, "isv.PLACE": {Class: "account"},
		"isv.AMOUNT_NOT_ENOUGH": {Class: "retry"}, "PLACE": {Class: "account"}, "isp.RAM_PERMISSION_DENY": {Class: "retry"},
	})
	for code, whole := range map[string]bool{
		"isv.MOBILE_NUMBER_ILLEGAL": false, "isv.NEW": false, "isv.PLACE": false, "isv.AMOUNT_NOT_ENOUGH": false,
		"PLACE": true, "isp.RAM_PERMISSION_DENY": true,
	} {
		c := newClient(t, nil, plainRoute(t, serve(t, respond(200, business(code, ""))).URL))
		c.SetOutcomes(table)
		if a := c.Send(t.Context(), batchOf(2)); a.Whole != whole || a.Kind != retry {
			t.Errorf("%s: answer = %+v, want a retry with Whole %v", code, a, whole)
		}
	}
}

func TestBadOutcomes(t *testing.T) {
	for code, o := range map[string]Outcome{
		"OK": {Err: "001"}, "other": {Err: "001"}, "": {Err: "001"},
		"timeout": {Class: "retry"}, "connection_lost": {Class: "permanent"},
		"isv.A": {Class: "ok"}, "isv.B": {Class: "final"}, "isv.C": {Stat: "DELIVRD"}, "isv.D": {Err: "1234"},
		"isv.E": {Status: status(csOK)},
	} {
		if _, err := NewTable(map[string]Outcome{code: o}); err == nil {
			t.Errorf("code %q: NewTable accepted the invalid override %+v", code, o)
		}
	}
	if _, err := NewTable(map[string]Outcome{"timeout": {Err: "100", Status: status(csThrottle)}}); err != nil {
		t.Errorf("NewTable refused a valid override of the code \"timeout\": %v", err)
	}
}

// Table.Lines lists each error code once, starting with the overridden codes. Passing the lines
// to NewTable produces an equivalent table.
func TestLines(t *testing.T) {
	table := newTable(t, map[string]Outcome{"isv.NEW": {Class: "retry"}, "isp.": {Class: "retry"}, "isv.CODE_ERROR": {Err: "0C0"}})
	seen := map[string]Line{}
	again := map[string]Outcome{}
	for i, l := range table.Lines() {
		if _, twice := seen[l.Code]; twice {
			t.Errorf("%s is listed twice", l.Code)
		}
		seen[l.Code] = l
		if l.Policy && i > 1 && l.Code != "isp.*" {
			t.Errorf("policy code %s is at index %d, want 0 or 1", l.Code, i)
		}
		if l.Class == "" || l.Status == nil || len(l.Err) != 3 || l.Stat == "" && l.Class != "ok" {
			t.Errorf("line %+v has a missing field", l)
		}
		if code := strings.TrimSuffix(l.Code, "*"); l.Class != "ok" && code == l.Code && foreignCode(code) == code && code != codeOther {
			again[code] = l.Outcome
		}
	}
	if len(seen) != len(rows)+len(families)+2 {
		t.Errorf("%d lines, want %d", len(seen), len(rows)+len(families)+2)
	}
	for code, policy := range map[string]bool{"isv.NEW": true, "isp.*": true, "isv.CODE_ERROR": true, "isv.CODE_EXCEED_LIMIT": false, "Throttling*": false, "other": false} {
		if l, there := seen[code]; !there || l.Policy != policy {
			t.Errorf("the line for code %s is missing or has the wrong Policy flag: %+v", code, l)
		}
	}
	same := newTable(t, again)
	for code := range again {
		if got, want := same.lookup(code, 0), table.lookup(code, 0); got != want {
			t.Errorf("%s after the round trip: %+v, want %+v", code, got, want)
		}
	}
}
