// Package nodefiles loads the credentials, certificates and policy file of a node. Both
// smppbridged and `smppctl config check` use the package, so they find the same errors. It
// opens no network connection.
package nodefiles

import (
	"errors"
	"log/slog"
	"maps"
	"slices"

	"smppbridge/configs"
	"smppbridge/configs/i18n"
)

// Check opens all files that a node needs, and returns all errors. Some settings depend on
// environment variables that only the running service has. If Check cannot verify such a
// setting, it returns a warning, as it does for a damaged block in a certificate file. It skips the
// settings that name a pending file, which the caller is about to write.
func Check(cfg *configs.Node, pending ...string) (warnings []error, err error) {
	c := checker{pending: pending}
	err = c.check(cfg)
	return c.warnings, err
}

type checker struct {
	pending []string
	// isEnvironmentKnown is nil outside the running node. See [RestartCheck.isEnvironmentKnown].
	isEnvironmentKnown func(name string, cred configs.Credential) bool

	warnings []error
	faults   []error
}

func (c *checker) check(cfg *configs.Node) error {
	log := slog.New(slog.DiscardHandler)
	if cfg.Callback.Listen != "" && c.canRead("callback.secret_file", cfg.Callback.SecretFile) {
		c.note(CallbackSecret(cfg.Callback))
	}
	if t := cfg.SMPP.TLS; t.Listen != "" && c.canRead("smpp.tls", t.CertFile, t.KeyFile, t.ClientCA) {
		c.noteCertificates(ServerCertificates(t, log))
	}
	if t := cfg.HTTP.TLS; t.Used() && c.canRead("http.tls", t.CertFile, t.KeyFile) {
		c.noteCertificates(HTTPCertificates("http.tls", t, log))
	}
	if o := cfg.HTTP.OIDC; o.Issuer != "" && c.canRead("http.oidc.client_secret_file", o.ClientSecretFile) {
		c.note(OIDCSecret(o))
	}
	if c.canRead("notify.url_file", cfg.Notify.URLFile) {
		c.note(NotifyRobot(cfg.Notify))
	}
	if t := cfg.API.TLS; cfg.API.Listen != "" && t.Used() && c.canRead("api.tls", t.CertFile, t.KeyFile) {
		c.noteCertificates(HTTPCertificates("api.tls", t, log))
	}
	if t := cfg.Cluster.TLS; t.Used() && c.canRead("cluster.tls", t.CertFile, t.KeyFile, t.CAFile) {
		c.noteCertificates(PeerCertificates(t, log))
	}
	for _, name := range slices.Sorted(maps.Keys(cfg.Credentials)) {
		c.credential(name, cfg.Credentials[name], log)
	}
	if cfg.Policy.File != "" && c.canRead("policy.file", cfg.Policy.File) {
		c.note(Policy(cfg))
	}
	return errors.Join(c.faults...)
}

func (c *checker) note(_ any, err error) { c.faults = append(c.faults, err) }

func (c *checker) noteCertificates(loaded interface{ Damage() []error }, err error) {
	c.note(loaded, err)
	if err == nil {
		c.warnings = append(c.warnings, loaded.Damage()...)
	}
}

// canRead reports whether the files can be checked. If a path refers to an unset environment
// variable, canRead adds a warning and returns false.
func (c *checker) canRead(key string, files ...string) bool {
	if slices.ContainsFunc(files, func(file string) bool { return slices.Contains(c.pending, file) }) {
		return false
	}
	if slices.ContainsFunc(files, configs.IsUnresolved) {
		c.warnings = append(c.warnings, i18n.Errorf("%s: not checked; set CREDENTIALS_DIRECTORY to a folder with the service's credentials", key))
		return false
	}
	return true
}

func (c *checker) credential(name string, cred configs.Credential, log *slog.Logger) {
	// If Base is set, cred has no file of its own. The base credential is checked separately.
	if cred.Base != "" || !c.canRead("credentials."+name, cred.File, cred.CAFile) {
		return
	}
	one := map[string]configs.Credential{name: cred}
	c.note(Logins(one))
	c.note(TencentKeys(one))
	_, err := Credentials(one, log)
	needsEnvironment := cred.File == "" || cred.Source == "oidc"
	hasEnvironment := c.isEnvironmentKnown != nil && c.isEnvironmentKnown(name, cred)
	if err != nil && needsEnvironment && !hasEnvironment {
		c.warnings = append(c.warnings, i18n.Errorf("%w; the node starts only if the service's environment provides these credentials", err))
		return
	}
	c.faults = append(c.faults, err)
}
