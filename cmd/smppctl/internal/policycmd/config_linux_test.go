package policycmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/host/runas"
	"smppbridge/cmd/internal/host/unit"
	"smppbridge/cmd/smppctl/internal/doctor"
)

func TestCheckFailsIfTheServiceCannotReadAFile(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "smppbridged.yaml")
	config := "data_dir: " + dir + "\nnotify: {url_file: $CREDENTIALS_DIRECTORY/robot}\n"
	if err := os.WriteFile(path, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	const finding = "cannot read $CREDENTIALS_DIRECTORY/robot"
	for _, c := range []struct {
		lines           string
		active, enabled bool
		fails, warns    bool
	}{
		{active: true, fails: true},
		{enabled: true, fails: true},
		{},
		{lines: "LoadCredential=robot:/srv/robot", active: true},
		{lines: "ExecStartPre=/bin/true", active: true, warns: true},
	} {
		service := &doctor.Service{
			Unit:    unit.Parse("systemd 252", "LoadCredential=other:/srv/other\n"+c.lines),
			User:    runas.User{ID: os.Geteuid()},
			Active:  c.active,
			Enabled: c.enabled,
		}
		var out strings.Builder
		cmd := new(cobra.Command)
		cmd.SetOut(&out)
		cmd.SetErr(&out)
		err := checkServiceCanRead(cmd, path, service)
		if (err != nil) != c.fails || err != nil && !strings.Contains(err.Error(), finding) {
			t.Errorf("%+v: error = %v", c, err)
		}
		if strings.Contains(out.String(), finding) != c.warns {
			t.Errorf("%+v: output = %q", c, out.String())
		}
	}
}
