package bridge

import (
	"context"
	"strings"
	"testing"
	"time"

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
	return provider.Found{WithoutOutID: &rows}, err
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
		}, func(c *Config) { c.Sender = a })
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
		}, func(c *Config) { c.Sender = a })
	}
}
