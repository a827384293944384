package certs_test

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/configs/certs"
)

// sign creates a certificate. The argument "by" holds the issuer's certificate and key. The
// callback can modify the new certificate before signing.
func sign(t testing.TB, by certs.Pair, change func(*x509.Certificate)) certs.Pair {
	t.Helper()
	signer, err := tls.X509KeyPair(by.Cert, by.Key)
	if err != nil {
		t.Fatal(err)
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(7), Subject: pkix.Name{CommonName: "odd"}, DNSNames: []string{"odd"},
		NotBefore: time.Now().Add(-hour), NotAfter: time.Now().Add(hour), KeyUsage: x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth, x509.ExtKeyUsageServerAuth},
	}
	change(template)
	der, err := x509.CreateCertificate(rand.Reader, template, signer.Leaf, key.Public(), signer.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	pkcs8, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	return certs.Pair{
		Cert: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}),
		Key:  pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: pkcs8}),
	}
}

func ownPair(t testing.TB, a *certs.Authority) certs.Pair {
	t.Helper()
	p, err := a.Pair()
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// presenting returns TLS configurations that present the certificate p and trust every peer. If
// p is nil, the client has no certificate and the server configuration is nil.
func presenting(t testing.TB, p *certs.Pair) (server, client *tls.Config) {
	t.Helper()
	client = &tls.Config{InsecureSkipVerify: true}
	if p == nil {
		return nil, client
	}
	pair, err := tls.X509KeyPair(p.Cert, p.Key)
	if err != nil {
		t.Fatal(err)
	}
	client.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &pair, nil }
	return &tls.Config{Certificates: []tls.Certificate{pair}, ClientAuth: tls.RequestClientCert}, client
}

// A node refuses an invalid certificate on both incoming and outgoing connections. The peer
// receives only a TLS alert, which has less detail than the node's error.
func TestNodesRefuseStrangers(t *testing.T) {
	ours, foreign := newAuthority(t), newAuthority(t)
	node := loadNode(t, ours, "n1")
	expired := issue(t, ours, "n2", 3*hour, -2*hour)
	early := issue(t, ours, "n2", -3*hour, 4*hour)
	strange := issue(t, foreign, "n2", 0, hour)
	onlyServer := sign(t, ownPair(t, ours), func(c *x509.Certificate) { c.ExtKeyUsage = c.ExtKeyUsage[1:] })
	onlyClient := sign(t, ownPair(t, ours), func(c *x509.Certificate) { c.ExtKeyUsage = c.ExtKeyUsage[:1] })
	byNode := sign(t, issue(t, ours, "n3", 0, hour), func(*x509.Certificate) {})
	for _, tt := range []struct {
		name  string
		shows *certs.Pair
		// The expected errors on each side when the peer dials the node.
		atServer, peerErr string
		// The expected errors on each side when the node dials the peer.
		atClient, peerServerErr string
	}{
		{"another CA", &strange, "signed by unknown authority", "unknown certificate authority", "signed by unknown authority", "bad certificate"},
		{"expired", &expired, "has expired", "expired certificate", "has expired", "bad certificate"},
		{"not yet valid", &early, "is not yet valid", "expired certificate", "is not yet valid", "bad certificate"},
		{"no certificate", nil, "didn't provide a certificate", "certificate required", "", ""},
		{"server usage only", &onlyServer, "incompatible key usage", "bad certificate", "", ""},
		{"client usage only", &onlyClient, "", "", "incompatible key usage", "bad certificate"},
		{"signed by a node", &byNode, "signed by unknown authority", "unknown certificate authority", "signed by unknown authority", "bad certificate"},
	} {
		server, client := presenting(t, tt.shows)
		_, _, atServer, peerErr := handshake(t, node.Server(), client)
		wantErr(t, tt.name+": error of the node as server", atServer, tt.atServer)
		wantErr(t, tt.name+": error of the peer as client", peerErr, tt.peerErr)
		if server == nil {
			continue
		}
		_, _, peerErr, atClient := handshake(t, server, node.Client())
		wantErr(t, tt.name+": error of the node as client", atClient, tt.atClient)
		wantErr(t, tt.name+": error of the peer as server", peerErr, tt.peerServerErr)
	}
}

