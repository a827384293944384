package configs

import (
	"fmt"
	"time"
)

func (n *Node) checkSMPP(c *checker) {
	s := &n.SMPP
	c.systemID("smpp.system_id", s.SystemID)
	const maxValue = 1_000_000
	c.between("smpp.max_sessions", s.MaxSessions, 1, maxValue)
	c.between("smpp.max_unbound", s.MaxUnbound, 1, maxValue)
	if s.MaxUnbound > s.MaxSessions {
		c.addf("smpp.max_unbound", "%d is more than smpp.max_sessions (%d)", s.MaxUnbound, s.MaxSessions)
	}
	c.between("smpp.max_unbound_per_address", s.MaxUnboundPerAddress, 1, maxValue)
	c.between("smpp.max_buffered", s.MaxBuffered, 1, maxValue)
	const hour, minTimer = Duration(time.Hour), Duration(100 * time.Millisecond)
	c.durationBetween("smpp.bind_timeout", s.BindTimeout, minTimer, hour)
	c.durationBetween("smpp.enquire_link", s.EnquireLink, minTimer, hour)
	c.durationBetween("smpp.response_timeout", s.ResponseTimeout, minTimer, hour)
	c.durationBetween("smpp.write_timeout", s.WriteTimeout, minTimer, hour)
	s.TLS.check(c)
	s.Proxy.check(c)
}

// check validates the settings of the TLS listener. Certificate files are allowed even without
// a listen address. So an operator can disable TLS by clearing only smpp.tls.listen.
func (t *SMPPTLS) check(c *checker) {
	if t.Listen != "" {
		for _, file := range []struct{ key, path string }{{"cert_file", t.CertFile}, {"key_file", t.KeyFile}} {
			if file.path == "" {
				c.addf("smpp.tls."+file.key, "is missing; the listener needs one")
			}
		}
	}
	c.oneOf("smpp.tls.clients", t.Clients, "optional", "required")
	if t.Clients == "required" && t.ClientCA == "" {
		c.addf("smpp.tls.client_ca", "is missing; clients: required needs one")
	}
	c.oneOf("smpp.tls.minimum", t.Minimum, "1.2", "1.3")
}

func (p *Proxy) check(c *checker) {
	for i, from := range p.From {
		if _, err := ParseNetwork(from); err != nil {
			c.addf(fmt.Sprintf("smpp.proxy.from[%d]", i), "%s", err)
		}
	}
	if p.Required && len(p.From) == 0 {
		c.addf("smpp.proxy.from", "is missing; required: true needs the addresses of the load balancers")
	}
}
