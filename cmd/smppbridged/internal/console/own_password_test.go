package console

import (
	"strings"
	"testing"

	"smppbridge/cmd/internal/adminapi"
)

func TestPasswordWeakness(t *testing.T) {
	const old = "Qh7#mv2-Lx9w"
	for _, tt := range []struct{ name, password, want string }{
		{"duty", "111111-Lx9w#q", "weak_run"},
		{"duty", "Yiyuan@123456", "weak_run"},
		{"duty", "x7-FeDcBa-9q#", "weak_run"},
		{"duty", "x7-aAaAaA-9q#", "weak_run"},
		{"duty", "密码是好好好好好好七个字", "weak_run"},
		{"duty", "x7-1123456-q#", "weak_run"},
		{"duty", "11111-12345-edcba", ""},
		{"duty", "x-123432123-q", ""},
		{"duty", "x-11122233-13579;", ""},
		{"duty", "abc123ABC123", "weak_repetition"},
		{"duty", "121212121212", "weak_repetition"},
		{"duty", "医院短信医院短信医院短信", "weak_repetition"},
		{"duty", "abc123abc123!", ""},
		{"duty", "nainaiainiannai", ""},
		{"duty", "my-PassWord-7q", "weak_word"},
		{"duty1", "x7#DUTY1-lx9w", "weak_name"},
		{"Duty1", "x7#duty1-lx9w", "weak_name"},
		{"duty", "x7#duty-lx9w", ""},
		{"duty", old, "unchanged"},
		{"duty", strings.ToLower(old), ""},
		{"duty", "x", ""},
		{"duty", "", ""},
	} {
		key := passwordWeakness(tt.name, adminapi.PasswordRequest{Old: old, New: tt.password})
		if got := strings.TrimPrefix(key, "own_password."); got != tt.want {
			t.Errorf("weakness of %q for %s = %q, want %q", tt.password, tt.name, got, tt.want)
		}
	}
}