func wantErr(t *testing.T, what string, err error, want string) {
	t.Helper()
	if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
		t.Errorf("%s: error = %v, want %q", what, err, want)
	}
}

// Nodes use only TLS 1.3, because older versions send the certificates unencrypted.
func TestNodesShakeHands(t *testing.T) {
	ours := newAuthority(t)
	nodes := []*certs.Peers{loadNode(t, ours, "n1"), loadNode(t, ours, "n2"), loadNode(t, ours, "n3", "N3", "n2", "n1")}
	for i, a := range nodes {
		for j, b := range nodes {
			in, out, serverErr, clientErr := handshake(t, a.Server(), b.Client())
			if serverErr != nil || clientErr != nil {
				t.Fatalf("connect n%d to n%d: server error = %v, client error = %v", j+1, i+1, serverErr, clientErr)
			}
			if v := in.ConnectionState().Version; v != tls.VersionTLS13 {
				t.Errorf("TLS version = %x, want TLS 1.3", v)
			}
			if name := out.ConnectionState().PeerCertificates[0].Subject.CommonName; name != "n"+string(rune('1'+i)) {
				t.Errorf("dialled n%d, but the certificate belongs to %s", i+1, name)
			}
		}
	}
	old := nodes[0].Client()
	old.MinVersion, old.MaxVersion = tls.VersionTLS12, tls.VersionTLS12
	if _, _, err, _ := handshake(t, nodes[1].Server(), old); err == nil {
		t.Error("the server accepted TLS 1.2")
	}
	p := issue(t, ours, "n4", 0, hour)
	old, _ = presenting(t, &p)
	old.MaxVersion = tls.VersionTLS12
	if _, _, _, err := handshake(t, old, nodes[1].Client()); err == nil {
		t.Error("the client accepted TLS 1.2")
	}
}

// A company's CA may also sign certificates for other services. To keep those services out of
// the cluster, a node can have a list of allowed names. A peer's certificate must then contain
// one of these names.
func TestNamesAreAllowed(t *testing.T) {
	ours := newAuthority(t)
	restricted, n2 := loadNode(t, ours, "n1", "n1", "Node Two"), loadNode(t, ours, "n2")
	const refused = `certificate of "n2": none of the allowed names`
	_, _, atServer, peerErr := handshake(t, restricted.Server(), n2.Client())
	wantErr(t, "dialled by n2", atServer, refused)
	wantErr(t, "n2", peerErr, "bad certificate")
	_, _, peerErr, atClient := handshake(t, n2.Server(), restricted.Client())
	wantErr(t, "dialling n2", atClient, refused)
	wantErr(t, "n2, dialled", peerErr, "bad certificate")
	named := sign(t, ownPair(t, ours), func(c *x509.Certificate) { c.Subject.CommonName = "node two" })
	server, client := presenting(t, &named)
	_, _, atServer, _ = handshake(t, restricted.Server(), client)
	wantErr(t, "client with an allowed common name", atServer, "")
	_, _, _, atClient = handshake(t, server, restricted.Client())
	wantErr(t, "server with an allowed common name", atClient, "")
}

