package templatecmd

import (
	"strings"
	"testing"

	"smppbridge/bridge/catalog"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/configs"
)

func TestTencentAccountHasNoRegistrations(t *testing.T) {
	var account catalog.Status
	account.Kind = configs.KindTencent
	var out strings.Builder
	if err := printRegistrations(&out, wording.Languages()[cli.English], []catalog.Status{account}); err != nil || out.Len() > 0 {
		t.Errorf("output = %q, error = %v; want no output and no error", out.String(), err)
	}
}
