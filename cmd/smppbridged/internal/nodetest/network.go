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
	"path/filepath"
	"testing"
	"time"

	"smppbridge/bridge/aliyun/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/daemontest"
	"smppbridge/cmd/internal/nodefiles"
	"smppbridge/cmd/smppbridged/internal/access"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/smpp/smpptest"
)

// The functions in this file use the bubble's network in fake time, and real sockets otherwise.

// Host returns the machine for a node of the running test.
func Host() node.Host {
	b := current.Load()
	if b == nil {
		return node.Host{}
	}
	return node.Host{Listen: Listen, Dial: dialContext, Cluster: b.adjustCluster}
}

// Listen is like net.Listen.
func Listen(network, addr string) (net.Listener, error) {
	b := current.Load()
	switch {
	case b == nil:
		return net.Listen(network, addr)
	case network != "unix":
		return b.local.Listen(network, addr)
	}
	file, err := access.ListenSocket(context.Background(), filepath.Dir(addr))
	if err != nil {
		return nil, err
	}
	port, err := b.local.Listen("tcp", "127.0.0.1:0")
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

func dialContext(ctx context.Context, network, addr string) (net.Conn, error) {
	b := current.Load()
	if b == nil {
		return new(net.Dialer).DialContext(ctx, network, addr)
	}
	if port, ok := b.sockets.Load(addr); ok {
		addr = port.(string)
	}
	return b.local.Dial(ctx, "tcp", addr)
}

func dial(network, addr string) (net.Conn, error) {
	return dialContext(context.Background(), network, addr)
}

// DialTLS is like tls.Dial, but does not set the server name.
func DialTLS(addr string, config *tls.Config) (*tls.Conn, error) {
	plain, err := dial("tcp", addr)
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

func dialESME(t *testing.T, addr string) *smpptest.ESME {
	t.Helper()
	conn, err := dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	return smpptest.New(t, conn)
}

func listenAnywhere(t *testing.T) net.Listener {
	t.Helper()
	l, err := Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// FreeAddr returns a loopback address on which nothing listens.
func FreeAddr(t *testing.T) string {
	t.Helper()
	if current.Load() == nil {
		return daemontest.FreeAddr(t)
	}
	l := listenAnywhere(t)
	defer l.Close()
	return l.Addr().String()
}

// onTestNetwork lets a simulator's pushes reach the nodes.
func onTestNetwork(cfg aliyunsim.Config) aliyunsim.Config {
	if current.Load() != nil {
		cfg.Transport = &http.Transport{DialContext: dialContext}
	}
	return cfg
}

// ServeSimulator runs the simulator until the test ends, and returns its address.
func ServeSimulator(t *testing.T, sim *aliyunsim.Server) string {
	t.Helper()
	return daemontest.ServeSimulatorOn(t, sim, listenAnywhere(t))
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
	write(t, certFile, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: pair.Certificate[0]})))
	write(t, keyFile, string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})))
	cert, err := x509.ParseCertificate(pair.Certificate[0])
	if err != nil {
		t.Fatal(err)
	}
	return cert
}
