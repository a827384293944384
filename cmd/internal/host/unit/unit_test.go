package unit

import (
	"os"
	"path/filepath"
	"testing"
)

func TestShippedUnitWithDropIns(t *testing.T) {
	shipped, err := os.ReadFile("../../../../systemd/smppbridged.service")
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
		{"235", "", managed, "/var/lib/private/smppbridge/raft", true},
		{"235", "StateDirectory=", managed, DataDir, false},
		{"235", "StateDirectory=", managed, LogsDir, true},
		{"235", "LogsDirectory=", managed, LogsDir, false},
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

func TestSystemctlIsAsked(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("PATH", dir)
	if u := Installed(); u.Systemd != 0 || u.User() != "smppbridge" || Is("enabled") {
		t.Errorf("without systemctl: unit = %+v, enabled = %t", u, Is("enabled"))
	}
	const script = `#!/bin/sh
case "$*" in
--version) echo "systemd 239 (239-78.el8)" ;;
"cat smppbridged.service") echo "ExecStart=/opt/smppbridged run"; echo User=sms ;;
"--quiet is-enabled smppbridged.service") ;;
*) exit 3 ;;
esac
`
	if err := os.WriteFile(filepath.Join(dir, "systemctl"), []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}
	if u := askSystemctl(); u.Systemd != 239 || u.Program != "/opt/smppbridged" || u.User() != "sms" {
		t.Errorf("unit = %+v, want that of the script", u)
	}
	if !Is("enabled") || Is("active") {
		t.Errorf("enabled = %t, active = %t; want only enabled", Is("enabled"), Is("active"))
	}
	// A container can have the program, although systemd does not run.
	if asked := Installed().Systemd != 0; asked != HasSystemd() {
		t.Errorf("asked = %t, but HasSystemd = %t", asked, HasSystemd())
	}
}

func TestMayGainAccess(t *testing.T) {
	variables := filepath.Join(t.TempDir(), "variables")
	if err := os.WriteFile(variables, []byte("A=b\nCREDENTIALS_DIRECTORY=/srv\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for lines, want := range map[string]bool{
		"ExecStart=/usr/bin/smppbridged run\nAmbientCapabilities=\nEnvironment=A=b": false,
		"ExecStartPre=/bin/true\nExecStartPre=":                                     false,
		"EnvironmentFile=-" + variables + ".none":                                   false,
		"ExecStartPre=+/bin/chown smppbridge key":                                   true,
		"AmbientCapabilities=CAP_DAC_READ_SEARCH":                                   true,
		"AmbientCapabilities=CAP_NET_BIND_SERVICE cap_net_bind_service":             false,
		"AmbientCapabilities=CAP_NET_BIND_SERVICE CAP_DAC_OVERRIDE":                 true,
		"AmbientCapabilities=~CAP_NET_BIND_SERVICE":                                 true,
		"ExecStart=+/usr/bin/smppbridged run":                                       true,
		"ExecStart=!/usr/bin/smppbridged run":                                       true,
		"Environment=A=b CREDENTIALS_DIRECTORY=/srv":                                true,
		"EnvironmentFile=-" + variables:                                             true,
	} {
		if got := Parse("systemd 252", lines).MayGainAccess(); got != want {
			t.Errorf("%q: got %t, want %t", lines, got, want)
		}
	}
}

func TestPassesOtherThan(t *testing.T) {
	for line, want := range map[string]bool{
		"LoadCredential=key:/etc/smppbridge/key\nSetCredential=key:missing": false,
		"LoadCredential=other:/srv/key":                                     false,
		"LoadCredential=key:/srv/key":                                       true,
		"LoadCredentialEncrypted=key":                                       true,
		"ImportCredential=k*":                                               true,
	} {
		if got := Parse("systemd 252", line).PassesOtherThan("/etc/smppbridge/key"); got != want {
			t.Errorf("%s: got %t, want %t", line, got, want)
		}
	}
}
