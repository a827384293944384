package sendcmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/wording"
)

func TestOversizedListIsRefusedInChinese(t *testing.T) {
	f := listFlags{dryRun: true}
	f.File, f.Text = filepath.Join(t.TempDir(), "large"), "hello"
	if err := os.WriteFile(f.File, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(f.File, 2<<30); err != nil {
		t.Fatal(err)
	}
	err := runSendList(&cobra.Command{}, f, &sendFlags{})
	if got := wording.Languages()["zh"].Explain(err); !strings.Contains(got, "文件超过 1 GiB") {
		t.Errorf("error = %q, want the limit in Chinese", got)
	}
}
