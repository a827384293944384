//go:build linux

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

// options holds the command-line flags.
type options struct {
	programs
	released string // path of a released daemon, needed for the upgrade test
	install  bool
	maybe    bool // --optional: exit with 0 on an unsupported machine
	nodes    int
	rounds   int
	only     string // regular expression for the fault scenarios (scenes) to run
	skip     string // regular expression for the scenes to skip
	long     bool
	mix      time.Duration
	load     float64
	seed     uint64
	keep     string
}

// Exit codes.
const (
	exitFailed          = 1
	exitUnsupportedHost = 3 // the sandboxed process failed with errUnsupportedHost
)

// errUnsupportedHost means that this machine lacks a required feature. It does not indicate a bug in
// the daemon.
var errUnsupportedHost = errors.New("cannot run on this machine")

func main() { os.Exit(run()) }

func run() int {
	o := parse()
	if os.Getenv(insideEnv) != "" {
		return inside(o)
	}
	code, err := outside(o)
	switch {
	case code == exitUnsupportedHost || errors.Is(err, errUnsupportedHost):
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
		}
		fmt.Println("\nCLUSTER TEST WAS NOT RUN")
		if o.maybe {
			return 0
		}
		return exitFailed
	case err != nil:
		fmt.Fprintln(os.Stderr, "\nCLUSTER TEST FAILED:", err)
		return exitFailed
	}
	return code
}

func parse() options {
	var o options
	flag.StringVar(&o.daemon, "daemon", "bin/smppbridged", "path of smppbridged")
	flag.StringVar(&o.ctl, "ctl", "bin/smppctl", "path of smppctl")
	flag.StringVar(&o.released, "released", "", "path of a released smppbridged, for the scene \"rolling upgrade\"")
	flag.BoolVar(&o.install, "install", false, "install missing tools from Debian (needs root)")
	flag.BoolVar(&o.maybe, "optional", false, "print a notice and exit with 0 if namespaces or disks cannot be created")
	flag.IntVar(&o.nodes, "nodes", 3, "number of nodes")
	flag.IntVar(&o.rounds, "rounds", 20, "number of runs of each fault scenario (scene); with fewer than 5, only the core scenes run unless --only is given")
	flag.StringVar(&o.only, "only", "", "run only the scenes that match this regular expression")
	flag.StringVar(&o.skip, "skip", "", "skip the scenes that match this regular expression")
	flag.BoolVar(&o.long, "long", false, "also run the slow scenes")
	flag.DurationVar(&o.mix, "mix", time.Minute, "duration of the scene \"mix\"")
	flag.Float64Var(&o.load, "load", 1, "multiply all message rates by this factor")
	flag.Uint64Var(&o.seed, "seed", uint64(time.Now().UnixNano()), "seed for random choices")
	flag.StringVar(&o.keep, "keep", "", "keep logs and disks in this directory, also after success")
	flag.Parse()
	return o
}

// The function "outside" checks that the machine can run the test. It then starts this program
// again in a sandbox of Linux namespaces.
func outside(o options) (int, error) {
	if os.Geteuid() != 0 {
		return 0, fmt.Errorf("%w: namespaces, devices and mounts need root", errUnsupportedHost)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := findTools(ctx, o.install)
	stop()
	if err != nil {
		return 0, fmt.Errorf("%w: %w", errUnsupportedHost, err)
	}
	return enter()
}

// The function "inside" runs the fault scenarios (scenes) in the sandbox, and returns the exit
// code.
func inside(o options) int {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	dir, err := runDirectory(o.keep)
	if err == nil {
		err = setUpSandbox()
	}
	if err == nil {
		err = playAll(ctx, o, dir)
	}
	if err == nil && o.keep == "" {
		_ = os.RemoveAll(dir)
	}
	switch {
	case errors.Is(err, errUnsupportedHost):
		fmt.Fprintln(os.Stderr, err)
		return exitUnsupportedHost
	case err != nil:
		fmt.Fprintln(os.Stderr, "\nCLUSTER TEST FAILED:", err)
		fmt.Fprintln(os.Stderr, "logs are in", dir)
		return exitFailed
	}
	fmt.Println("\nall as it should be")
	return 0
}

// runDirectory creates the directory for the files of a run.
func runDirectory(keep string) (string, error) {
	if keep == "" {
		return os.MkdirTemp("", "smppbridge-cluster-")
	}
	keep, err := filepath.Abs(keep)
	if err != nil {
		return "", err
	}
	return keep, os.MkdirAll(keep, 0o700)
}
