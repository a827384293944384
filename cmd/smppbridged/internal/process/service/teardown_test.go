package service

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// A shutdown step that hangs or fails does not block later steps. A second SIGTERM cancels the
// remaining waits.
func TestTeardownContinuesAfterAFailedStep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var logs strings.Builder
		u := Teardown{Log: slog.New(slog.NewTextHandler(&logs, nil))}
		hang := make(chan struct{})
		defer close(hang)
		var ended []string
		note := func(name string, err error) func(context.Context) error {
			return func(context.Context) error { ended = append(ended, name); return err }
		}
		u.Add("first", time.Second, note("first", nil))
		u.Add("patient", time.Hour, func(ctx context.Context) error { <-ctx.Done(); ended = append(ended, "patient"); return nil })
		u.Add("fails", time.Second, note("fails", io.ErrUnexpectedEOF))
		u.Add("hangs", 10*time.Second, func(context.Context) error { <-hang; return nil })
		began := time.Now()
		force, cancel := context.WithTimeout(t.Context(), time.Minute) // The timeout simulates the second SIGTERM.
		defer cancel()
		u.Run(force)
		if got := fmt.Sprint(ended); got != "[fails patient first]" {
			t.Errorf("finished steps = %s, want [fails patient first]", got)
		}
		if took := time.Since(began); took != time.Minute {
			t.Errorf("shutdown took %v, want 1m (the time of the second signal)", took)
		}
		for _, want := range []string{`step=hangs err="the step timed out and was abandoned"`, `step=fails err="unexpected EOF"`} {
			if !strings.Contains(logs.String(), want) {
				t.Errorf("the log does not contain %s:\n%s", want, logs.String())
			}
		}
	})
}
