// Interop tests a daemon with third-party ESMEs: Kannel, npm's smpp, Perl's Net::SMPP, gosmpp
// and go-smpp. Each client runs as a transceiver, and as a transmitter with a receiver. Kannel
// also runs with two smsc-ids. npm's larvitsmpp runs only as a transceiver, and so does
// python-smpplib if it is installed. HAProxy checks the health of a second node with PROXY
// headers. The manual's Java and PHP examples use the HTTP API of a third node (see
// examples.go). A fourth node gets the same HTTP requests as Kannel's smsbox (see sendsms.go).
// Kannel binds to a fifth node with the manual's smsc group (see kannel_example.go), and to a
// sixth with decimal ids in receipts (see kannel_decimal.go). Scenes that wait for default timers
// run in the background, each with its own node and simulator (see scene.go). One of them freezes
// a node of a cluster behind the manual's HAProxy (see kannel_failover.go).
//
// Each client submits short, flash and long texts in all codings that it supports, and one
// message that must be refused. Every accepted message must get its receipt and reach the API
// simulator unchanged. npm's smpp and Net::SMPP also use the other SMPP operations. The traffic
// is captured, and tshark must dissect every byte.
//
//	go run ./cmd/internal/e2e/interop --daemon bin/smppbridged            use the installed clients
//	go run ./cmd/internal/e2e/interop --daemon bin/smppbridged --install  install them first (Debian, root)
//
// Interop prints one line per client and check, and exits with 0 only if all passed.
//
// Read run.go first. texts.go and operations.go define the requests, and check.go checks the
// results. wire.go and wire_check.go check the capture. The scripts and configurations of the
// clients are in clients/.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"
)

// runLimit is the timeout for a whole run, excluding the installation.
const runLimit = 9 * time.Minute

// options holds the command-line flags.
type options struct {
	daemon  string
	install bool
	maybe   bool   // set by --optional
	cache   string // directory that caches the npm package between runs
	keep    string // directory for logs and packet capture (default: a temporary directory)
	only    string // substring that selects clients by name (default: all clients)
}

func main() {
	var o options
	flag.StringVar(&o.daemon, "daemon", "bin/smppbridged", "the daemon's binary")
	flag.BoolVar(&o.install, "install", false, "install missing clients from Debian and npm (needs root)")
	flag.BoolVar(&o.maybe, "optional", false, "succeed with a notice if clients cannot be installed or traffic cannot be captured")
	flag.StringVar(&o.cache, "cache", "", "directory for npm's package (default: smppbridge-interop in the user's cache directory)")
	flag.StringVar(&o.keep, "keep", "", "keep logs and capture in this directory; they hold the texts of the run")
	flag.StringVar(&o.only, "only", "", "run only the clients whose name contains this text")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	err := interop(ctx, o)
	if o.maybe && errors.Is(err, errUnsupportedHost) {
		fmt.Println("\nINTEROP WAS NOT RUN:", err)
		return
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "\nINTEROP FAILED:", err)
		os.Exit(1)
	}
	fmt.Println("\nall as it should be")
}

// errUnsupportedHost means that this machine lacks a tool or a permission. The daemon was not tested.
var errUnsupportedHost = errors.New("cannot run on this machine")

// interop installs the tools if requested, and runs the test.
func interop(ctx context.Context, o options) error {
	if o.cache == "" {
		dir, err := os.UserCacheDir()
		if err != nil {
			dir = os.TempDir()
		}
		o.cache = filepath.Join(dir, "smppbridge-interop")
	}
	if o.install {
		if err := install(ctx, o.cache); err != nil {
			return fmt.Errorf("%w: %w", errUnsupportedHost, err)
		}
	}
	tools, err := findTools(ctx, o.cache)
	if err != nil {
		return fmt.Errorf("%w: %w", errUnsupportedHost, err)
	}
	if tools.python == "" {
		fmt.Printf("skip  %-40s not installed: pip install %s\n", "python-smpplib", smpplibRequirement)
	}
	ctx, cancel := context.WithTimeout(ctx, runLimit)
	defer cancel()
	return run(ctx, o, tools)
}
