package upstream

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/configs/certs"
)

func TestLoginFile(t *testing.T) {
	for _, tt := range []struct {
		name, text string
		want       login
		err        string
	}{
		{"two lines", "esme\npa:ss word\n", login{"esme", "pa:ss word"}, ""},
		{"keys", "---\n# ours\nsystem_id: esme\npassword: \"pa: ss\"\n", login{"esme", "pa: ss"}, ""},
		{"keys, other order", "password: x\r\nsystem_id: esme\r\n", login{"esme", "x"}, ""},
		{"byte order mark", "\uFEFFesme\r\nx\r\n", login{"esme", "x"}, ""},
		{"UTF-16", "\xff\xfea\x00\n\x00b\x00", login{"a", "b"}, ""},
		{"CR", "esme\rx\r", login{"esme", "x"}, ""},
		{"environment", "export SMPP_SYSTEM_ID=esme\nSMPP_PASSWORD='a #=b' # ours\nPORT=1\n", login{"esme", "a #=b"}, ""},
		{"INI", "[smsc]\nusername = esme\npassword = a#b ; ours\n", login{"esme", "a#b"}, ""},
		{"full-width colons", "system_id：esme\npassword：ａ\n", login{"esme", "ａ"}, ""},
		{"comments", "system_id: esme # ours\npassword: x # new\n", login{"esme", "x"}, ""},
		{"comment after quotes", "system_id: esme\npassword: 'x' # new\n", login{"esme", "x"}, ""},
		{"quotes", "'esme'\n'x'\n", login{"esme", "x"}, ""},
		{"password with #", "system_id: esme\npassword: a #1\n", login{"esme", "a #1"}, ""},
		{"password with quotes", "esme\n\"x\" \n", login{"esme", "\"x\" "}, ""},
		{"password like a key", "esme\nuser=1\n", login{"esme", "user=1"}, ""},
		{"password like a comment", "esme\n;x\n", login{"esme", ";x"}, ""},
		{"password in GBK", "esme\n\xc3\xdc\n", login{"esme", "\xc3\xdc"}, ""},
		{"unknown name", "who=esme\npassword=x\n", login{}, "want two lines"},
		{"two logins", "system_id=esme\npassword=x\nsystem_id=b\n", login{}, "line 3"},
		{"one line", "esme\n", login{}, "want two lines"},
		{"three lines", "a\nb\nc\n", login{}, "want two lines"},
		{"no password", "system_id: esme\nother: x\n", login{}, "want two lines"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "login")
			if err := os.WriteFile(file, []byte(tt.text), 0o600); err != nil {
				t.Fatal(err)
			}
			c, err := FromFile(file, "")
			if tt.err != "" {
				if err == nil || !strings.Contains(err.Error(), tt.err) || strings.Contains(err.Error(), "esme") {
					t.Errorf("got %v, want %s", err, tt.err)
				}
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			if got, err := c.login(); err != nil || got != tt.want {
				t.Errorf("system_id length = %d, password length = %d, error = %v; want %+v", len(got.systemID), len(got.password), err, tt.want)
			}
		})
	}
}

// The login file holds the system_id and password for an upstream message centre. Each bind
// rereads the file, and fails if other users have permission to read it.
func TestLoginFilePrivate(t *testing.T) {
	file := filepath.Join(t.TempDir(), "login")
	if err := os.WriteFile(file, []byte("a\nb\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	c, err := FromFile(file, "")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte("a\nc\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if l, err := c.login(); err != nil || l.password != "c" {
		t.Errorf("the new password was not loaded, error = %v", err)
	}
	if err := os.Chmod(file, 0o640); err != nil {
		t.Fatal(err)
	}
	if _, err := c.login(); err == nil || !strings.Contains(err.Error(), "chmod 0600") || strings.Contains(err.Error(), file) {
		t.Errorf("group-readable file: error = %v, want a chmod hint without the path", err)
	}
	if _, err := FromFile(file+".not", ""); err == nil {
		t.Error("a missing file was accepted")
	}
	if err := os.Chmod(file, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := FromFile(file, file); !errors.Is(err, errNoCert) {
		t.Errorf("ca_file without certificates: error = %v, want %v", err, errNoCert)
	}
}

func TestMarkedAuthorityAtTheEndOfALargeBundle(t *testing.T) {
	ca, err := certs.NewAuthority(time.Now(), time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	pair, err := ca.Pair()
	if err != nil {
		t.Fatal(err)
	}
	c := Credentials{ca: filepath.Join(t.TempDir(), "ca")}
	if err := os.WriteFile(c.ca, append([]byte(strings.Repeat("# joined by cat\n", 20_000)+"\uFEFF"), pair.Cert...), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := c.roots(); err != nil {
		t.Error(err)
	}
}

func TestMetrics(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		pass(time.Second)
		r.submit("o", testText)
		if got := testutil.ToFloat64(r.metrics.submits.WithLabelValues("up", codeOK)); got != 1 {
			t.Errorf("%v submits counted, want 1", got)
		}
		if problems, err := testutil.GatherAndLint(r.reg); err != nil || len(problems) > 0 {
			t.Errorf("%v %v", problems, err)
		}
		want := `
# HELP smppbridge_upstream_bound 1 while this node is bound to the route's message centre. Only the leader binds.
# TYPE smppbridge_upstream_bound gauge
smppbridge_upstream_bound{route="up"} 1
`
		if err := testutil.GatherAndCompare(r.reg, strings.NewReader(want), "smppbridge_upstream_bound"); err != nil {
			t.Error(err)
		}
	})
}
