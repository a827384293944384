package doctor

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"smppbridge/cmd/internal/host/runas"
	"smppbridge/cmd/internal/host/unit"
	"smppbridge/configs"
	"smppbridge/configs/credfile"
)

const serviceFolder = `
mkdir -p data/raft policy log
touch program data/state.db key secret data/raft/lock policy/a.yaml log/messages.log
cat >node.yaml <<END
data_dir: $PWD/data
policy: {file: policy}
message_log: {file: $PWD/log/messages.log}
callback: {secret_file: secret}
credentials: {default: {source: file, file: \$CREDENTIALS_DIRECTORY/key}}
END
chmod -R a+rwX .
`

// The modes also shut out a file's owner, so an ordinary user can play the service.
func TestFilesAreTriedAsTheService(t *testing.T) {
	const managesData = "StateDirectory=../.././data" // relative to /var/lib
	user := runas.User{ID: cmp.Or(os.Geteuid(), 65534), Group: 65534}
	if user.Try(func() {}) != nil {
		t.Skip("root cannot become another user here")
	}
	ownsData := fmt.Sprintf("chown %d data", user.ID)
	// Only under root can a link lead to a file that is not the service's own.
	foreignJournal := "fail cannot write ./data/journal If its disk is mounted, run: install -d -m 0700 ./policy "
	foreignState := "fail cannot write ./data/state.db Run: chown -R sms: ./program "
	if os.Geteuid() == 0 {
		foreignJournal = "fail cannot write ./data/journal Other programs may use ./policy."
		foreignState = "fail cannot write ./data/state.db Other programs may use ./program."
	}
	for _, tt := range []serviceCase{
		{systemd: 219},
		{systemd: 219, damage: "chmod 0 key", want: "fail cannot read ./key Run: chown root:"},
		{systemd: 247, damage: "chmod 0 key"},
		{systemd: 247, damage: "chmod 0 secret", want: "fail cannot read ./secret"},
		{systemd: 0, damage: "chmod 0 secret key", want: "warn cannot read ./secret"},
		{systemd: 247, unit: "LoadCredential=other", want: "fail cannot read $CREDENTIALS_DIRECTORY/key Run `systemctl edit"},
		{systemd: 219, damage: "chmod 111 policy", want: "fail cannot read ./policy Run: chgrp"},
		{systemd: 219, damage: "chmod 555 data", want: "fail cannot write ./data Run: install -d"},
		{systemd: 219, damage: "rm -r data"},
		{systemd: 219, damage: "rm -r data; chmod 555 .", want: "fail cannot write ./data If its disk is mounted, run: install -d"},
		{systemd: 219, damage: "chmod 444 data/raft/lock", want: "fail cannot write ./data/raft/lock Run: chown -R sms: ./data "},
		{systemd: 219, damage: "chmod 444 data/raft/lock", running: true, want: "warn cannot write ./data/raft/lock"},
		{systemd: 219, damage: "mv data/raft .; ln -s ../raft data; chmod 444 raft/lock", want: "fail cannot write ./data/raft/lock Run: chown -R sms: ./raft "},
		{systemd: 219, damage: "mv data/raft .; ln -s ../raft data; chmod 555 raft", want: "fail cannot write ./data/raft If its disk is mounted, run: install -d -m 0700 ./raft "},
		{systemd: 219, damage: "mv data/state.db .; ln -s ../state.db data"},
		{systemd: 219, damage: "chmod 0 key", running: true, byHand: true, want: "warn the files were not tried"},
		{systemd: 219, damage: "install -m 444 key data/copy", want: "warn cannot write ./data/copy"},
		{systemd: 219, damage: "install -m 444 key data/copy; chmod 444 data/state.db", want: "fail cannot write ./data/state.db"},
		{systemd: 219, damage: "install -m 444 key data/copy; rm data/state.db"},
		{systemd: 219, damage: "mkdir -m 555 backup; ln -s ../backup data"},
		{systemd: 219, damage: "rm -r data/*; chmod 555 data", want: "fail cannot write ./data If its disk is mounted, run: install -d"},
		{systemd: 219, damage: "rm log/*; chmod 555 log", want: "warn cannot write ./log Other programs"},
		{systemd: 219, damage: "mv log smppbridge; sed -i s,/log/,/smppbridge/, node.yaml; chmod 555 smppbridge", want: "warn cannot write ./smppbridge Run: chown -R sms: ./smppbridge "},
		{systemd: 219, damage: "mkdir -m 0 data/lost+found"},
		{systemd: 252, damage: "rm -r data; ln -s disk/sms data", want: "fail cannot write ./data If its disk is mounted, run: install -d -m 0700 ./disk/sms && chown -R sms: ./disk/sms "},
		{systemd: 252, damage: "rm -r data; mkdir -p disk/lost+found; ln -s disk data; chmod 555 disk", want: "fail cannot write ./data If its disk is mounted"},
		{systemd: 252, damage: "mv data disk; ln -s disk data; chmod 444 disk/state.db", want: "fail cannot write ./data/state.db Run: chown -R sms: ./disk "},
		{systemd: 252, damage: "rm -r data; ln -s policy data; chmod 555 policy", want: "fail cannot write ./data Other programs may use ./policy."},
		{systemd: 219, damage: "ln -s log smppbridge; sed -i s,/log/,/smppbridge/, node.yaml; chmod 555 log", want: "warn cannot write ./smppbridge Other programs may use ./log."},
		{systemd: 219, damage: "ln -s ../policy data/journal; chmod 555 policy", want: foreignJournal},
		{systemd: 219, damage: "ln -sf ../program data/state.db; chmod 444 program", want: foreignState},
		{systemd: 219, damage: "ln -sf program key; chmod 0 program", want: "fail cannot read ./key Run: chown root:" + user.GroupName() + " ./program "},
		{systemd: 219, damage: "rm secret"},
		{systemd: 247, damage: `sed -i "s,: secret,: $PWD/secret," node.yaml; chmod 0 secret`, want: "fail cannot read ./secret Run: chown root:"},
		{systemd: 219, damage: "mkdir disk; mv data disk; sed -i s,/data,/disk/data, node.yaml; chmod 666 disk", want: "fail cannot write ./disk/data Move it, or open the way to it: chmod a+x ./disk\n"},
		{systemd: 219, unit: "ProtectHome=yes", damage: "rm -r data; ln -s /home data", want: "fail cannot write ./data Move it. The"},
		{systemd: 235, unit: managesData, damage: "rm -r data; chmod 555 ."},
		{systemd: 235, unit: managesData, damage: ownsData},
		{systemd: 235, unit: managesData, damage: ownsData + "; chmod 444 data/state.db", want: "fail cannot write ./data/state.db"},
		{systemd: 219, damage: "chmod 444 log/messages.log", want: "warn cannot write ./log/messages.log"},
		{systemd: 219, damage: "chmod 555 log", want: "warn cannot write ./log Other programs"},
		{systemd: 219, unit: `ExecStart="./program" run`, want: "fail cannot read ./program Run: chgrp"},
		{systemd: 219, unit: "ProtectHome=yes", damage: "ln -sf /home key", want: "fail cannot read ./key Move it. The"},
		{systemd: 232, unit: "ProtectSystem=strict\nReadWritePaths=./log ./data", damage: "mv data/raft .; ln -s ../raft data", want: "fail cannot write ./data/raft Run `systemctl edit"},
		{systemd: 232, unit: "ProtectSystem=strict\nReadWritePaths=./log", want: "fail cannot write ./data Run `systemctl edit"},
	} {
		tt.check(t, user)
	}
}

