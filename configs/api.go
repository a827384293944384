package configs

import (
	"net/netip"
	"net/url"
	"slices"

	"smppbridge/configs/i18n"
)

// BindHTTP is a value for an account's bind.types list. It lets the account use the HTTP API.
const BindHTTP = "http"

// API configures the listener of the HTTP API, through which applications send messages.
type API struct {
	Listen   string    `yaml:"listen"`   // address of the HTTP API, usually with port 8775; empty = no HTTP API
	TLS      HTTPTLS   `yaml:"tls"`      // if these files are set, the listener accepts only HTTPS
	Proxy    HTTPProxy `yaml:"proxy"`    // HTTP proxies in front of the listener
	Insecure bool      `yaml:"insecure"` // accept plain HTTP from any address, not only from loopback and proxy.from; default false
}

// HTTPTLS names the PEM files of an HTTP listener. A path can be relative to the configuration
// file or begin with $CREDENTIALS_DIRECTORY. The node reloads the files when they change and
// when it receives SIGHUP.
type HTTPTLS struct {
	CertFile string `yaml:"cert_file"` // PEM file with the certificate chain; paths and reloading work as in smpp.tls
	KeyFile  string `yaml:"key_file"`  // PEM file with the private key; other users must not be able to read it
}

// Used reports whether the listener uses TLS.
func (t HTTPTLS) Used() bool { return t != HTTPTLS{} }

// HTTPProxy lists the proxies that are trusted to report the client's address and protocol.
type HTTPProxy struct {
	From []string `yaml:"from"` // addresses and networks (CIDR) whose X-Forwarded-For and X-Forwarded-Proto are trusted; empty = none
}

// Networks returns the parsed entries of From. It skips invalid entries.
func (p HTTPProxy) Networks() []netip.Prefix { return Proxy{From: p.From}.Networks() }

func (a *API) check(c *checker) {
	c.networks("api.proxy.from", a.Proxy.From)
	a.TLS.check(c, "api.tls")
}

func (t HTTPTLS) check(c *checker, key string) {
	switch {
	case !t.Used():
	case t.CertFile == "":
		c.addf(key+".cert_file", "is missing; key_file needs one")
	case t.KeyFile == "":
		c.addf(key+".key_file", "is missing; cert_file needs one")
	}
}

func (a *API) warnings() (w []error) {
	switch {
	case a.Listen == "":
		return nil
	case a.TLS.Used() || isLoopback(a.Listen):
	case a.Insecure:
		w = append(w, i18n.Errorf("api.insecure: passwords, texts and numbers cross the network unencrypted to %s; use it only on an isolated network", a.Listen))
	case len(a.Proxy.From) == 0:
		w = append(w, i18n.Errorf("api.listen: requests from other machines are refused; run `smppctl config open api`, or behind a proxy set api.proxy.from"))
	}
	return append(w, a.Proxy.warnings("api.proxy.from")...)
}

func (p HTTPProxy) warnings(key string) (w []error) {
	for _, from := range p.Networks() {
		if from.Bits() == 0 {
			w = append(w, i18n.Errorf("%s: %s: every client can claim any source address", key, from))
		}
	}
	return w
}

// checkHTTP checks an account's settings for the HTTP API. Its errors do not repeat the
// webhook's URL, because the URL can contain a secret.
func (c *policyCheck) checkHTTP(key string, a *Account) {
	types := a.Bind.Types
	if a.Bind.TLS == "certificate" && slices.Contains(types, BindHTTP) {
		c.addf(key+".bind.tls", "the HTTP API has no client certificates; set tls: required, or remove http from types")
	}
	if a.Webhook == "" {
		return
	}
	if !IsWebhook(a.Webhook) {
		c.addf(key+".webhook", "is not an HTTP URL; allowed: such as https://shop.example.com/sms")
	}
	if len(types) == 0 || slices.Contains(types, "receiver") || slices.Contains(types, "transceiver") {
		c.addf(key+".webhook", "gets all receipts, so the account cannot also receive them over SMPP; set bind.types to [http], [transmitter] or both")
	}
}

// IsWebhook reports whether address can be an account's webhook.
func IsWebhook(address string) bool {
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || !IsHost(u.Hostname()) {
		return false
	}
	_, port, ok := splitAddr(u.Host)
	return u.Port() == "" || ok && port > 0
}
