package configs

import "net/url"

// NodeTraces configures the export of OpenTelemetry traces.
type NodeTraces struct {
	Endpoint string `yaml:"endpoint"` // full URL of an OTLP/HTTP receiver, such as http://127.0.0.1:4318/v1/traces; empty = no traces
}

// Traces selects the messages that get an OpenTelemetry trace.
type Traces struct {
	Percent    float64 `yaml:"percent"`     // percentage of all messages that are traced; 0 = none
	ClientRate int     `yaml:"client_rate"` // how many messages per second may join a client-initiated trace, per account and node; 0 = none
}

func (t NodeTraces) check(c *checker) {
	if t.Endpoint == "" {
		return
	}
	// The error message omits the URL, which can contain a secret token.
	if u, err := url.Parse(t.Endpoint); err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || u.Path == "" {
		c.addf("traces.endpoint", "is not a full URL; allowed: http or https with a path, such as http://127.0.0.1:4318/v1/traces")
	}
}

func (t Traces) check(c *checker) {
	if !(t.Percent >= 0 && t.Percent <= 100) { // the negated form also rejects NaN
		c.addf("traces.percent", "%v is out of range; allowed: 0 to 100", t.Percent)
	}
	c.between("traces.client_rate", t.ClientRate, 0, 10000)
}