// From version 257 on, systemd gives its folders to nobody, and maps that user to the service's.
func TestFoldersThatSystemdGaveToNobody(t *testing.T) {
	user := runas.User{ID: 999, Group: 999}
	if os.Geteuid() != 0 || user.Try(func() {}) != nil {
		t.Skip("needs root")
	}
	const (
		managed  = "StateDirectory=../.././data\nLogsDirectory=../.././log"
		giveData = "chown -R sms: ./data && chmod -R u+rwX ./data"
		badState = "fail cannot write ./data/state.db Run: " + giveData + "\n"
	)
	for _, tt := range []serviceCase{
		{},
		{damage: "chown 999 data/state.db", want: badState},
		{damage: "chgrp 0 data/state.db", want: badState},
		{damage: "chmod 400 data/state.db", want: badState},
		{damage: "chown 999 data/state.db", systemd: 256},
		{damage: "chown -R 999:999 data"},
		{damage: "chown -R 0:0 data"},
		{damage: "mv data/raft .; ln -s ../raft data; chown -R 999:999 raft"},
		{damage: "chown 999 log/messages.log", want: "warn cannot write ./log/messages.log Run: chown -R sms: ./log "},
		{damage: "mkdir log/sub; sed -i s,/log/,/log/sub/, node.yaml", want: "warn cannot write ./log/sub Run: chown -R sms: ./log "},
		{damage: "mkdir data/journal", running: true,
			want: "warn cannot write ./data/journal Run: systemctl stop smppbridged && " + giveData + " && systemctl start smppbridged\n"},
		{damage: "mv log smppbridge-messages; ln -s smppbridge-messages log", unit: "LogsDirectory=",
			want: "warn cannot write ./log Run: chown -R sms: ./smppbridge-messages "},
		{damage: "mv data disk; ln -s disk data", unit: "StateDirectory=", enabled: true,
			want: "fail cannot write ./data Run: install -d -m 0700 ./disk && chown -R sms: ./disk "},
	} {
		tt.systemd = cmp.Or(tt.systemd, 257)
		tt.unit = managed + "\n" + tt.unit
		tt.damage = "chown -R 65534:65534 data log; chmod -R go= data log\n" + tt.damage
		tt.check(t, user)
	}
}

