package setup

import (
	"cmp"
	"errors"
	"io/fs"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"smppbridge/cmd/internal/host/nodefiles"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/configs"
	"smppbridge/configs/certs"
	"smppbridge/configs/i18n"
	"smppbridge/configs/textfile"
)

// These are the names of the ports that a Change can open.
const (
	PortAPI     = "api"
	PortCMPP    = "cmpp"
	PortConsole = "console"
)

// A PortRequest holds the arguments of "smppctl config open".
type PortRequest struct {
	Port     string   // PortAPI, PortCMPP or PortConsole
	Address  string   // HOST:PORT, either part, or empty
	Names    []string // further host names or addresses under which clients reach the port
	Insecure bool
}

// An OpenedPort describes a port after the change.
type OpenedPort struct {
	Key, Listen string   // the setting, and its value
	CertFile    string   // the resolved path; empty for a plain port
	KeyFile     string   // likewise
	Names       []string // those of the request, without brackets or a final dot
	Renewed     bool     // the old configuration had the port open with TLS, and it gets a new certificate
	WasPlain    bool     // the old configuration had the port open, without TLS
	Loopback    bool
	Proxied     bool
	Insecure    bool

	ForeignAddresses []string // of an existing certificate; see [nodefiles.ForeignAddresses]
}

// listener holds the settings of a port.
type listener struct {
	section, usualPort string
	listen             string
	tls, usualFiles    configs.HTTPTLS
	proxied, insecure  bool
}

func listenerOf(n *configs.Node, port string) listener {
	switch port {
	case PortAPI:
		return listener{section: "api", usualPort: "8775", listen: n.API.Listen,
			tls: n.API.TLS, usualFiles: configs.HTTPTLS{CertFile: "api.crt", KeyFile: "api.key"},
			proxied: len(n.API.Proxy.From) > 0, insecure: n.API.Insecure}
	case PortConsole:
		return listener{section: "http", usualPort: "9775", listen: n.HTTP.Listen,
			tls: n.HTTP.TLS, usualFiles: configs.HTTPTLS{CertFile: ConsoleCertFile, KeyFile: consoleKeyFile},
			proxied: len(n.HTTP.Proxies()) > 0, insecure: n.HTTP.Insecure}
	}
	return listener{section: "cmpp", usualPort: "7890", listen: n.CMPP.Listen}
}

// OpenPort edits the settings of a port, and creates its certificate if it needs one. It never
// changes existing TLS or proxy settings.
func (c *Change) OpenPort(r PortRequest) (OpenedPort, error) {
	l := listenerOf(c.Old, r.Port)
	listen, err := l.address(r.Address)
	if err != nil {
		return OpenedPort{}, err
	}
	if r.Names, err = cleanNames(r.Names); err != nil {
		return OpenedPort{}, err
	}
	hasOwnWay := l.tls.Used() || l.proxied || l.insecure
	needsWay := !hasOwnWay && r.Port != PortCMPP && !isLoopback(listen)
	addsTLS := needsWay && !r.Insecure
	if err := l.checkFlags(r, addsTLS || l.tls.Used()); err != nil {
		return OpenedPort{}, err
	}
	opened := OpenedPort{Key: l.section + ".listen", Listen: listen, Names: r.Names, WasPlain: l.listen != "" && !l.tls.Used(),
		Loopback: isLoopback(listen), Proxied: l.proxied, Insecure: l.insecure || r.Insecure}
	if listen != l.listen {
		c.Set(opened.Key, listen)
	}
	if r.Port == PortConsole {
		c.allowConsoleNames(r.Names)
	}
	if needsWay && r.Insecure {
		c.editor.setYAML(policytext.Path{l.section, "insecure"}, "true")
	}
	if addsTLS {
		l.tls = l.usualFiles
		c.Set(l.section+".tls.cert_file", l.tls.CertFile)
		c.Set(l.section+".tls.key_file", l.tls.KeyFile)
	}
	if l.tls.Used() {
		opened.CertFile = c.Path(l.tls.CertFile)
		opened.KeyFile = c.Path(l.tls.KeyFile)
		if c.NewCertificate, err = c.provideCertificate(l.tls, r, listen); err != nil {
			return OpenedPort{}, err
		}
		if !c.NewCertificate {
			err = opened.checkCertificate()
		}
	}
	opened.Renewed = c.NewCertificate && l.listen != "" && !addsTLS
	if opened.Renewed {
		c.renewed = []string{l.tls.CertFile, l.tls.KeyFile}
	}
	return opened, err
}

// cleanNames returns the values of --name as a certificate needs them.
func cleanNames(typed []string) (names []string, err error) {
	for _, name := range typed {
		name = strings.TrimSuffix(strings.TrimSpace(textfile.Fold(name)), ".")
		if address := strings.Trim(name, "[]"); net.ParseIP(address) != nil {
			name = address
		}
		if !isHost(name) {
			return nil, i18n.Errorf("--name must be a host name or an IP address, such as sms.example.com, without a port")
		}
		names = append(names, name)
	}
	return names, nil
}

var (
	hostName       = regexp.MustCompile(`^(\w([\w-]{0,61}\w)?(\.|$))+$`)
	endsWithNumber = regexp.MustCompile(`(^|\.)\d+\.?$`) // a mistyped IP address
)

