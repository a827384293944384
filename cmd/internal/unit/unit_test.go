package unit

import (
	"os"
	"testing"
)

func TestShippedUnitWithDropIns(t *testing.T) {
	shipped, err := os.ReadFile("../../../systemd/smppbridged.service")
	if err != nil {
		t.Fatal(err)
	}
	managed := func(u Unit, path string) bool { return u.Managed(path) != "" }
	ownSecrets := func(u Unit, _ string) bool { return u.ReadsOwnSecrets() }
	runsAs := func(u Unit, name string) bool { return u.User() == name }
	for i, tt := range []struct {
		version, dropIn string
		ask             func(Unit, string) bool
		about           string
		want            bool
	}{
		{"246 (v246-1.ky10)", "", ownSecrets, "", true},
		{"219", "Environment=CREDENTIALS_DIRECTORY=/etc/keys", ownSecrets, "", false},
		{"219", "", Unit.Omits, "robot", false},
		{"247", "", ownSecrets, "", false},
		{"", "", ownSecrets, "", false},
		{"219", "User = sms\n# User=other", runsAs, "sms", true},
		{"219", "User=", runsAs, "root", true},
		{"219", "User=\nExecStart=", runsAs, "smppbridge", true},
		{"252", "", Unit.Omits, "access_key", false},
		{"252", "", Unit.Omits, "robot", true},
		{"252", "LoadCredentialEncrypted=robot:/etc/robot", Unit.Omits, "robot", false},
		{"252", "LoadCredential=keys:/etc/keys", Unit.Omits, "keys_robot", false},
		{"254", "ImportCredential=rob*", Unit.Omits, "robot", false},
		{"234", "", managed, DataDir, false},
		{"235", "", managed, DataDir + "/raft", true},
		{"235", "", managed, DataDir + "2", false},
		{"235", "StateDirectory=smppbridge2", managed, DataDir + "2", true},
		{"219", "", Unit.Hides, "/root/key", true},
		{"219", "", Unit.Hides, "/tmp/key", true},
		{"219", "ProtectHome=read-only", Unit.Hides, "/home/key", false},
		{"252", "BindPaths=/tmp/sms", Unit.Hides, "/tmp/sms/key", false},
		{"219", "", Unit.Protects, "/data", false},
		{"219", "", Unit.Protects, "/usr/local/data", true},
		{"232", "", Unit.Protects, "/data", true},
		{"232", "", Unit.Protects, DataDir, false},
		{"232", "ReadWritePaths=", Unit.Protects, DataDir, true},
		{"235", "ReadWritePaths=", Unit.Protects, DataDir, false},
		{"252", "ReadWritePaths=/a \\\n \"-/data/\"", Unit.Protects, "/data/sms", false},
	} {
		u := Parse("systemd "+tt.version+"\n+PAM", string(shipped)+"[Service]\n"+tt.dropIn)
		if got := tt.ask(u, tt.about); got != tt.want {
			t.Errorf("case %d, systemd %s with %q, about %q: got %t, want %t", i, tt.version, tt.dropIn, tt.about, got, tt.want)
		}
	}
}
