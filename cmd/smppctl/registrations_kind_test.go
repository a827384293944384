package main

import (
	"strings"
	"testing"

	"smppbridge/bridge/catalog"
	"smppbridge/configs"
)

func TestTencentAccountHasNoRegistrations(t *testing.T) {
	var account catalog.Status
	account.Kind = configs.KindTencent
	var out strings.Builder
	if err := printRegistrations(&out, []catalog.Status{account}); err != nil || out.Len() > 0 {
		t.Errorf("output = %q, error = %v; want no output and no error", out.String(), err)
	}
}
