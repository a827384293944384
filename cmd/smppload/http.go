package main

import (
	"errors"
	"os"
	"time"

	"github.com/spf13/cobra"
)

// httpOptions holds the settings of a load test of the HTTP API.
type httpOptions struct {
	addr        string
	tls         tlsOptions
	systemID    string
	password    string
	connections int
	schedule    schedule
	text        string
	destPrefix  string
	ref         bool
	timeout     time.Duration
	json        bool
}

func newHTTP() *cobra.Command {
	var o httpOptions
	cmd := &cobra.Command{
		Use:   "http",
		Short: "Measure the HTTP API, with one message per request",
		Long: "Measure the HTTP API, with one message per request. The password is read from " + passwordEnv + ".\n" +
			"With --rate, latency is measured from the intended send time, so it includes any wait for a free connection.",
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return runHTTP(cmd, o) },
	}
	fl := cmd.Flags()
	fl.SortFlags = false
	fl.StringVar(&o.addr, "addr", "127.0.0.1:8775", "address of the HTTP API; with several comma-separated addresses, the connections are spread over them")
	o.tls.define(cmd)
	fl.StringVar(&o.systemID, "system-id", "test", "account")
	fl.IntVar(&o.connections, "connections", 200, "number of connections; each has one request at a time")
	fl.Int64Var(&o.schedule.rate, "rate", 0, "requests per second; 0 = as fast as the connections allow")
	fl.DurationVar(&o.schedule.duration, "duration", 10*time.Second, "length of the run; 0 = until --messages or an interrupt")
	fl.Int64Var(&o.schedule.messages, "messages", 0, "stop after this many messages; 0 = no limit")
	fl.StringVar(&o.text, "text", "load test {n}", "text; {n} becomes the message's number (9 digits), {code} a six-digit code")
	fl.StringVar(&o.destPrefix, "dest-prefix", "138", "prefix of the ascending 11-digit phone numbers")
	fl.BoolVar(&o.ref, "ref", true, "give each request a unique ref (idempotency key)")
	fl.DurationVar(&o.timeout, "patience", 30*time.Second, "maximum time to wait for a response")
	fl.BoolVar(&o.json, "json", false, "print JSON")
	return cmd
}

// runHTTP runs one load test and prints the results.
func runHTTP(cmd *cobra.Command, o httpOptions) error {
	o.password = os.Getenv(passwordEnv)
	d, err := newDialer(o.addr, o.tls)
	if err := errors.Join(err, checkPrefix(o.destPrefix), checkRanges([]flagRange{
		{"connections", int64(o.connections), 1, 100_000},
		{"rate", o.schedule.rate, 0, maxRate},
		{"messages", o.schedule.messages, 0, 1e12},
		{"duration", int64(o.schedule.duration), 0, int64(24 * time.Hour)},
		{"patience", int64(o.timeout), int64(time.Millisecond), int64(24 * time.Hour)},
	})); err != nil {
		return usageError{err}
	}
	s, err := loadHTTP(cmd.Context(), &o, d)
	if err != nil {
		return err
	}
	write := s.writeText
	if o.json {
		write = s.writeJSON
	}
	return errors.Join(write(cmd.OutOrStdout()), s.failed())
}