// If only one side uses TLS, the handshake fails with an error and does not hang.
func TestPlainAndTLS(t *testing.T) {
	node := loadNode(t, newAuthority(t), "n1")
	l := listen(t)
	done := make(chan error, 1)
	go func() {
		conn, err := l.Accept()
		if err != nil {
			done <- err
			return
		}
		defer conn.Close()
		_ = conn.SetDeadline(time.Now().Add(testTimeout))
		done <- tls.Server(conn, node.Server()).Handshake()
	}()
	plain := dial(t, l)
	if _, err := plain.Write([]byte("Rwhatever a plain node says first")); err != nil {
		t.Fatal(err)
	}
	wantErr(t, "unencrypted connection to the TLS port", <-done, "first record does not look like a TLS handshake")

	go func() {
		conn, err := l.Accept()
		if err == nil {
			_, _ = conn.Write([]byte("R")) // A node without TLS responds with this byte.
			conn.Close()
		}
		done <- err
	}()
	err := tls.Client(dial(t, l), node.Client()).Handshake()
	if err == nil {
		t.Error("the handshake succeeded although the peer does not use TLS")
	}
	if err := <-done; err != nil {
		t.Fatal(err)
	}
}

// TestRotation replaces the CA of three nodes, file by file. All nodes can connect to each
// other after every step.
func TestRotation(t *testing.T) {
	old, next := newAuthority(t), newAuthority(t)
	ids := []string{"n1", "n2", "n3"}
	files, nodes := make([]certs.PeerFiles, 3), make([]*certs.Peers, 3)
	// A real node creates its TLS configurations only once. They must therefore pick up
	// reloaded files.
	servers, clients := make([]*tls.Config, 3), make([]*tls.Config, 3)
	for i, id := range ids {
		files[i] = peerFiles(t, old, issue(t, old, id, 0, hour))
		nodes[i] = loadPeers(t, files[i])
		servers[i], clients[i] = nodes[i].Server(), nodes[i].Client()
	}
	all := func(step string) {
		t.Helper()
		for i := range nodes {
			wantReload(t, nodes[i], true, "")
			for _, server := range servers {
				for _, client := range clients {
					if _, _, serverErr, clientErr := handshake(t, server, client); serverErr != nil || clientErr != nil {
						t.Fatalf("step %s on %s: server error = %v, client error = %v", step, ids[i], serverErr, clientErr)
					}
				}
			}
		}
	}
	for i := range files {
		put(t, files[i].CA, caPEM(t, old, next))
	}
	all("both CAs")
	for i, id := range ids {
		p := issue(t, next, id, 0, hour)
		put(t, files[i].Cert, p.Cert)
		put(t, files[i].Key, p.Key)
	}
	all("new certificate")
	for i := range files {
		put(t, files[i].CA, caPEM(t, next))
	}
	all("old CA removed")
	late := loadNode(t, old, "n4")
	if _, _, err, _ := handshake(t, servers[0], late.Client()); err == nil {
		t.Error("a client certificate from the old CA is still accepted")
	}
	if _, _, _, err := handshake(t, late.Server(), clients[0]); err == nil {
		t.Error("a server certificate from the old CA is still accepted")
	}
}

