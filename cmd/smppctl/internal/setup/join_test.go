package setup

import (
	"errors"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/configs"
	"smppbridge/configs/certs"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// folderWith makes a folder. In its files, DIR stands for its path.
func folderWith(t *testing.T, files map[string]string) string {
	dir := t.TempDir()
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(strings.ReplaceAll(text, "DIR/", dir+"/")), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func securedMember(t *testing.T, files map[string]string) *Member {
	m := must(OpenMember(filepath.Join(folderWith(t, files), ConfigFile), false))
	// The port stays the same, so Secure does not open it.
	if err := m.Secure("203.0.113.1:7775"); err != nil {
		t.Fatal(err)
	}
	return m
}

func TestBundleFitsTheNewNode(t *testing.T) {
	m := securedMember(t, map[string]string{
		ConfigFile: `node_id: first # 第一台
data_dir: DIR/data
smpp:
  listen: 203.0.113.1:27002
  tls: {listen: "[::]:27003", cert_file: tls/短信.pem, key_file: DIR/tls/smpp.key, client_ca: /outside/ca.pem}
http: {listen: 127.0.0.1:27004}
callback: {listen: "host1:27005"}
policy: {file: policy.yaml, follow: true, watch: 1s}
message_log: {file: DIR/log/lines}
credentials:
  default: {source: file, file: $CREDENTIALS_DIRECTORY/access_key}
  b.2: {source: file, file: ../outside_key}
`,
		"tls/短信.pem": "cert", "tls/smpp.key": "key", KeyFile: "id", secretFile: "secret", PolicyFile: "policy", "unnamed": "private",
	})
	b := must(m.Bundle("n2", "203.0.113.2:27006"))
	want := []string{KeyFile, secretFile, clusterCertFile, clusterCAFile, clusterKeyFile, "tls___.pem", "tls_smpp.key"}
	if got := slices.Sorted(maps.Keys(b.Files)); !slices.Equal(got, want) {
		t.Errorf("files = %q, want %q", got, want)
	}
	f := must(Open(Options{Dir: filepath.Join(t.TempDir(), "new"), Host: "0.0.0.0", Join: true}))
	f.Service = true // so that the ports stay
	files := must(f.Adopt(b, net.ParseIP("203.0.113.2")))
	n := f.Node
	for _, pair := range [][2]any{
		{b.MemberFollows, true}, {n.NodeID, "n2"}, {n.DataDir, f.Path("data")}, {n.Policy, configs.NodePolicy{}}, {n.MessageLog.File, ""},
		{n.Cluster.Advertise, "203.0.113.2:27006"}, {n.Cluster.Listen, "0.0.0.0:27006"}, {n.Cluster.Bootstrap, false},
		{n.SMPP.Listen, "203.0.113.2:27002"}, {n.SMPP.TLS.Listen, "[::]:27003"}, {n.HTTP.Listen, "127.0.0.1:27004"}, {n.Callback.Listen, "203.0.113.2:27005"},
		{n.SMPP.TLS.CertFile, "tls___.pem"}, {n.SMPP.TLS.KeyFile, credentialsPrefix + "tls_smpp.key"}, {n.SMPP.TLS.ClientCA, "/outside/ca.pem"},
		{n.Credentials["b.2"].File, "../outside_key"},
	} {
		if pair[0] != pair[1] {
			t.Errorf("a key has the value %v, want %v", pair[0], pair[1])
		}
	}
	for _, file := range files {
		if secret := strings.HasSuffix(file.Name, "key") || file.Name == secretFile; file.secret != secret {
			t.Errorf("%s is secret: %v, want %v", file.Name, file.secret, secret)
		}
	}
}

func TestListenersTakeTheAddressOfArrival(t *testing.T) {
	m := securedMember(t, map[string]string{ConfigFile: `smpp: {listen: 203.0.113.1:27030}
http: {listen: 127.0.0.1:27031}
callback: {listen: 0.0.0.0:27032}
`})
	b := must(m.Bundle("n2", "198.51.100.2:27033")) // A router translates this address.
	f := must(Open(Options{Dir: t.TempDir(), Join: true}))
	f.Service = true // so that the ports stay
	must(f.Adopt(b, net.ParseIP("203.0.113.2")))
	n := f.Node
	got := []string{n.SMPP.Listen, n.HTTP.Listen, n.Callback.Listen, n.Cluster.Listen, n.Cluster.Advertise}
	want := []string{"203.0.113.2:27030", "127.0.0.1:27031", "0.0.0.0:27032", "0.0.0.0:27033", "198.51.100.2:27033"}
	if !slices.Equal(got, want) {
		t.Errorf("addresses = %q, want %q", got, want)
	}
}

func TestWhichNameAListenerKeeps(t *testing.T) {
	for addresses, want := range map[string]bool{
		"203.0.113.2":              true,
		"":                         false,
		"127.0.1.1":                false,
		"127.0.1.1 203.0.113.2":    false,
		"198.51.100.2 203.0.113.2": false,
		"::1 203.0.113.2":          false,
		"2001:db8::2 203.0.113.2":  false,
		"0.0.0.0 203.0.113.2":      false, // The first stands for another address of this machine.
	} {
		var all []net.IP
		for addr := range strings.FieldsSeq(addresses) {
			all = append(all, net.ParseIP(addr))
		}
		if got := canListenFor(all, net.ParseIP("203.0.113.2")); got != want {
			t.Errorf("a name for %q is kept: %t, want %t", addresses, got, want)
		}
	}
}

func TestMoveKeepsTheCertificate(t *testing.T) {
	first := securedMember(t, map[string]string{ConfigFile: "{}"})
	if err := first.Write(); err != nil {
		t.Fatal(err)
	}
	m := must(OpenMember(first.File, false))
	if err := errors.Join(m.Move("203.0.113.9:7775"), m.Write()); err != nil {
		t.Fatal(err)
	}
	again := must(OpenMember(m.File, false))
	if c := again.Node.Cluster; c.Advertise != "203.0.113.9:7775" || c.TLS.KeyFile != clusterKeyFile || !again.Shared.Leaf.Equal(first.Shared.Leaf) {
		t.Errorf("wrong configuration after Move:\n%s", again.text)
	}
}

func TestMemberKeepsItsCommentsAndName(t *testing.T) {
	example := string(must(os.ReadFile("../../../../configs/smppbridged.yaml")))
	for _, config := range []string{example, "# one\r\nnode_id: a # two\r\ncluster: {listen: 127.0.0.1:7775} # three", "{node_id: a}", "# \xd6\xd0\xce\xc4\ncluster:\n"} {
		m := securedMember(t, map[string]string{ConfigFile: config})
		if got := string(must(os.ReadFile(m.File))); got != config {
			t.Errorf("Secure has changed the file:\n%s", got)
		}
		if err := m.Write(); err != nil {
			t.Fatal(err)
		}
		again, before := must(OpenMember(m.File, false)), must(configs.ParseNode("", []byte(config)))
		c := again.Node.Cluster
		if !again.Shared.Leaf.Equal(m.Shared.Leaf) || c.Advertise != "203.0.113.1:7775" || c.Bootstrap || again.Node.NodeID != before.NodeID {
			t.Errorf("wrong configuration after Write:\n%s", again.text)
		}
		if strings.Count(again.text, "#") != strings.Count(config, "#") {
			t.Errorf("comments are lost:\n%s", again.text)
		}
		if mode := must(os.Stat(m.path(clusterKeyFile))).Mode(); mode != 0o600 {
			t.Errorf("mode of the key = %v, want 0600", mode)
		}
	}
}

func TestAClusterSetUpByHandIsRefused(t *testing.T) {
	own := must(must(certs.NewAuthority(time.Now(), time.Hour)).Issue("n1", nil, time.Now(), time.Hour))
	for _, section := range []string{
		"{insecure: true}",
		"{tls: {cert_file: n1.crt, key_file: n1.key, ca_file: ca.crt}}",
		"{tls: {cert_file: n1.crt, key_file: $CREDENTIALS_DIRECTORY/cluster_key, ca_file: ca.crt}}",
	} {
		dir := folderWith(t, map[string]string{ConfigFile: "cluster: " + section, "n1.crt": string(own.Cert), "n1.key": string(own.Key)})
		if _, err := OpenMember(filepath.Join(dir, ConfigFile), false); !errors.Is(err, ErrManual) {
			t.Errorf("cluster: %s: error = %v, want ErrManual", section, err)
		}
	}
}

func TestJoinWritesOnlyItsOwnFiles(t *testing.T) {
	b := must(securedMember(t, map[string]string{ConfigFile: "credentials: {default: {source: file, file: access_key}}", KeyFile: "new"}).Bundle("n2", "203.0.113.2:27001"))
	adopt := func(present map[string]string, b Bundle) error {
		f, err := Open(Options{Dir: folderWith(t, present), Listen: "127.0.0.1:27010", Join: true})
		if err == nil {
			_, err = f.Adopt(b, net.IPv4(127, 0, 0, 1))
		}
		return err
	}
	for _, name := range []string{"../up", "/abs", "a/b", "..", "", "data", ConfigFile, "a\nUser=root", "a:b"} {
		if adopt(nil, Bundle{Config: b.Config, Files: map[string][]byte{name: nil}}) == nil {
			t.Errorf("a file with the name %q was accepted", name)
		}
	}
	earlier := "data_dir: DIR/data\n" + b.Config
	for name, tt := range map[string]struct {
		present  map[string]string
		conflict string
	}{
		"another key":           {map[string]string{KeyFile: "old"}, "join_file"},
		"the same key":          {map[string]string{KeyFile: "new", secretFile: "the package's", clusterKeyFile: "half a run"}, ""},
		"an edited file":        {map[string]string{ConfigFile: "data_dir: DIR/data"}, "join_file"},
		"an earlier join":       {map[string]string{ConfigFile: earlier, KeyFile: "old"}, ""},
		"data that do not open": {map[string]string{ConfigFile: earlier, "data/state.db": "damaged"}, "join_data"},
	} {
		err, got := adopt(tt.present, b), ""
		if c, ok := errors.AsType[*Conflict](err); ok {
			got, err = c.Kind, nil
		}
		if got != tt.conflict || err != nil {
			t.Errorf("%s: conflict = %q, error = %v; want %q", name, got, err, tt.conflict)
		}
	}
}

func TestSeveralNodesOnOneMachineGetTheirOwnPorts(t *testing.T) {
	b := must(securedMember(t, map[string]string{ConfigFile: "{}"}).Bundle("n2", "127.0.0.1:27021"))
	f := must(Open(Options{Dir: t.TempDir(), Listen: "127.0.0.1:27020", Join: true}))
	must(f.Adopt(b, net.IPv4(127, 0, 0, 1)))
	n := f.Node
	if n.SMPP.Listen != "127.0.0.1:27020" || n.Cluster.Listen != "127.0.0.1:27021" || portOf(n.HTTP.Listen) < "27022" || portOf(n.Callback.Listen) > "27199" {
		t.Errorf("listeners = %s, %s, %s, %s; want the ports from 27020", n.SMPP.Listen, n.Cluster.Listen, n.HTTP.Listen, n.Callback.Listen)
	}
}
