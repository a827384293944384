package nodetest

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cluster/testdata/lowport"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/e2e/daemontest"
	"smppbridge/cmd/internal/host/nodefiles"
	"smppbridge/cmd/smppbridged/internal/admin/access"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/smpp/smpptest"
)

// The functions in this file use the bubble's network in fake time, and real sockets otherwise.

// Host returns the machine for a node of the running test.
func Host() node.Host {
	b := CurrentBubble.Load()
	if b == nil {
		return node.Host{}
	}
	return node.Host{Listen: Listen, Dial: DialContext, Cluster: b.adjustCluster}
}

// Listen is like net.Listen.
func Listen(network, addr string) (net.Listener, error) {
	b := CurrentBubble.Load()
	switch {
	case b == nil:
		return net.Listen(network, addr)
	case network != "unix":
		return b.Local.Listen(network, addr)
	}
	file, err := access.ListenSocket(context.Background(), filepath.Dir(addr))
	if err != nil {
		return nil, err
	}
	port, err := b.Local.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	b.sockets.Store(addr, port.Addr().String())
	return unixListener{port, file}, nil
}

// A unixListener makes its connections look like those of the admin socket.
type unixListener struct {
	net.Listener
	file io.Closer // the real socket, which is never served; tests look at its file
}

func (l unixListener) Close() error { return errors.Join(l.Listener.Close(), l.file.Close()) }

func (l unixListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return unixConn{conn}, nil
}

type unixConn struct{ net.Conn }

func (unixConn) LocalAddr() net.Addr  { return &net.UnixAddr{Net: "unix", Name: adminapi.SocketName} }
func (unixConn) RemoteAddr() net.Addr { return &net.UnixAddr{Net: "unix", Name: "@"} }

// DialContext connects on the bubble's network, or in real time to a real socket.
func DialContext(ctx context.Context, network, addr string) (net.Conn, error) {
	b := CurrentBubble.Load()
	if b == nil {
		return new(net.Dialer).DialContext(ctx, network, addr)
	}
	if port, ok := b.sockets.Load(addr); ok {
		addr = port.(string)
	}
	return b.Local.Dial(ctx, "tcp", addr)
}

// Dial is [DialContext] without a context.
func Dial(network, addr string) (net.Conn, error) {
	return DialContext(context.Background(), network, addr)
}

// DialTLS is like tls.Dial, but does not set the server name.
func DialTLS(addr string, config *tls.Config) (*tls.Conn, error) {
	plain, err := Dial("tcp", addr)
	if err != nil {
		return nil, err
	}
	conn := tls.Client(plain, config)
	if err := conn.Handshake(); err != nil {
		plain.Close()
		return nil, err
	}
	return conn, nil
}

// DialESME connects an SMPP client without binding.
func DialESME(t *testing.T, addr string) *smpptest.ESME {
	t.Helper()
	conn, err := Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	return smpptest.New(t, conn)
}

// ListenAnywhere listens on a free port of 127.0.0.1, which stays free if the listener is closed.
func ListenAnywhere(t *testing.T) net.Listener {
	t.Helper()
	if CurrentBubble.Load() == nil {
		return lowport.Listen(t)
	}
	l, err := Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// FreeAddr returns a loopback address on which nothing listens.
func FreeAddr(t *testing.T) string {
	t.Helper()
	if CurrentBubble.Load() == nil {
		return daemontest.FreeAddr(t)
	}
	l := ListenAnywhere(t)
	defer l.Close()
	return l.Addr().String()
}

// OnTestNetwork lets a simulator's pushes reach the nodes.
func OnTestNetwork(cfg aliyunsim.Config) aliyunsim.Config {
	if CurrentBubble.Load() != nil {
		cfg.Transport = &http.Transport{DialContext: DialContext}
	}
	return cfg
}

// ServeSimulator runs the simulator until the test ends, and returns its address.
func ServeSimulator(t *testing.T, sim *aliyunsim.Server) string {
	t.Helper()
	return daemontest.ServeSimulatorOn(t, sim, ListenAnywhere(t))
}

// WritePair writes a new certificate and its key, and returns the certificate.
func WritePair(t *testing.T, certFile, keyFile string) *x509.Certificate {
	t.Helper()
	pair, err := nodefiles.SelfSigned("smppbridged dev", 30*24*time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	key, err := x509.MarshalPKCS8PrivateKey(pair.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	Write(t, certFile, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: pair.Certificate[0]})))
	Write(t, keyFile, string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})))
	cert, err := x509.ParseCertificate(pair.Certificate[0])
	if err != nil {
		t.Fatal(err)
	}
	return cert
}

// ServeHTTP serves h until the test ends.
func ServeHTTP(t *testing.T, h http.Handler) *httptest.Server {
	t.Helper()
	server := &httptest.Server{Listener: ListenAnywhere(t), Config: &http.Server{Handler: h}}
	server.Start()
	t.Cleanup(server.Close)
	return server
}

// WithTLS writes a certificate and key to dir. The returned option adds a TLS listener that
// uses these files.
func WithTLS(t *testing.T, dir string) (change func(*node.Options), cert *x509.Certificate) {
	t.Helper()
	files := configs.SMPPTLS{
		Listen: "127.0.0.1:0", CertFile: filepath.Join(dir, "cert"), KeyFile: filepath.Join(dir, "key"),
		Clients: "optional", Minimum: "1.2",
	}
	cert = WritePair(t, files.CertFile, files.KeyFile)
	return func(o *node.Options) { o.SMPP.TLS = files }, cert
}

// BindTLS binds over TLS and trusts only cert.
func (s *System) BindTLS(account string, cert *x509.Certificate) (*Client, error) {
	s.T.Helper()
	roots := x509.NewCertPool()
	roots.AddCert(cert)
	conn, err := DialTLS(s.SMPPTLSAddr.String(), &tls.Config{RootCAs: roots, ServerName: "localhost"})
	if err != nil {
		return nil, err
	}
	c := &Client{ESME: smpptest.New(s.T, conn), T: s.T}
	c.Timeout = WaitTimeout
	s.Clients = append(s.Clients, c)
	c.MustBind(smpp.Transceiver, account, Password)
	return c, nil
}

// ConnectFrom connects to the SMPP listener from the given loopback address.
func (s *System) ConnectFrom(addr string) net.Conn {
	s.T.Helper()
	conn, err := CurrentBubble.Load().newProcess(s.T, addr).Dial(s.T.Context(), "tcp", s.SMPPAddr.String())
	if err != nil {
		s.T.Fatal(err)
	}
	s.T.Cleanup(func() { conn.Close() })
	return conn
}