// A serviceCase is a change to serviceFolder, and what doctor says about it.
type serviceCase struct {
	systemd      int
	unit, damage string
	running      bool
	enabled      bool
	byHand       bool
	want         string // the start of the only finding
}

func (tt serviceCase) check(t *testing.T, user runas.User) {
	t.Helper()
	dir, err := os.MkdirTemp("/tmp", "doctor") // Another user cannot enter t.TempDir.
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { runInShell(t, dir, `chmod -R u+rwX . && rm -r "$PWD"`) })
	runInShell(t, dir, serviceFolder+tt.damage)
	d := doctor{Options: Options{File: filepath.Join(dir, "node.yaml"), Service: &Service{
		Unit:     unit.Parse(fmt.Sprint("systemd ", tt.systemd), strings.NewReplacer("../", "../", "./", dir+"/").Replace(tt.unit)),
		User:     user,
		UserName: "sms",
		Enabled:  tt.enabled,
		Active:   tt.running && !tt.byHand,
	}}}
	if !d.checkConfiguration() {
		t.Fatal(d.findings)
	}
	if tt.running {
		d.running.DataDir = d.cfg.DataDir
	}
	d.findings = nil
	d.checkService()
	got := ""
	for _, f := range d.findings {
		got += strings.NewReplacer(dir, ".", "the service's user ", "").Replace(fmt.Sprintln(f.Result, f.Text, f.Advice))
	}
	if len(d.findings) != min(len(tt.want), 1) || !strings.HasPrefix(got, tt.want) {
		t.Errorf("%+v: got %q", tt, got)
	}
}

func TestServiceThatDoesNotStayUp(t *testing.T) {
	for state, want := range map[unit.State]string{
		{}: "[]",
		{Restarting: true, LastError: "disk full"}: "[{node fail the service keeps restarting\nlast error: disk full Correct the cause;",
		{Restarting: true}:                         "[{node fail the service keeps restarting Correct the cause;",
		{Failed: true, LastError: "no key"}:        "[{node warn the service has failed\nlast error: no key When the cause is corrected, start it again",
	} {
		d := doctor{Options: Options{State: state}}
		d.checkServiceState()
		if got := fmt.Sprint(d.findings); !strings.HasPrefix(got, want) {
			t.Errorf("%+v: got %q, want %q", state, got, want)
		}
	}
}