// LoadPeers fails if a file is missing or unsafe, or if other nodes would refuse the
// certificate.
func TestPeerFilesThatCannotBeUsed(t *testing.T) {
	ours, other := newAuthority(t), newAuthority(t)
	for _, tt := range []struct {
		name   string
		damage func(*certs.PeerFiles)
		want   string
	}{
		{"no certificate", func(f *certs.PeerFiles) { f.Cert += "x" }, "read TLS certificate: "},
		{"no CA", func(f *certs.PeerFiles) { f.CA += "x" }, "read TLS CA: "},
		{"world-readable key", func(f *certs.PeerFiles) { must(t, os.Chmod(f.Key, 0o604)) }, "mode 0604: others can read it"},
		{"wrong key", func(f *certs.PeerFiles) { put(t, f.Key, issue(t, ours, "n2", 0, hour).Key) }, "does not match"},
		{"wrong CA", func(f *certs.PeerFiles) { put(t, f.CA, caPEM(t, other)) },
			"other nodes would refuse it as a server certificate: certificate of \"n1\": x509: certificate signed by unknown authority"},
		{"own name not listed", func(f *certs.PeerFiles) { f.Names = []string{"n2"} }, "none of the allowed names (cluster.tls.names)"},
		{"server usage only", func(f *certs.PeerFiles) {
			p := sign(t, ownPair(t, ours), func(c *x509.Certificate) { c.ExtKeyUsage = c.ExtKeyUsage[1:] })
			put(t, f.Cert, p.Cert)
			put(t, f.Key, p.Key)
		}, "other nodes would refuse it as a client certificate: "},
	} {
		files := peerFiles(t, ours, issue(t, ours, "n1", 0, hour))
		tt.damage(&files)
		_, err := certs.LoadPeers(files, new(logBuffer).logger())
		wantErr(t, tt.name, err, tt.want)
		if err == nil || strings.Contains(err.Error(), "PRIVATE") {
			t.Errorf("%s: error = %v, want an error that contains no private key", tt.name, err)
		}
	}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// An expired certificate does not prevent a node from starting, but causes a warning. A running
// node does not replace a valid certificate with an expired one.
func TestExpiredCertificate(t *testing.T) {
	ours, log := newAuthority(t), new(logBuffer)
	expired := issue(t, ours, "n1", 3*hour, -2*hour)
	files := peerFiles(t, ours, expired)
	p, err := certs.LoadPeers(files, log.logger())
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(log.String(), "level=WARN msg=\"other nodes will refuse this certificate\"") {
		t.Errorf("the log has no warning about the expired certificate: %s", log)
	}
	if left := time.Until(p.NotAfter()); left > -hour || left < -3*hour {
		t.Errorf("time until expiry = %v, want about -2h", left)
	}
	good := issue(t, ours, "n1", 0, hour)
	put(t, files.Cert, good.Cert)
	put(t, files.Key, good.Key)
	wantReload(t, p, true, "")
	put(t, files.Cert, expired.Cert)
	put(t, files.Key, expired.Key)
	wantReload(t, p, true, "has expired")
	if _, _, serverErr, clientErr := handshake(t, p.Server(), p.Client()); serverErr != nil || clientErr != nil {
		t.Errorf("the valid certificate was replaced: %v, %v", serverErr, clientErr)
	}
}

// Peers.Run checks the certificate files periodically. The error for an expired certificate
// contains the current time, so its text differs at each check. The error must still be logged
// only once.
func TestExpiredCertificateIsLoggedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ours, log := newAuthority(t), new(logBuffer)
		files := peerFiles(t, ours, issue(t, ours, "n1", 0, hour))
		p, err := certs.LoadPeers(files, log.logger())
		if err != nil {
			t.Fatal(err)
		}
		expired := issue(t, ours, "n1", 3*hour, -2*hour)
		put(t, files.Cert, expired.Cert)
		put(t, files.Key, expired.Key)
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error, 1)
		go func() { done <- p.Run(ctx) }()
		time.Sleep(time.Minute)
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
		if n := strings.Count(log.String(), "has expired"); n != 1 {
			t.Errorf("the error was logged %d times, want once:\n%s", n, log)
		}
	})
}

// If the CA expires before the certificate, NotAfter returns the CA's expiry time.
func TestNotAfterIsTheChains(t *testing.T) {
	ours := newAuthority(t)
	short := sign(t, ownPair(t, ours), func(c *x509.Certificate) {
		c.IsCA, c.BasicConstraintsValid, c.KeyUsage, c.ExtKeyUsage = true, true, x509.KeyUsageCertSign, nil
		c.NotAfter = time.Now().Add(10 * time.Minute)
	})
	leaf := sign(t, short, func(*x509.Certificate) {})
	files := peerFiles(t, ours, leaf)
	put(t, files.CA, short.Cert)
	if left := time.Until(loadPeers(t, files).NotAfter()); left > 10*time.Minute || left < 5*time.Minute {
		t.Errorf("time until expiry = %v, want 10m (the CA's expiry)", left)
	}
}
