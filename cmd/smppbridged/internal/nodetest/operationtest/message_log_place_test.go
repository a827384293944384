package operationtest

import (
	"os"
	"path/filepath"
	"testing"

	"smppbridge/cmd/internal/e2e/daemontest"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

func TestMessageLogStaysInItsPlaceUnderOldSystemd(t *testing.T) {
	for name, tt := range map[string]struct {
		existing []string
		want     string
	}{
		"new node":            {nil, "unit"},
		"upgraded node":       {[]string{"log"}, "log"},
		"after a run by root": {[]string{"log", "unit"}, "unit"},
	} {
		RunInFakeTime(t, name, func(t *testing.T) {
			data := t.TempDir()
			logIn := func(dir string) string { return filepath.Join(data, dir, "messages.log") }
			t.Setenv("LOGS_DIRECTORY", "")
			t.Setenv("SMPPBRIDGE_LOGS_DIRECTORY", filepath.Dir(logIn("unit")))
			for _, dir := range tt.existing {
				_ = os.MkdirAll(filepath.Dir(logIn(dir)), 0o700) // WriteFile reports an error.
				daemontest.WriteFile(t, logIn(dir), "")
			}
			s := StartSystem(t, func(o *node.Options) { o.DataDir = data })
			c := s.Bind("test", smpp.Transceiver)
			c.Receipt(c.MustSubmit(Phone, "hello"))
			s.Eventually("the log has a line", func() bool {
				lines, _ := os.ReadFile(logIn(tt.want))
				return len(lines) > 0
			})
		})
	}
}