func TestStoppedNodeOfAnotherUserIsLeftAlone(t *testing.T) {
	dir, owner := t.TempDir(), cmp.Or(os.Geteuid(), 65534)
	if os.Chown(dir, owner, -1) != nil {
		t.Skip("root cannot give a folder away here")
	}
	other := runas.User{ID: owner - 1}
	for _, tt := range []struct {
		dir     string
		service Service
		want    bool
	}{
		{dir, Service{User: other}, true},
		{dir, Service{User: other, Enabled: true}, false},
		{dir, Service{User: runas.User{ID: owner}}, false},
		{dir + "/missing", Service{User: other}, false},
	} {
		d := doctor{Options: Options{Service: &tt.service}, cfg: &configs.Node{DataDir: tt.dir}}
		if got := d.runsWithoutService(); got != tt.want {
			t.Errorf("%+v: got %v", tt, got)
		}
	}
}

// A chown for the service would take the files away from a node that something else runs.
func TestOnlyTheServicesNodeGetsAChown(t *testing.T) {
	dir := t.TempDir()
	runInShell(t, dir, serviceFolder)
	for _, active := range []bool{true, false} {
		service := &Service{Unit: unit.Parse("systemd 219", ""), User: runas.User{ID: os.Geteuid()}, Active: active}
		d := doctor{Options: Options{File: filepath.Join(dir, "node.yaml"), Service: service}}
		if !d.checkConfiguration() {
			t.Fatal(d.findings)
		}
		d.running.DataDir = d.cfg.DataDir
		d.failSecret(filepath.Join(dir, "key"), credfile.ErrOpen, "")
		d.checkService()
		got := fmt.Sprint(d.findings)
		if strings.Contains(got, "chown") != active || strings.Contains(got, otherRunnerAdvice) == active {
			t.Errorf("active = %t: got %s", active, got)
		}
	}
}

// openFiles has a configuration with several secret files. All of them are readable for all.
const openFiles = `
mkdir other
touch robot secret key second tls.crt tls.key other/key
cat >node.yaml <<END
data_dir: $PWD/data
smpp: {tls: {listen: "127.0.0.1:1", cert_file: tls.crt, key_file: tls.key}}
api: {listen: "127.0.0.1:2", tls: {cert_file: tls.crt, key_file: tls.key}}
http: {listen: "127.0.0.1:3", tls: {cert_file: tls.crt, key_file: tls.key}}
callback: {listen: "127.0.0.1:4", secret_file: secret}
notify: {url_file: robot}
credentials:
  default: {source: file, file: \$CREDENTIALS_DIRECTORY/key}
  second: {source: file, file: second}
END
chmod -R a+rX .
`

