package configs

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
)

func policyDirectory(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestDirectoryEqualsOneFile(t *testing.T) {
	first, second, _ := strings.Cut(string(read(t, "policy.yaml")), "  - system_id: bank-notice")
	got, err := LoadPolicy(policyDirectory(t, map[string]string{
		"1.yaml": first, "2.yaml": "\uFEFF---\r\naccounts:\r\n  - system_id: bank-notice" + second,
		"0.yaml": "accounts: []", "3.yaml": "# empty\n", "4.yaml": "accounts:\n", ".#1.yaml": "[", "1.yaml~": "[",
	}))
	if want, _ := LoadPolicy("policy.yaml"); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("policy = %+v, %v\nwant %+v", got, err, want)
	}
}

func TestDirectoryErrorsNameFileAndLine(t *testing.T) {
	for text, want := range map[string]string{
		"\nreconcile: '04:00'":                "b.yaml:2: reconcile: is already in ",
		"accounts:\n- rate: many":             "b.yaml:2: accounts[0].rate",
		"accounts:\n\n- system_id: bank-otp":  "b.yaml:3: accounts[2].system_id",
		"accounts:\n- old_password_hash: abc": "b.yaml:2: accounts[2].old_password_hash",
		"\naccounts： []":                      "b.yaml:2: a full-width colon",
		"\na: b: c":                           "b.yaml:2: not YAML",
		"- a":                                 "b.yaml:1: ",
	} {
		_, err := LoadPolicy(policyDirectory(t, map[string]string{"a.yaml": string(read(t, "policy.yaml")), "b.yaml": text, "c.yaml": "routes: []"}))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: error = %v, want %q", text, err, want)
		}
	}
	if _, err := LoadPolicy(t.TempDir()); err == nil || !strings.Contains(err.Error(), "no *.yaml") {
		t.Errorf("empty directory: error = %v, want it to say that there is no *.yaml file", err)
	}
}
