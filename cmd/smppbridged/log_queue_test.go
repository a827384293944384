package main

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"

	"smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
)

func TestLogQueueCountsLostLinesAndKeepsTheLast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, w := io.Pipe()
		q := newLogQueue(w)
		newLogger(q, configs.Log{Format: "text"}, new(slog.LevelVar))
		line := strings.Repeat("x", logQueueBytes/16-1) + "\n"
		for range 20 {
			fmt.Fprint(q, line)
		}
		go func() { q.close("reason of the exit\n"); w.Close() }()
		out, _ := io.ReadAll(r)
		rest, ok := strings.CutPrefix(string(out), strings.Repeat(line, 16))
		if !ok || !strings.HasSuffix(rest, "msg=\"log lines lost\" lines=4\nreason of the exit\n") {
			t.Errorf("first 16 lines written = %v (want true); remaining output = %.200q (want a warning and the final line)", ok, rest)
		}
	})
}

// The daemon must become ready even if it cannot write its log. It must also still stop on
// SIGTERM.
func TestServiceOutlivesTheLogsReader(t *testing.T) {
	t.Parallel()
	program := nodetest.BuildDaemon(t)
	for _, reader := range []string{"gone", "stuck"} {
		t.Run(reader, func(t *testing.T) {
			t.Parallel()
			r, w, err := os.Pipe()
			if err != nil {
				t.Fatal(err)
			}
			defer w.Close()
			defer r.Close()
			if reader == "gone" {
				r.Close()
			}
			go func() { _, _ = w.Write(make([]byte, 2<<20)) }() // Fill the pipe. The write returns when r is closed.
			ctx, cancel := context.WithTimeout(t.Context(), 2*nodetest.WaitTimeout)
			defer cancel()
			addr := nodetest.FreeAddr(t)
			cmd := exec.CommandContext(ctx, program, "dev", "--log-level=debug", "--smpp=127.0.0.1:0", "--http", addr, "--data", t.TempDir())
			cmd.Stderr = w
			if err := cmd.Start(); err != nil {
				t.Fatal(err)
			}
			nodetest.Eventually(t, "the node is ready", func() bool {
				code, _ := nodetest.Request(t, http.MethodGet, "http://"+addr+"/readyz", "")
				return code == http.StatusOK
			})
			// Signal fails if the process has already died. Wait reports that below, so the
			// error is ignored here.
			_ = cmd.Process.Signal(syscall.SIGTERM)
			if err := cmd.Wait(); err != nil {
				t.Errorf("the process did not exit cleanly after SIGTERM: %v", err)
			}
		})
	}
}