func TestAdviceForASecretLetsTheServiceStart(t *testing.T) {
	const (
		closeSecret = "Run chmod 0600 on the file."
		closeKey    = "make it 0600"
		copyKey     = `sed -i 's,key_file: ,&$CREDENTIALS_DIRECTORY/,' node.yaml`
	)
	share := func(file string) string { return fmt.Sprintf("Run: chown root:4242424 %s && chmod 0640 %[1]s", file) }
	for name, tt := range map[string]struct {
		systemd      int
		user, change string
		file, want   string // Each finding that names the file has the wanted text.
	}{
		"robot":                       {systemd: 252, file: "./robot", want: share("./robot")},
		"robot without systemd":       {file: "./robot", want: closeSecret},
		"robot of another user":       {systemd: 252, user: "sms", file: "./robot", want: "Run: chown sms: ./robot && chmod 0400 ./robot"},
		"robot named like a copy":     {systemd: 252, change: `sed -i "s,: robot,: $PWD//other/key," node.yaml`, file: "other/key", want: share("./other/key")},
		"missing robot":               {systemd: 252, change: "rm robot", file: "./robot", want: "robot in ./robot.\n" + share("./robot")},
		"missing robot, no systemd":   {change: "rm robot", file: "./robot", want: "robot in ./robot, with mode 0600."},
		"callback secret":             {systemd: 252, file: "./secret", want: share("./secret")},
		"AccessKey":                   {systemd: 252, file: "./second", want: share("./second")},
		"copied AccessKey":            {systemd: 247, file: "./key", want: closeSecret},
		"AccessKey before the copies": {systemd: 246, file: "./key", want: share("./key")},
		"TLS key":                     {systemd: 252, file: "./tls.key", want: share("./tls.key")},
		"TLS key without systemd":     {file: "./tls.key", want: closeKey},
		"copied TLS key":              {systemd: 252, change: copyKey, file: "./tls.key", want: closeKey},
		"TLS key copied and opened":   {systemd: 252, change: strings.Replace(copyKey, "'s", "'/^api/s", 1), file: "./tls.key", want: share("./tls.key")},
		"private, empty TLS key":      {systemd: 252, change: "chmod 0640 tls.key", file: "./tls.crt", want: "to PEM files"},
		"missing certificate":         {systemd: 252, change: "rm tls.crt", file: "./tls.crt", want: "no such file"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := unit.Resolve(t.TempDir())
			runInShell(t, dir, openFiles+tt.change)
			d := doctor{Options: Options{File: filepath.Join(dir, "node.yaml"), Service: &Service{
				Unit:     unit.Parse(fmt.Sprint("systemd ", tt.systemd), ""),
				User:     runas.User{Group: 4242424},
				UserName: cmp.Or(tt.user, runas.ServiceUser),
				Active:   true,
			}}}
			if !d.checkConfiguration() {
				t.Fatal(d.findings)
			}
			d.findings = nil
			d.checkCertificates()
			d.checkSecrets()
			found := false
			for _, f := range d.findings {
				got := strings.ReplaceAll(f.Text+" "+f.Advice, dir, ".")
				if !strings.Contains(got, tt.file) {
					continue
				}
				found = true
				contradicts := strings.Contains(got, "chown") && strings.Contains(got, "0600")
				if !strings.Contains(got, tt.want) || contradicts {
					t.Errorf("got %q, want %q and only one mode", got, tt.want)
				}
			}
			if !found {
				t.Errorf("no finding names %s: %v", tt.file, d.findings)
			}
		})
	}
}

func TestFilesThatCannotBeTriedAreNotCalledFine(t *testing.T) {
	d := doctor{Options: Options{Service: &Service{User: runas.User{ID: -1}, Active: true}}}
	d.checkService()
	if len(d.findings) != 1 || d.findings[0].Result != Warn || !strings.Contains(d.findings[0].Advice, "sudo") {
		t.Errorf("got %v, want one warning that names sudo", d.findings)
	}
}

func TestServiceOfAUnit(t *testing.T) {
	nobody, err := runas.Lookup("nobody")
	if err != nil {
		t.Skip(err)
	}
	dir := t.TempDir()
	runInShell(t, dir, `printf '#!/bin/sh\n[ "$2" = is-enabled ]\n' >systemctl; chmod +x systemctl`)
	t.Setenv("PATH", dir)
	with := func(lines string) *Service {
		return serviceOf(unit.Parse("systemd 252", "ExecStart=/opt/smppbridged\n"+lines))
	}
	for _, lines := range []string{"", "User=root", "User=no-such-user"} {
		if s := with(lines); s != nil {
			t.Errorf("%q: got %+v, want no service", lines, s)
		}
	}
	s := with("User=nobody\nGroup=71\nSupplementaryGroups=72 73")
	if s == nil || s.UserName != "nobody" || s.User.ID != nobody.ID || s.Active || !s.Enabled {
		t.Fatalf("got %+v, want an enabled, stopped service of nobody", s)
	}
	if want := append(nobody.Groups, 71, 72, 73); !slices.Equal(s.User.Groups, want) {
		t.Errorf("groups = %v, want %v", s.User.Groups, want)
	}
}

func runInShell(t *testing.T, dir, script string) {
	t.Helper()
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
}
