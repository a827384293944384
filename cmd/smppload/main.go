// Smppload runs a fleet of ESMEs to measure a message centre:
//
//	SMPP_PASSWORD=secret smppload --binds 8 --window 200 --duration 10s
//	SMPP_PASSWORD=secret smppload --binds 8 --rate 20000 --duration 10s
//	SMPP_PASSWORD=secret smppload --schedule 100/s:10s,0:5s,100-5000/s:60s --json --series
//	SMPP_PASSWORD=secret smppload --messages 100000 --registered --strict --texts texts.txt --long udh8
//	SMPP_PASSWORD=secret smppload --bind-mode pair --registered --reconnect --rate 500 --duration 1h
//	SMPP_PASSWORD=secret smppload --idle 5000
//	SMPP_PASSWORD=secret smppload http --rate 10000
//	smppload echo
//
// By default, each bind keeps its window full to measure the maximum throughput. With --rate or
// --schedule, the send times are fixed in advance, with a resolution of one millisecond.
// Latency is measured from the intended send time, so it includes any wait for the window.
// Rates are in messages per second. A long message may need several submit_sm.
//
// Receipts are matched with submits across all binds. Each message_id must get exactly one
// receipt, with swapped addresses and an expected state. The receipt must not precede the
// submit_sm_resp on the same connection. Each kind of error has its own counter.
//
// With --reconnect, a broken session reconnects with a backoff from about 100 ms to 5 s. Its
// unanswered submits count as unknown, because the server may have accepted them. --resubmit
// sends them again with user_message_reference 1. As with a real client, this can duplicate
// messages.
//
// The exit code is 1 if a session was lost, a submit_sm was not answered, or awaited receipts
// are missing. With --strict, any wrong receipt also gives 1. A usage error gives 2. An
// interrupt ends the run early and prints the results, and a second interrupt exits at once.
// The file summary.go documents the output of --json.
//
// Read the files in this order:
//
//   - fleet.go: one run, from bind to unbind
//   - bind.go, bind_write.go, bind_read.go, bind_again.go: one session, its two goroutines, and
//     reconnects
//   - schedule.go, plan.go: send times
//   - texts.go, message.go, encode.go: message contents
//   - ledger.go, matches.go, checks.go: counters and receipt checks
//   - summary.go: output
//   - http.go, http_run.go, http_conn.go: "smppload http", which measures the HTTP API
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"
)

// These are the exit codes for a failed load test and for an invalid command line.
const (
	exitFailed = 1
	exitUsage  = 2
)

// passwordEnv is the environment variable that holds the password. It is safer than a flag,
// because all users of a machine can see command arguments.
const passwordEnv = "SMPP_PASSWORD"

// usageError marks an error in the command line.
type usageError struct{ error }

func (e usageError) Unwrap() error { return e.error }

func main() { os.Exit(exitCode()) }

func exitCode() int {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, os.Interrupt)
	defer stop()
	context.AfterFunc(ctx, stop) // Restore the default handling, so that a second signal kills the process.
	err := newRoot().ExecuteContext(ctx)
	if err == nil {
		return 0
	}
	fmt.Fprintln(os.Stderr, "smppload:", err)
	if errors.As(err, new(usageError)) {
		return exitUsage
	}
	return exitFailed
}
