package aliyunsim

import (
	"fmt"
	"sync"
	"time"
)

// day is the period of the daily limits, which cover the last 24 hours.
const day = 24 * time.Hour

// Stale entries are removed from frequency.windows only when the map has at least sweepEvery
// entries.
const sweepEvery = 1 << 16

// frequency enforces the limits on messages per phone number. All accepted messages count, even
// if delivery fails.
type frequency struct {
	limits Limits

	mu      sync.Mutex
	windows map[windowKey]*window // guarded by mu
	sweep   int                   // map size that triggers the next cleanup (guarded by mu)
}

// A windowKey identifies a counter for a phone number. The field sign is an SMS signature
// (sender name).
//
//   - If sign and template are set, it counts the notices or promotions with that signature and
//     template.
//   - If only sign is set, it counts the one-time codes with that signature.
//   - If neither is set, it counts all one-time codes.
type windowKey struct {
	phone    phone
	account  *account
	sign     string
	template string
}

// A window counts the recent messages for one windowKey.
type window struct {
	minute, hour int64 // current minute and hour, counted from the Unix epoch
	inMinute     int
	inHour       int
	sent         []int64 // send times in the last 24 hours, in Unix ms, ascending
}

// A charge describes one message to count against the limits.
type charge struct {
	phone    phone
	account  *account
	sign     string
	template *template
}

func newFrequency(l Limits) *frequency {
	return &frequency{limits: l, windows: map[windowKey]*window{}, sweep: sweepEvery}
}

// take counts the messages of an API call against the limits. If any message exceeds a limit,
// nothing is counted, and the returned error names the limit.
func (f *frequency) take(charges []charge, now time.Time) *apiError {
	f.mu.Lock()
	defer f.mu.Unlock()
	// The cleanup must run here, not inside takeOne. A window that takeOne has just created is
	// still empty, and would be removed as stale.
	if len(f.windows) >= f.sweep {
		f.forget(now.UnixMilli())
	}
	for i, c := range charges {
		if f.exempt(c) {
			continue
		}
		if bad := f.takeOne(c, now.UnixMilli()); bad != nil {
			for _, c := range charges[:i] {
				f.undo(c)
			}
			return bad
		}
	}
	return nil
}

// takeOne counts one message. The caller holds mu.
func (f *frequency) takeOne(c charge, ms int64) *apiError {
	if c.template.Type != TypeCode {
		w := f.window(windowKey{c.phone, c.account, c.sign, c.template.Code}, ms)
		if bad := over("天", len(w.sent), f.limits.OtherDay); bad != nil {
			return bad
		}
		w.add(ms)
		return nil
	}
	own := f.window(windowKey{c.phone, c.account, c.sign, ""}, ms)
	all := f.window(windowKey{phone: c.phone}, ms)
	for _, check := range [...]struct {
		name        string
		have, limit int
	}{
		{"分钟", own.inMinute, f.limits.CodeMinute},
		{"小时", own.inHour, f.limits.CodeHour},
		{"天", len(own.sent), f.limits.CodeDay},
		{"天", len(all.sent), f.limits.CodeAll},
	} {
		if bad := over(check.name, check.have, check.limit); bad != nil {
			return bad
		}
	}
	own.add(ms)
	all.add(ms)
	return nil
}

// undo reverts takeOne for c. The caller must not release mu between takeOne and undo.
func (f *frequency) undo(c charge) {
	if f.exempt(c) {
		return
	}
	if c.template.Type != TypeCode {
		f.windows[windowKey{c.phone, c.account, c.sign, c.template.Code}].drop()
		return
	}
	f.windows[windowKey{c.phone, c.account, c.sign, ""}].drop()
	f.windows[windowKey{phone: c.phone}].drop()
}

func (f *frequency) exempt(c charge) bool {
	return f.limits.Off || c.template.Unlimited || !c.phone.mainland()
}

func over(name string, have, limit int) *apiError {
	if limit < 0 || have < limit {
		return nil
	}
	return businessError("isv.BUSINESS_LIMIT_CONTROL", fmt.Sprintf("触发%s级流控Permits:%d", name, limit))
}

// window returns the window for k, after dropping the messages that are too old at time ms.
func (f *frequency) window(k windowKey, ms int64) *window {
	w := f.windows[k]
	if w == nil {
		w = &window{}
		f.windows[k] = w
	}
	w.expire(ms)
	return w
}

// expire removes old messages from the counters. Alibaba Cloud's limits use UTC+8, but Unix
// time has the same minute and hour boundaries.
func (w *window) expire(ms int64) {
	if m := ms / time.Minute.Milliseconds(); m > w.minute {
		w.minute, w.inMinute = m, 0
	}
	if h := ms / time.Hour.Milliseconds(); h > w.hour {
		w.hour, w.inHour = h, 0
	}
	n := 0
	for n < len(w.sent) && w.sent[n] <= ms-day.Milliseconds() {
		n++
	}
	w.sent = w.sent[n:]
}

func (w *window) add(ms int64) {
	w.inMinute++
	w.inHour++
	w.sent = append(w.sent, ms)
}

func (w *window) drop() {
	w.inMinute--
	w.inHour--
	w.sent = w.sent[:len(w.sent)-1]
}

// forget drops the empty windows.
func (f *frequency) forget(ms int64) {
	for k, w := range f.windows {
		if w.expire(ms); len(w.sent) == 0 {
			delete(f.windows, k)
		}
	}
	f.sweep = max(sweepEvery, 2*len(f.windows))
}
