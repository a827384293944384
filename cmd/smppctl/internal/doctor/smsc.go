package doctor

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"net/url"
	"os"
	"time"
)

// refusalWait is how long an SMSC has to refuse a client without a certificate. In TLS 1.3, that
// refusal arrives after the client has finished its handshake.
const refusalWait = time.Second

// checkSMSC connects to an SMSC, and performs the route's TLS handshake. It does not bind, because a bind
// could replace the node's session.
func (p *probe) checkSMSC(ctx context.Context, target *url.URL) {
	conn := p.connect(ctx, target)
	if conn == nil {
		return
	}
	defer conn.Close()
	if p.Plain || p.login == nil { // checkSecrets has reported a login that cannot be loaded.
		return
	}
	config, err := p.login.TLSConfig(target.Hostname())
	if err != nil {
		p.warnOfHandshake(err, false)
		return
	}
	wantsCertificate := false
	config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
		wantsCertificate = true
		return new(tls.Certificate), nil // The node has none either.
	}
	ctx, cancel := context.WithTimeout(ctx, p.Timeout)
	defer cancel()
	secured := tls.Client(conn, config)
	defer secured.Close()
	err = secured.HandshakeContext(ctx)
	if err == nil && wantsCertificate {
		err = awaitRefusal(secured)
	}
	_, unusable := errors.AsType[*tls.CertificateVerificationError](err)
	switch {
	case err == nil:
		p.ok("endpoint", p.sprintf("%s: the TLS handshake succeeds", p.label()))
	case unusable:
		p.add(Fail, "endpoint", p.sprintf("%s: the SMSC's certificate is unusable: %s", p.label(), err.Error()), p.certificateAdvice(err))
	default:
		p.warnOfHandshake(err, wantsCertificate)
	}
}

// awaitRefusal returns nil if the connection stays open.
func awaitRefusal(conn net.Conn) error {
	if err := conn.SetReadDeadline(time.Now().Add(refusalWait)); err != nil {
		return err
	}
	_, err := conn.Read(make([]byte, 1))
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return nil
	}
	return err
}

func (p *probe) certificateAdvice(err error) string {
	invalid, isInvalid := errors.AsType[x509.CertificateInvalidError](err)
	_, wrongName := errors.AsType[x509.HostnameError](err)
	switch {
	case wrongName:
		return p.sprintf("Use a name from the certificate in the route's endpoint, or put the SMSC's own certificate into credentials.%s.ca_file.", p.Credentials)
	case isInvalid && invalid.Reason == x509.Expired:
		return p.sprintf("Check this machine's clock. If it is right, ask the SMSC's operator to renew the certificate.")
	case isInvalid:
		return p.sprintf("Ask the SMSC's operator for a certificate that is valid for a TLS server.")
	}
	return p.sprintf("Ask the SMSC's operator for its CA or its own certificate, and put that into credentials.%s.ca_file.", p.Credentials)
}

// warnOfHandshake reports an error that does not prove the route unusable. For example, an SMSC that allows
// one connection closes ours while the node is bound.
func (p *probe) warnOfHandshake(err error, wantsCertificate bool) {
	advice := p.sprintf("Ignore this if the node is bound and the SMSC allows only one connection. Otherwise check that the port uses TLS 1.2 or 1.3, and that the SMSC allows this address.")
	if wantsCertificate {
		advice = p.sprintf("The SMSC asks for a client certificate, which a route cannot present. Connect through stunnel, as the manual's page \"Proxies and firewalls\" shows.")
	}
	p.add(Warn, "endpoint", p.sprintf("%s: the TLS handshake fails: %s", p.label(), err.Error()), advice)
}
