package clustercmd

import (
	"crypto/tls"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// "smppctl cluster certs" never issues a certificate that outlives its CA. The command also
// refuses to use an expired CA.
func TestCertsOfAnOldCA(t *testing.T) {
	dir := t.TempDir()
	at := func(after time.Duration) *certsTask {
		return &certsTask{dir: dir, days: 730, renew: true, nodes: []nodeName{{id: "n1"}}, now: time.Now().Add(after)}
	}
	if err := at(0).run(new(strings.Builder)); err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	if err := at(3600 * day).run(&out); err != nil {
		t.Fatal(err)
	}
	pair, err := tls.LoadX509KeyPair(filepath.Join(dir, "n1.crt"), filepath.Join(dir, "n1.key"))
	if err != nil {
		t.Fatal(err)
	}
	ends := pair.Leaf.NotAfter.Format(time.DateOnly)
	if left := time.Until(pair.Leaf.NotAfter); left > 3650*day || !strings.Contains(out.String(), "valid until "+ends+", their CA until "+ends) {
		t.Errorf("the certificate expires on %s (in %v), want the CA's expiry date; output:\n%s", ends, left, out.String())
	}
	if err := at(3651 * day).run(&out); err == nil || !strings.Contains(err.Error(), "expired on "+ends+": create a new CA in another directory") {
		t.Errorf("error for an expired CA = %v, want the expiry date and the advice to create a new CA", err)
	}
}
