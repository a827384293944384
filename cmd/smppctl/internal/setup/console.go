package setup

import (
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"net"
	"slices"
	"time"

	"smppbridge/cmd/internal/host/nodefiles"
)

// These are the files of the admin listener's certificate.
const (
	ConsoleCertFile = "console.crt"
	consoleKeyFile  = "console_key"
)

// OpenConsole lets other hosts reach the admin listener over TLS. It returns
// the files to write before those of Files.
func (f *Folder) OpenConsole() ([]File, error) {
	if f.config == nil {
		if f.Node.HTTP.TLS.Used() { // from an interrupted run
			return nil, nil
		}
		return nil, &Conflict{"console", f.Path(ConfigFile)}
	}
	e := editor{text: string(f.config)}
	e.set("http.listen", net.JoinHostPort("0.0.0.0", portOf(f.Node.HTTP.Listen)))
	e.set("http.tls.cert_file", ConsoleCertFile)
	e.set("http.tls.key_file", credentialsPrefix+consoleKeyFile)
	edited, err := e.parse(f.Path(ConfigFile))
	if err != nil {
		return nil, err
	}
	f.config, f.Node.HTTP = []byte(e.text), edited.HTTP
	cert, key, err := newCertificate("console", nil)
	return []File{{ConsoleCertFile, cert, false}, {consoleKeyFile, key, true}}, err
}

// newCertificate returns the PEM files of a self-signed certificate for this machine's addresses,
// and for further host names or addresses.
func newCertificate(port string, names []string) (cert, key []byte, err error) {
	addrs, _ := net.InterfaceAddrs() // Loopback and the names remain.
	hosts := slices.Clone(names)
	for _, addr := range addrs {
		if network, ok := addr.(*net.IPNet); ok && network.IP.IsGlobalUnicast() {
			hosts = append(hosts, network.IP.String())
		}
	}
	slices.Sort(hosts)
	// OpenSSL tries only the first trusted certificate with a subject, and a client may trust several nodes.
	subject := "smppbridge " + port + " " + rand.Text()[:8]
	pair, err := nodefiles.SelfSigned(subject, 3650*24*time.Hour, slices.Compact(hosts)...)
	if err != nil {
		return nil, nil, err
	}
	private, err := x509.MarshalPKCS8PrivateKey(pair.PrivateKey)
	cert = pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: pair.Certificate[0]})
	key = pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})
	return cert, key, err
}
