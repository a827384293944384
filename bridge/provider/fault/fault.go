// Package fault names what can go wrong on the way to a provider's API, and tells the operator how
// to repair it. The names appear in logs and in the admin API, so they never change. The manual's
// page on networks has a row for each, and the console has each advice in Chinese too.
package fault

// These faults prevent a connection.
const (
	DNS             = "dns"
	Refused         = "refused"
	Blocked         = "blocked"
	Proxy           = "proxy_unreachable"
	ProxyLogin      = "proxy_login"
	ProxyDenied     = "proxy_denied"
	ProxyTunnel     = "proxy_tunnel"
	Handshake       = "handshake"
	NotTLS          = "not_tls"
	UnknownCA       = "unknown_ca"
	CertificateName = "certificate_name"
	CertificateTime = "certificate_time"
)

// These faults show after a request was written.
const (
	NoAnswer      = "no_answer"
	ForeignAnswer = "foreign_answer"
	Signature     = "signature"
)

var advice = map[string]string{
	DNS:             "DNS gives no address for the endpoint. Check the route's endpoint and the name servers in /etc/resolv.conf. If only a proxy reaches the Internet, set HTTPS_PROXY for the node.",
	Refused:         "The connection is refused, or there is no network route. Check the endpoint's port and the firewall. If only a proxy reaches the Internet, set HTTPS_PROXY for the node.",
	Blocked:         "No address of the endpoint answers. A firewall may drop the packets: allow the endpoint by name, because its addresses change. If only a proxy reaches the Internet, set HTTPS_PROXY for the node.",
	Proxy:           "The proxy cannot be reached. Check its host and port in the node's HTTPS_PROXY, and that it runs.",
	ProxyLogin:      "The proxy refuses the login (HTTP 407, or SOCKS). Correct the user and password in the node's HTTPS_PROXY, and restart the node. NTLM and Kerberos are not supported.",
	ProxyDenied:     "The proxy's rules forbid the endpoint. Have its name and port allowed on the proxy.",
	ProxyTunnel:     "The proxy is slow, cannot reach the endpoint, or speaks another protocol. Read the proxy's log, and check the scheme in the node's HTTPS_PROXY.",
	Handshake:       "The TLS handshake is slow or fails. A firewall may inspect TLS or block the endpoint's name: have the name allowed and exempted from inspection.",
	NotTLS:          "The other side does not speak TLS. Check the endpoint's port and the route's key plain. The URL of a proxy usually begins with http://.",
	UnknownCA:       "The certificate is from an unknown CA. If a firewall inspects TLS, add the company's CA to the system's certificates or to SSL_CERT_FILE, and restart the node. Otherwise install or update the package ca-certificates, and restart the node.",
	CertificateName: "The certificate is for another name. Check the route's endpoint, /etc/hosts and DNS. A gateway needs a certificate for the name in endpoint.",
	CertificateTime: "The certificate has expired or is not valid yet. Check the node's clock, and the certificate of a gateway or firewall on the way.",
	NoAnswer:        "Requests get no answer. The provider may be slow or down, or a firewall or proxy cuts connections. Check both, and the route's timeout.",
	ForeignAnswer:   "The answers are empty or not the API's. The provider may have an outage: check its status. Or a proxy, web filter or gateway answers instead: read its log, and have the endpoint allowed.",
	Signature:       "The API refuses the request's signature. Either the key's secret is wrong, or a gateway changes the request. A gateway must pass the Host header, the path and the query unchanged.",
}

// Advice returns the possible causes of a fault and their cure, or "" for an unknown name.
func Advice(name string) string { return advice[name] }
