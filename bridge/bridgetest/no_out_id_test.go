package bridgetest

import (
	"context"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// unnamedAPI lists one SMS without an OutId for every phone.
type unnamedAPI struct {
	*api
	template func(sent string) string // the template in that row
}

func (a unnamedAPI) Sent(context.Context, string, string, time.Time, time.Time) ([]provider.SentSMS, error) {
	return []provider.SentSMS{{Template: a.template(a.called()[0].Template)}}, nil
}

func (a unnamedAPI) Find(ctx context.Context, route, _, phone string, begun time.Time) (provider.Found, error) {
	rows, err := a.Sent(ctx, route, phone, begun, begun)
	return provider.Found{WithoutOutID: rows}, err
}

func (a unnamedAPI) FindBizID(_ context.Context, _, bizID, _ string, begun time.Time) (provider.Found, error) {
	if bizID == "biz^2" {
		return provider.Found{Known: true, Final: true, Ending: store.EndUndeliverable, Err: "101", DoneAt: begun}, nil
	}
	return provider.Found{Known: true, Final: true, Ending: store.EndDelivered, Err: "000", DoneAt: begun}, nil
}

// Several messages to one phone share a query. Each must still get its own result.
func TestPollingAsksByBizID(t *testing.T) {
	for _, errs := range [][]string{{"000"}, {"000", "101", "000"}} {
		a := unnamedAPI{new(api), strings.Clone}
		inRig(t, func(t *testing.T, r *rig) {
			e := r.bind("any", smpp.Transmitter)
			var numbers []store.Number
			for range errs {
				numbers = append(numbers, e.accepted("hello"))
				pass(10 * time.Millisecond)
			}
			pass(2*time.Minute + 5*time.Second)
			for i, n := range numbers {
				if got := r.status(n).Err; got != errs[i] {
					t.Errorf("message %d of %d has the err %q, want %s", i+1, len(errs), got, errs[i])
				}
			}
		}, func(c *bridge.Config) { c.Sender = a })
	}
}

func TestRowWithoutOutIDPreventsAResend(t *testing.T) {
	for name, tt := range map[string]struct {
		template func(string) string
		calls    int
	}{
		"the same template": {strings.Clone, 1},
		"no template":       {func(string) string { return "" }, 1},
		"another template":  {func(string) string { return "SMS_OTHER" }, 2},
	} {
		a := unnamedAPI{new(api), tt.template}
		a.send = func(c provider.Call) provider.Answer {
			if len(a.called()) > 1 {
				return goesWell(c)
			}
			return provider.Answer{Kind: store.OutcomeUncertain, Whole: true}
		}
		inRig(t, func(t *testing.T, r *rig) {
			n := r.bind("any", smpp.Transmitter).accepted("hello")
			pass(6 * time.Minute)
			if got := len(a.called()); got != tt.calls {
				t.Errorf("%s: %d calls, want %d", name, got, tt.calls)
			}
			if got := r.status(n).Ending; (got == store.EndUnknown) != (tt.calls == 1) {
				t.Errorf("%s: the message ended as %v", name, got)
			}
		}, func(c *bridge.Config) { c.Sender = a })
	}
}

// datedAPI loses its first calls, and lists one SMS without an OutId.
type datedAPI struct {
	*api
	rowSent time.Time // by the API's clock, which is always right
	content string    // if not empty, the row's text; no other row then has an OutId
}

func (a *datedAPI) Find(context.Context, string, string, string, time.Time) (provider.Found, error) {
	rows := []provider.SentSMS{{MinAge: time.Since(a.rowSent), Content: strings.TrimSpace(a.content)}, {Template: "SMS_OTHER"}}
	return provider.Found{WithoutOutID: rows, ListsOutIDs: a.content == ""}, nil
}

func TestOlderRowIsAnotherProgramsSMS(t *testing.T) {
	const s, m = time.Second, time.Minute
	for _, tt := range []struct {
		name          string
		rowAge        time.Duration // at the first call
		before, after time.Duration // how far the node's clock is ahead at the first call, and later
		content       string
		lost, calls   int
	}{
		{name: "31 s older", rowAge: 31 * s, lost: 1, calls: 2},
		{name: "29 s older", rowAge: 29 * s, lost: 1, calls: 1},
		{name: "older, with other values", rowAge: 31 * s, content: "【测试】bye", lost: 1, calls: 2},
		{name: "newer, with other values", content: "【测试】bye", lost: 1, calls: 1},
		{name: "our own, behind a gateway with our wrong clock", rowAge: 10 * m, content: "【测试】hello", lost: 1, calls: 1},
		{name: "the same, but masked", rowAge: 10 * m, content: "【测试】*****", lost: 1, calls: 1},
		{name: "the same, but without a text", rowAge: 10 * m, content: " ", lost: 1, calls: 1},
		{name: "older than two lost calls", rowAge: 31 * s, lost: 2, calls: 3},
		{name: "older, by a clock that is ahead", rowAge: 31 * s, before: 10 * m, after: 10 * m, lost: 1, calls: 2},
		{name: "our own, by a clock that is ahead", before: 10 * m, after: 10 * m, lost: 1, calls: 1},
		{name: "our own, and the clock is set back", before: 90 * s, lost: 1, calls: 1},
		{name: "our own, and the machine was suspended", rowAge: 90 * s, after: 90 * s, lost: 1, calls: 1},
	} {
		a := &datedAPI{api: new(api), content: tt.content}
		a.send = func(c provider.Call) provider.Answer {
			if len(a.called()) > tt.lost {
				return goesWell(c)
			}
			return provider.Answer{Kind: store.OutcomeUncertain, Whole: true}
		}
		inRig(t, func(t *testing.T, r *rig) {
			r.node.Ahead.Store(int64(tt.before))
			pass(2 * s)
			a.rowSent = time.Now().Add(-tt.rowAge)
			r.bind("any", smpp.Transmitter).accepted("hello")
			pass(s)
			r.node.Ahead.Store(int64(tt.after))
			pass(12 * m)
			if got := len(a.called()); got != tt.calls {
				t.Errorf("a row that is %s: %d calls, want %d", tt.name, got, tt.calls)
			}
		}, func(c *bridge.Config) { c.Sender = a })
	}
}

// The API lists the first call only after the second one, which is lost too.
func TestLateRowOfTheFirstCallPreventsAThird(t *testing.T) {
	a := &datedAPI{api: new(api)}
	var first time.Time
	a.send = func(provider.Call) provider.Answer {
		if len(a.called()) > 1 {
			a.rowSent = first
		}
		return provider.Answer{Kind: store.OutcomeUncertain, Whole: true}
	}
	inRig(t, func(t *testing.T, r *rig) {
		pass(time.Second)
		first, a.rowSent = time.Now(), time.Now().Add(-time.Hour)
		r.bind("any", smpp.Transmitter).accepted("hello")
		pass(12 * time.Minute)
		wantValue(t, "calls", len(a.called()), 2)
	}, func(c *bridge.Config) { c.Sender = a })
}

// The earlier leader's clock was ahead, so the call seems younger than its own row.
func TestRowMayBeTheCallOfAnEarlierLeader(t *testing.T) {
	a := &datedAPI{api: new(api)}
	a.send = func(provider.Call) provider.Answer { return provider.Answer{Kind: store.OutcomeUncertain, Whole: true} }
	inRig(t, func(t *testing.T, r *rig) {
		r.node.Ahead.Store(int64(90 * time.Second))
		pass(2 * time.Second)
		a.rowSent = time.Now()
		r.bind("any", smpp.Transmitter).accepted("hello")
		pass(time.Second)
		r.stopRun()
		r.node.Ahead.Store(0)
		pass(time.Minute)

		stop := r.runSuccessor()
		defer stop()
		pass(12 * time.Minute)
		wantValue(t, "calls", len(a.called()), 1)
	}, func(c *bridge.Config) { c.Sender = a })
}

// A long message stores no values. It also waits here, so the row is newer than its acceptance.
func TestOlderRowBeforeTheCallOfAScheduledLongText(t *testing.T) {
	a := &datedAPI{api: new(api), content: "【测试】bye"}
	a.send = func(provider.Call) provider.Answer { return provider.Answer{Kind: store.OutcomeUncertain, Whole: true} }
	inRig(t, func(t *testing.T, r *rig) {
		pass(time.Second)
		a.rowSent = time.Now().Add(time.Second)
		e, later := r.bind("any", smpp.Transmitter), func(m *smpp.SubmitSM) { m.ScheduleDeliveryTime = "000000000100000R" }
		e.accepted("hel", udh8(1, 2, 1), later)
		e.accepted("lo", udh8(1, 2, 2), later)
		pass(7 * time.Minute)
		wantValue(t, "calls", len(a.called()), 2)
	}, func(c *bridge.Config) { c.Sender = a })
}

// fixedRowsAPI answers each query with the same rows without an OutId.
type fixedRowsAPI struct {
	*api
	rows []provider.SentSMS
}

func (a fixedRowsAPI) Find(context.Context, string, string, string, time.Time) (provider.Found, error) {
	return provider.Found{WithoutOutID: a.rows}, nil
}

func TestEmptyListPreventsNoResend(t *testing.T) {
	for name, tt := range map[string]struct {
		rows  []provider.SentSMS
		calls int
	}{
		"no list":       {nil, 2},
		"an empty list": {[]provider.SentSMS{}, 2},
		"an empty row":  {[]provider.SentSMS{{}}, 1},
	} {
		a := fixedRowsAPI{new(api), tt.rows}
		a.send = func(c provider.Call) provider.Answer {
			if len(a.called()) > 1 {
				return goesWell(c)
			}
			return provider.Answer{Kind: store.OutcomeUncertain, Whole: true}
		}
		inRig(t, func(t *testing.T, r *rig) {
			r.bind("any", smpp.Transmitter).accepted("hello")
			pass(6 * time.Minute)
			if got := len(a.called()); got != tt.calls {
				t.Errorf("%s: %d calls, want %d", name, got, tt.calls)
			}
		}, func(c *bridge.Config) { c.Sender = a })
	}
}
