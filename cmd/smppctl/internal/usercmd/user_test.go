package usercmd

import "testing"

func TestExpiresAcceptsDays(t *testing.T) {
	var v validity
	if err := v.Set("90d"); err != nil || v != "2160h0m0s" {
		t.Errorf("validity = %s, error = %v; want 2160h0m0s", v, err)
	}
}
