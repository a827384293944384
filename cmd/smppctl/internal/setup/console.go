package setup

import (
	"crypto/x509"
	"encoding/pem"
	"net"
	"time"

	"smppbridge/cmd/internal/nodefiles"
	"smppbridge/configs"
)

// These are the files of the admin listener's certificate.
const (
	ConsoleCertFile = "console.crt"
	consoleKeyFile  = "console_key"
)

// OpenConsole lets other hosts reach the admin listener, over TLS and only with a login. It returns
// the files to write before those of Files.
func (f *Folder) OpenConsole() ([]File, error) {
	if f.config == nil {
		if f.Node.HTTP.Login == configs.LoginRequired && f.Node.HTTP.TLS.Used() { // from an interrupted run
			return nil, nil
		}
		return nil, &Conflict{"console", f.Path(ConfigFile)}
	}
	e := editor{text: string(f.config)}
	e.set("http.listen", net.JoinHostPort("0.0.0.0", portOf(f.Node.HTTP.Listen)))
	e.set("http.login", configs.LoginRequired)
	e.set("http.tls.cert_file", ConsoleCertFile)
	e.set("http.tls.key_file", credentialsPrefix+consoleKeyFile)
	edited, err := e.parse(f.Path(ConfigFile))
	if err != nil {
		return nil, err
	}
	f.config, f.Node.HTTP = []byte(e.text), edited.HTTP
	cert, err := nodefiles.SelfSigned("smppbridge console", 3650*24*time.Hour)
	if err != nil {
		return nil, err
	}
	key, err := x509.MarshalPKCS8PrivateKey(cert.PrivateKey)
	return []File{
		{ConsoleCertFile, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert.Certificate[0]}), false},
		{consoleKeyFile, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}), true},
	}, err
}
