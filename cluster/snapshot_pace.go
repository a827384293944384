package cluster

import "time"

// A pacer limits the byte rate of a Raft snapshot transfer, which competes with proposals for
// CPU and disk. While proposals are waiting, the sender must also sleep for about half of the
// time.
type pacer struct {
	rate  int64       // maximum bytes per second
	busy  func() bool // reports whether proposals are waiting
	now   func() time.Time
	sleep func(time.Duration)

	woke time.Time     // when pacer.sent last returned, or zero
	debt time.Duration // accumulated time to sleep
}

// minSleep is the minimum length of one sleep. Shorter delays accumulate until their sum
// reaches minSleep.
const minSleep = 2 * time.Millisecond

// maxSleep is the maximum length of one sleep. It is short, because a snapshot transfer cannot
// be cancelled during a sleep.
const maxSleep = 100 * time.Millisecond

func newPacer(rate int64, busy func() bool) *pacer {
	return &pacer{rate: rate, busy: busy, now: time.Now, sleep: time.Sleep}
}

// sent records that n bytes were sent, and sleeps if needed.
func (p *pacer) sent(n int) {
	now := p.now()
	if p.woke.IsZero() {
		p.woke = now
	}
	worked := now.Sub(p.woke)
	owed := max(time.Duration(n)*time.Second/time.Duration(p.rate)-worked, 0)
	if p.busy() {
		owed = max(owed, min(worked, maxSleep))
	}
	p.debt += owed
	for p.debt >= minSleep {
		begin := p.now()
		p.sleep(min(p.debt, maxSleep))
		p.debt = max(p.debt-p.now().Sub(begin), 0)
	}
	p.woke = p.now()
}
