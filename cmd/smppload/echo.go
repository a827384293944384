package main

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"sync/atomic"

	"github.com/spf13/cobra"

	"smppbridge/smpp"
)

// An echo is a minimal SMPP server. It accepts every bind, and responds to each submit_sm
// immediately without storing the message. Its throughput is an upper bound for a real node on
// the same machine.
type echo struct {
	window int
	last   atomic.Uint64 // last assigned message number
}

// Bind accepts every bind.
func (e *echo) Bind(context.Context, *smpp.Session, *smpp.Bind) (smpp.Options, error) {
	return smpp.Options{Window: e.window}, nil
}

func (*echo) Handle(s *smpp.Session, r smpp.Request, _ smpp.PDU) {
	s.Respond(r, smpp.StatusInvCmdID, "", 0)
}

// SubmitSM responds with the next message_id.
func (e *echo) SubmitSM(s *smpp.Session, r smpp.Request, _ *smpp.SubmitSM) {
	var digits [messageIDDigits]byte
	n := e.last.Add(1)
	for i := len(digits) - 1; i >= 0; i-- {
		digits[i] = "0123456789abcdef"[n&15]
		n >>= 4
	}
	s.Respond(r, smpp.StatusOK, string(digits[:]), 0)
}

// Closed does nothing.
func (*echo) Closed(*smpp.Session) {}

// echoFlags holds the flags of "smppload echo".
type echoFlags struct {
	listen  string
	window  int
	profile string
}

func newEcho() *cobra.Command {
	var f echoFlags
	cmd := &cobra.Command{
		Use:   "echo",
		Short: "Serve SMPP without storing anything, as a baseline for measurements",
		Args:  noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return serveEcho(cmd.Context(), f, cmd.OutOrStdout(), cmd.ErrOrStderr())
		},
	}
	fl := cmd.Flags()
	fl.StringVar(&f.listen, "listen", "127.0.0.1:2775", "SMPP listen address; port 0 picks a free port and prints it")
	fl.IntVar(&f.window, "window", smpp.DefaultWindow, "stop reading from a session that has this many unanswered submit_sm")
	fl.StringVar(&f.profile, "cpuprofile", "", "write a CPU profile to this file")
	return cmd
}

// serveEcho runs until ctx ends.
func serveEcho(ctx context.Context, f echoFlags, out, errOut io.Writer) error {
	l, err := net.Listen("tcp", f.listen)
	if err != nil {
		return err
	}
	stop, err := profile(f.profile)
	if err != nil {
		l.Close()
		return err
	}
	fmt.Fprintf(out, "SMPP      %s\nready\n", l.Addr())
	log := slog.New(slog.NewTextHandler(errOut, &slog.HandlerOptions{Level: slog.LevelWarn}))
	srv := smpp.NewServer(smpp.Config{SystemID: "echo", Log: log}, &echo{window: f.window})
	if err := srv.Serve(ctx, l); err != nil {
		_ = stop() // the error from Serve takes priority
		return err
	}
	return stop()
}
