// Smppload is a load generator. It opens many SMPP sessions and measures a server:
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
// Smppload checks that each accepted message gets exactly one receipt, on any session. The
// receipt must have an expected state. It must also have the addresses of the submit_sm, with
// source and destination swapped. On a single connection, the submit_sm_resp must arrive before
// the receipt. Each kind of error has its own counter. Incoming messages and the receipts of other
// clients or runs get a temporary error, so the server keeps them. Such a receipt is not counted.
//
// With --reconnect, a broken session reconnects. The backoff grows from about 100 ms to 5 s.
// Submits that had no response are counted as "unknown", because the server may have accepted
// them. The flag --resubmit sends them again, with user_message_reference 1. This can cause
// duplicate messages.
//
// The exit code is 1 if a session was lost, a submit_sm got no response, or receipts did not
// arrive in time. With --strict, it is also 1 if any receipt is wrong. The exit code is 2 for an
// invalid command line. Ctrl-C ends the load test early and prints the results. A second Ctrl-C
// exits immediately. The file summary.go documents the output of --json.
//
// Read the files in this order:
//
//   - fleet.go: one load test, from bind to unbind
//   - bind.go, bind_write.go, bind_read.go, bind_reconnect.go: one SMPP session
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

	"smppbridge/cmd/internal/wording/terminal"
)

// These are the exit codes for a failed load test and for an invalid command line.
const (
	exitFailed = 1
	exitUsage  = 2
)

// passwordEnv is the environment variable that holds the password. A variable is safer than a
// flag, because all users of a machine can see command arguments.
const passwordEnv = "SMPP_PASSWORD"

// usageError marks an error in the command line.
type usageError struct{ error }

func (e usageError) Unwrap() error { return e.error }

func main() { os.Exit(exitCode()) }

func exitCode() int {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, os.Interrupt)
	defer stop()
	// After the first signal, restore the default handling. A second signal then kills the
	// process.
	context.AfterFunc(ctx, stop)
	root := newRoot()
	terminal.Attach(root, os.Args[1:])
	err := root.ExecuteContext(ctx)
	if err == nil {
		return 0
	}
	fmt.Fprintln(root.ErrOrStderr(), "smppload:", err)
	if errors.As(err, new(usageError)) {
		return exitUsage
	}
	return exitFailed
}
