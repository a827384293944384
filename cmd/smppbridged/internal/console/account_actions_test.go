package console

import "testing"

func TestCancelCountIsCachedOnlyIfItIsSlow(t *testing.T) {
	for _, c := range []struct {
		first      string
		uncertain  int
		wantCached bool
	}{
		{`{"messages":4999}`, manyUncertain - 1, false},
		{`{"messages":5000}`, 0, true},
		{`{"messages":0}`, manyUncertain, true}, // of other accounts
	} {
		answers := map[string]string{"/v1/cancel": c.first}
		r, _ := requestWith(t, "", answers, 200)
		r.console.cfg.Uncertain = func() int { return c.uncertain }
		first, err := countWaiting(r, "a")
		if err != nil {
			t.Fatal(err)
		}
		answers["/v1/cancel"] = `{"messages":7}`
		second, err := countWaiting(r, "a")
		if isCached := second == first; err != nil || isCached != c.wantCached {
			t.Errorf("%+v: second count = %+v, %v", c, second, err)
		}
	}
}
