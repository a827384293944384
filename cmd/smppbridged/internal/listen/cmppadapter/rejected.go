package cmppadapter

import (
	"cmp"
	"errors"
	"math"
	"time"

	"smppbridge/cmd/internal/cmpp"
	"smppbridge/smpp"
)

const (
	// maxRejected limits the reports that wait for a client that answers none. Further ones are
	// sent without regard to the window.
	maxRejected = 1000
	noWindow    = math.MaxInt
)

// rejections holds the reports for the refused numbers of accepted groups. SMPP knows nothing of
// them, so they need a window of their own. They are not stored, and never repeated.
type rejections struct {
	waiting    []*cmpp.Deliver
	unanswered int
	lastSeq    uint32
}

// answered counts a response, and reports whether more reports wait.
func (r *rejections) answered() (more bool) {
	r.unanswered = max(0, r.unanswered-1)
	return len(r.waiting) > 0
}

// reject queues a report for each refused number of r, and appends those that fit into the window.
// The bridge has put the number's position into the NPI.
func (c *conn) reject(b []byte, r *request) []byte {
	if !r.reports || len(r.failed) == 0 {
		return b
	}
	now := time.Now().In(c.accounts(c.login.Account).Zone).Format(reportTime)
	for _, f := range r.failed {
		report := &cmpp.Report{ID: r.id, Stat: smpp.StateRejected.String(), Submitted: now, Done: now, Phone: f.Addr}
		if c.version == cmpp.V3 {
			report.ID += cmpp.MsgID(f.NPI)
		}
		c.rejected.waiting = append(c.rejected.waiting, &cmpp.Deliver{Dest: r.source, Phone: f.Addr, Report: report})
	}
	return c.sendRejected(b, c.account.Window)
}

// sendRejected appends waiting reports until the window is full.
func (c *conn) sendRejected(b []byte, window int) []byte {
	r := &c.rejected
	for len(r.waiting) > 0 {
		if r.unanswered >= window && len(r.waiting) <= maxRejected {
			return b
		}
		r.lastSeq = r.lastSeq%maxSeq + 1
		b = c.appendDeliver(b, r.lastSeq, r.waiting[0])
		r.waiting = r.waiting[1:]
		r.unanswered++
	}
	r.waiting = nil
	return b
}

// CloseWrite writes the reports that still wait, because no other connection will send them. It
// then returns errors.ErrUnsupported, so that the session half-closes the socket itself.
func (c *conn) CloseWrite() (err error) {
	c.mu.Lock()
	out := c.sendRejected(nil, noWindow)
	c.mu.Unlock()
	if len(out) > 0 {
		_, err = c.Conn.Write(out)
	}
	return cmp.Or(err, errors.ErrUnsupported)
}
