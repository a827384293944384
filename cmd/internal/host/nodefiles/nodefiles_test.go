package nodefiles

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"smppbridge/configs"
)

func writeFile(t *testing.T, path, content string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestKeyIDHashesDependOnlyOnTheID(t *testing.T) {
	const key = "access_key_id = ID\naccess_key_secret = SECRET\n"
	for _, c := range []struct{ source, content string }{
		{"file", "ID\nSECRET\n"},
		{"profile", "[p]\ntype = access_key\n" + key},
		{"profile", "[p]\ntype = ram_role_arn\nrole_arn = acs:ram::1234567890123456:role/sms\n" + key},
	} {
		file := filepath.Join(t.TempDir(), "key")
		hash := func(id, secret string) string {
			writeFile(t, file, strings.NewReplacer("ID", id, "SECRET", secret).Replace(c.content))
			return KeyIDHashes(map[string]configs.Credential{"a": {Source: c.source, File: file, Profile: "p"}})["a"]
		}
		old := hash("key-old", "one")
		if old == "" || strings.Contains(old, "key-old") || old != hash("key-old", "two") || old == hash("key-new", "one") {
			t.Errorf("%+v: hash = %q, want one that changes with the id alone", c, old)
		}
	}
	role := filepath.Join(t.TempDir(), "role")
	writeFile(t, role, "[default]\ntype = ecs_ram_role\n")
	withoutKey := map[string]configs.Credential{
		"missing": {Source: "file", File: role + ".none"}, "role": {Source: "profile", File: role, Profile: "default"}, "env": {Source: "env"},
	}
	if hashes := KeyIDHashes(withoutKey); len(hashes) > 0 {
		t.Errorf("hashes = %v, want none", hashes)
	}
}

func TestSkippedPolicyFiles(t *testing.T) {
	for name, want := range map[string]int{"a.yml": 1, "a.YML": 1, "a.YAML": 1, "a.yaml": 0, ".gitlab-ci.yml": 0, "README.md": 0, "a.yaml.bak": 0} {
		dir := t.TempDir()
		path := filepath.Join(dir, name)
		writeFile(t, path, "")
		warnings := SkippedPolicyFiles(dir)
		if len(warnings) != want || want == 1 && !strings.Contains(warnings[0].Error(), path) {
			t.Errorf("%s: warnings = %v, want %d with the file's name", name, warnings, want)
		}
		if warnings := SkippedPolicyFiles(path); warnings != nil {
			t.Errorf("%s as the only policy file: warnings = %v", name, warnings)
		}
	}
}
