package templatecmd

import (
	"strings"
	"testing"

	"smppbridge/bridge/feature/catalog"
	"smppbridge/bridge/provider"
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

func TestPermissionIsBlamedOnlyWithAnApprovedSignature(t *testing.T) {
	for state, want := range map[provider.AuditState]string{provider.AuditPassed: "permission", provider.AuditRejected: "no signature is approved"} {
		var account catalog.Status
		account.Signatures = []provider.CatalogSignature{{Name: "S", State: state}}
		var out strings.Builder
		err := printRegistrations(&out, wording.Languages()[cli.English], []catalog.Status{account})
		if err != nil || !strings.Contains(out.String(), want) {
			t.Errorf("%s: output = %q, error = %v; want %q", state, out.String(), err, want)
		}
	}
}
