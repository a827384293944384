package operationtest

import (
	"context"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/cmd/smppbridged/internal/process/service"
)

func TestNodeThatHasLostItsDataWaits(t *testing.T) {
	for _, tt := range []struct {
		name, config string
		file, named  string // a file that outlasts the data, and how the node names it
	}{
		{"init --dir", "smppbridged.yaml", node.MarkerName, node.MarkerName},
		{"the image", "etc/smppbridged.yaml", node.MarkerName, node.MarkerName},
		{"a message log", "node.yaml", "messages.log", "messages.log*"},
		{"a rotated log", "node.yaml", "messages.log.1", "messages.log*"},
		{"a log with a date", "node.yaml", "messages.log-20261123.gz", "messages.log*"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			InFakeTime(t, func(t *testing.T) {
				dir := filepath.Join(t.TempDir(), "sms [1]")
				if err := errors.Join(os.Mkdir(dir, 0o700), os.Symlink(dir, filepath.Join(dir, "etc"))); err != nil {
					t.Fatal(err)
				}
				s := StartSystem(t, func(o *node.Options) {
					o.ConfigFile = filepath.Join(dir, tt.config)
					o.DataDir = filepath.Join(dir, "data")
					o.MessageLog.File = filepath.Join(dir, "messages.log")
					o.HTTP.Listen = FreeAddr(t)
					o.NoLogin = false
				})
				s.Stop()
				if tt.file != node.MarkerName {
					Write(t, filepath.Join(dir, tt.file), "{}\n")
				}
				Write(t, filepath.Join(dir, "messages.logrotate"), "no log")
				s.Restart() // With its data, the node ignores these files.
				s.Stop()
				remove := func(name string) {
					if err := os.RemoveAll(filepath.Join(dir, name)); err != nil {
						t.Fatal(err)
					}
				}

				remove("data")
				stop := service.Background(func(ctx context.Context) { _, _ = node.Start(ctx, s.Opts) })
				s.Eventually("the node waits", func() bool { return strings.Contains(s.Logs.String(), "has run before") })
				code, reason := s.Ask(http.MethodGet, "/readyz", "")
				guest := UserAt(t, s.Opts.HTTP.Listen)
				for _, path := range []string{"/", "/login", "/v1/status"} {
					WantTexts(t, guest.Expect(http.StatusServiceUnavailable, "GET "+path).Body, "restore a backup")
				}
				addUser := RootOf(s).Expect(http.StatusServiceUnavailable, `POST /v1/users {"name":"a","role":"admin"}`)
				WantTexts(t, addUser.Body, "restore a backup", "!deadline")
				problems := RootOf(s).Expect(http.StatusOK, "GET /v1/problems").Body
				WantTexts(t, problems, "restore a backup", "恢复")
				Want(t, "number of problems", strings.Count(problems, `"severity"`), 1)
				stop.Wait()
				Want(t, "status of /readyz", code, http.StatusServiceUnavailable)
				WantTexts(t, reason, "restore a backup", "join it", "move "+filepath.Join(dir, tt.named)+" away")

				remove(tt.file)
				s.Start()
			})
		})
	}
}
