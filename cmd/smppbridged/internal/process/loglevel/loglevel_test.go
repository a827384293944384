package loglevel

import (
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestOverrideExpires(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		var configured slog.LevelVar
		h := Wrap(slog.NewTextHandler(&out, &slog.HandlerOptions{Level: &configured}))
		log := slog.New(h).With("node", "a").WithGroup("session")
		log.Debug("hidden")
		h.Override(slog.LevelError, time.Minute)
		log.Warn("hidden")
		Wrap(h).Override(slog.LevelDebug, time.Hour)
		configured.Set(slog.LevelWarn) // simulates a configuration reload during the override
		time.Sleep(59 * time.Minute)
		log.Debug("shown")
		time.Sleep(time.Minute)
		log.Info("hidden")
		log.Warn("shown")
		if got := out.String(); strings.Contains(got, "hidden") || strings.Count(got, "shown") != 2 {
			t.Errorf("log = %s; want only the two lines with msg=shown", got)
		}
	})
}
