package service

import "errors"

// SetDrained(true) closes all listening ports, including systemd's copies of the sockets.
// Accepted connections stay open. The ports stay closed until SetDrained(false), and even the
// Watchdog does not reopen them.
func (s *Listeners) SetDrained(drained bool) (err error) {
	for _, l := range s.all() {
		l.mu.Lock()
		l.drained = drained
		l.mu.Unlock()
		if drained {
			l.suspend()
		} else {
			err = errors.Join(err, l.resume())
		}
	}
	return err
}
