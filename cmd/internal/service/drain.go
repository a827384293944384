package service

import "errors"

// SetDrained(true) stops listening on all ports, even on sockets that systemd also holds open.
// Accepted connections stay open. Only SetDrained(false) reopens the ports; the Watchdog leaves
// them closed.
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