// isHost is stricter than [configs.IsHost], which must accept what existing configurations have.
func isHost(host string) bool {
	isName := configs.IsHost(host) && hostName.MatchString(host) && !endsWithNumber.MatchString(host)
	return isName || net.ParseIP(host) != nil
}

// address completes the operator's address. A missing port stays as it is. A missing host also stays,
// unless it is loopback, which gives way to all addresses.
func (l listener) address(typed string) (string, error) {
	typed = strings.TrimSpace(textfile.Fold(typed))
	host, port, err := net.SplitHostPort(typed)
	if _, notNumber := strconv.Atoi(typed); notNumber == nil {
		port = typed
	} else if err != nil {
		host = strings.Trim(typed, "[]")
	}
	oldHost, oldPort, _ := net.SplitHostPort(l.listen) // Both are empty for a closed port.
	if l.listen == "" || isLoopback(l.listen) {
		oldHost = "0.0.0.0"
	}
	if oldPort == "" || oldPort == "0" {
		oldPort = l.usualPort
	}
	number, err := strconv.ParseUint(cmp.Or(port, oldPort), 10, 16)
	if err != nil || number == 0 || host != "" && !isHost(host) {
		return "", i18n.Errorf("ADDRESS must be a port, a host or both, such as 0.0.0.0:%s", l.usualPort)
	}
	return net.JoinHostPort(cmp.Or(host, oldHost), strconv.FormatUint(number, 10)), nil
}

// checkFlags refuses a flag that contradicts the settings, or that would have no effect.
func (l listener) checkFlags(r PortRequest, usesTLS bool) error {
	switch {
	case r.Insecure && l.tls.Used():
		return i18n.Errorf("--insecure contradicts %s, which this command never changes; for plain HTTP, delete that setting from the configuration first", l.section+".tls")
	case r.Insecure && l.proxied && !l.insecure:
		return i18n.Errorf("--insecure contradicts %s, which this command never changes", l.section+".proxy")
	case len(r.Names) > 0 && !usesTLS && r.Port != PortConsole:
		return i18n.Errorf("--name is for a certificate, but this port stays without TLS")
	}
	return nil
}

// allowConsoleNames lets browsers use the names.
func (c *Change) allowConsoleNames(names []string) {
	known := slices.Clone(c.Old.HTTP.HostNames())
	for _, name := range names {
		_, notAddress := netip.ParseAddr(name)
		isKnown := slices.ContainsFunc(known, func(k string) bool { return strings.EqualFold(k, name) })
		if notAddress != nil && !isKnown {
			known = append(known, name)
		}
	}
	if len(known) == len(c.Old.HTTP.HostNames()) {
		return
	}
	for i := range known {
		known[i] = policytext.Quote(known[i])
	}
	c.editor.setYAML(policytext.Path{"http", "names"}, "["+strings.Join(known, ", ")+"]")
}

// provideCertificate creates a certificate if both of its files are missing.
func (c *Change) provideCertificate(files configs.HTTPTLS, r PortRequest, listen string) (created bool, err error) {
	certPath, keyPath := c.Path(files.CertFile), c.Path(files.KeyFile)
	_, certErr := os.Stat(certPath)
	_, keyErr := os.Stat(keyPath)
	lacksCert, lacksKey := errors.Is(certErr, fs.ErrNotExist), errors.Is(keyErr, fs.ErrNotExist)
	if lacksCert != lacksKey {
		return false, i18n.Errorf("only one of %s and %s exists; add the other, or remove it to get a self-signed certificate", certPath, keyPath)
	}
	if !lacksCert {
		return false, nil
	}
	names := slices.Clone(r.Names)
	if host, _, _ := net.SplitHostPort(listen); namesMachine(listen) {
		names = append(names, host)
	}
	if r.Port == PortConsole {
		names = append(names, c.Old.HTTP.HostNames()...)
	}
	cert, key, err := newCertificate(r.Port, names)
	if err != nil {
		return false, err
	}
	if certPath == keyPath {
		c.PutSecret(files.KeyFile, append(cert, key...))
		return true, nil
	}
	c.PutSecret(files.KeyFile, key)
	c.files = append(c.files, replacement{File: File{files.CertFile, cert, false}})
	return true, nil
}

// checkCertificate refuses a name that the port's existing certificate lacks. It sets p.ForeignAddresses.
func (p *OpenedPort) checkCertificate() error {
	server, err := certs.LoadServer(certs.ServerFiles{Cert: p.CertFile, Key: p.KeyFile}, slog.New(slog.DiscardHandler))
	switch {
	case errors.Is(err, fs.ErrPermission):
		return err
	case err != nil:
		return nil // Check reports the files.
	}
	cert := nodefiles.Leaf(server)
	for _, name := range p.Names {
		switch {
		case cert.VerifyHostname(name) == nil:
		case nodefiles.IsSelfSigned(cert):
			return i18n.Errorf("the certificate %s lacks the name %s; to get a new self-signed one, remove it and %s", p.CertFile, name, p.KeyFile)
		default:
			return i18n.Errorf("the certificate %s lacks the name %s; ask its issuer for one with that name", p.CertFile, name)
		}
	}
	p.ForeignAddresses = nodefiles.ForeignAddresses(cert)
	return nil
}
