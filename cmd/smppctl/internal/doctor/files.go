package doctor

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"time"

	"smppbridge/bridge/aliyun"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/nodefiles"
	"smppbridge/configs"
	"smppbridge/configs/certs"
	"smppbridge/configs/credfile"
)

// checkConfiguration sets d.cfg and reports whether the configuration is valid.
func (d *doctor) checkConfiguration() bool {
	content, err := os.ReadFile(d.File)
	if err != nil {
		d.failFile("configuration", err, d.sprintf("Create the file, or name yours: smppctl doctor FILE"))
		return false
	}
	if d.cfg, err = configs.ParseNode(d.File, content); err != nil {
		d.add(Fail, "configuration", d.words().Explain(err), d.sprintf("Correct these lines. The other checks need a valid configuration."))
		return false
	}
	d.ok("configuration", d.sprintf("%s is valid", d.File))
	for _, w := range d.words().ExplainEach(d.cfg.WarningErrors()) {
		d.add(Warn, "configuration", w, d.sprintf("Change this key in %s, unless the setting is intended.", d.File))
	}
	d.checkServiceAccess()
	d.cfg.ResolveFiles(filepath.Dir(d.File))
	if os.Getenv("CREDENTIALS_DIRECTORY") == "" {
		// Look beside the configuration also for files that are missing or unreadable, so that
		// the findings name them.
		content = bytes.ReplaceAll([]byte(credfile.Text(content)), []byte("$CREDENTIALS_DIRECTORY/"), []byte("./"))
		if cfg, err := configs.ParseNode(d.File, content); err == nil {
			cfg.ResolveFiles(filepath.Dir(d.File))
			d.cfg = cfg
		}
	}
	return true
}

// failFile reports an unusable file, with advice on how to fix it. For a permission error,
// failFile ignores the argument "advice" and gives its own.
func (d *doctor) failFile(check string, err error, advice string) {
	switch {
	case errors.Is(err, fs.ErrPermission):
		advice = d.sprintf("Run this command with sudo.")
	case errors.Is(err, credfile.ErrOpen):
		advice = d.sprintf("Run chmod 0600 on the file.")
	}
	d.add(Fail, check, d.cannot("file", err.Error()), advice)
}

// checkServiceAccess warns if the systemd service's user cannot read a configured file. Paths
// under $CREDENTIALS_DIRECTORY are skipped, because systemd reads those files as root. The
// configuration's paths must not be resolved yet.
func (d *doctor) checkServiceAccess() {
	if d.User == nil {
		return
	}
	c := d.cfg
	files := []string{c.Policy.File, c.Callback.SecretFile, c.SMPP.TLS.CertFile, c.SMPP.TLS.KeyFile, c.SMPP.TLS.ClientCA,
		c.HTTP.TLS.CertFile, c.HTTP.TLS.KeyFile, c.HTTP.OIDC.ClientSecretFile, c.Notify.URLFile,
		c.API.TLS.CertFile, c.API.TLS.KeyFile, c.Cluster.TLS.CertFile, c.Cluster.TLS.KeyFile, c.Cluster.TLS.CAFile}
	for _, cred := range c.Credentials {
		files = append(files, cred.File, cred.CAFile)
	}
	for i, file := range files {
		if file != "" && !filepath.IsAbs(file) {
			files[i] = filepath.Join(filepath.Dir(d.File), file)
		}
	}
	policy, _ := configs.ReadPolicySource(files[0]) // checkPolicy reports this error
	files = append(append(files, d.File), policy.Files...)
	slices.Sort(files)
	groups, _ := d.User.GroupIds() // on error, only the primary group is used
	groups = append(groups, d.User.Gid)
	for _, file := range slices.Compact(files) {
		var s syscall.Stat_t
		if syscall.Stat(file, &s) != nil {
			continue
		}
		byGroup := s.Mode&0o040 != 0 && slices.Contains(groups, fmt.Sprint(s.Gid))
		if fmt.Sprint(s.Uid) != d.User.Uid && !byGroup && s.Mode&0o004 == 0 {
			d.add(Warn, "configuration", d.sprintf("the service's user cannot read %s", file), d.sprintf("Run: chown %s %s", d.User.Username, file))
		}
	}
}

// checkPolicy validates the policy file and returns the remote endpoints that the policy uses.
func (d *doctor) checkPolicy() []adminapi.Endpoint {
	file := d.cfg.Policy.File
	if file == "" {
		return nil
	}
	source, err := configs.ReadPolicySource(file)
	if err != nil {
		d.failFile("policy", err, d.sprintf("Create the file, or correct policy.file."))
		return nil
	}
	var p *configs.Policy
	content, err := source.Document()
	if err == nil {
		p, content, err = nodefiles.CheckPolicy(d.cfg, file, content)
	}
	if err != nil {
		d.add(Fail, "policy", d.words().Explain(err), d.sprintf("Correct the file. The node does not start with an invalid policy file."))
		return nil
	}
	d.ok("policy", d.sprintf("%s is valid", file))
	d.policy, d.document = p, content
	for _, w := range d.words().ExplainEach(p.WarningErrors()) {
		d.add(Warn, "policy", w, d.changeAdvice())
	}
	return adminapi.EndpointsOf(p)
}

const renewAdvice = "Renew the certificate and replace the file. `smppctl cluster certs` creates those of cluster.tls."

type certificateSet interface {
	NotAfter() time.Time
	Expiring(now time.Time) []string
}

func (d *doctor) checkCertificates() {
	log, before := slog.New(slog.DiscardHandler), len(d.findings)
	if t := d.cfg.SMPP.TLS; t.Listen != "" {
		set, err := nodefiles.ServerCertificates(t, log)
		d.reportCertificates("smpp.tls", set, err)
	}
	if t := d.cfg.HTTP.TLS; t.Used() {
		set, err := nodefiles.HTTPCertificates("http.tls", t, log)
		d.reportCertificates("http.tls", set, err)
	}
	if t := d.cfg.API.TLS; d.cfg.API.Listen != "" && t.Used() {
		set, err := nodefiles.HTTPCertificates("api.tls", t, log)
		d.reportCertificates("api.tls", set, err)
	}
	if t := d.cfg.Cluster.TLS; t.Used() {
		set, err := nodefiles.PeerCertificates(t, log)
		d.reportCertificates("cluster.tls", set, err)
	}
	if len(d.findings) == before {
		d.ok("certificates", d.sprintf("no listener uses TLS"))
	}
}

func (d *doctor) reportCertificates(key string, set certificateSet, err error) {
	if err != nil {
		d.failFile("certificates", err, d.sprintf("Set %s to PEM files with a valid certificate and its private key.", key))
		return
	}
	result, warnings := Warn, set.Expiring(time.Now())
	if time.Now().After(set.NotAfter()) {
		result = Fail
	}
	for _, w := range warnings {
		d.add(result, "certificates", w, d.sprintf(renewAdvice))
	}
	if len(warnings) == 0 {
		d.ok("certificates", d.sprintf("%s is valid until %s", key, set.NotAfter().Format(time.DateOnly)))
	}
}

// A keyChain holds entries of the configuration section "credentials", by name. An entry can
// refer to another entry with the setting "base". A keyChain contains one entry, its base, the
// base of that, and so on.
type keyChain map[string]aliyun.Credentials

// joinServiceGroups adds this process to the groups of the service's user. This requires root
// privileges. The checks then accept the same secret files as the service does.
//
// The groups matter for a file that is owned by root and readable by its group. Package
// credfile accepts such a file only if the process is in that group.
func (d *doctor) joinServiceGroups() (leave func()) {
	own, err := os.Getgroups()
	if d.User == nil || err != nil {
		return func() {}
	}
	groups := slices.Clone(own)
	ids, _ := d.User.GroupIds() // on error, only the primary group is used
	for _, id := range append(ids, d.User.Gid) {
		if group, err := strconv.Atoi(id); err == nil {
			groups = append(groups, group)
		}
	}
	_ = syscall.Setgroups(groups) // on error, the process keeps its own groups
	return func() { _ = syscall.Setgroups(own) }
}

// checkSecrets checks the node's secret files. It opens each entry of "credentials" separately,
// so that all errors are reported.
func (d *doctor) checkSecrets() map[string]keyChain {
	defer d.joinServiceGroups()()
	if _, err := nodefiles.CallbackSecret(d.cfg.Callback); err != nil {
		d.failFile("keys", err, d.sprintf("Run: (umask 077; openssl rand -hex 24 > %s)", d.cfg.Callback.SecretFile))
	}
	if _, err := nodefiles.OIDCSecret(d.cfg.HTTP.OIDC); err != nil {
		d.failFile("keys", err, d.sprintf("Save the client secret from the identity provider in %s, with mode 0600.", d.cfg.HTTP.OIDC.ClientSecretFile))
	}
	if _, err := nodefiles.NotifyRobot(d.cfg.Notify); err != nil {
		d.failFile("keys", err, d.sprintf("Save the URL of the group's robot in %s, with mode 0600.", d.cfg.Notify.URLFile))
	}
	chains := map[string]keyChain{}
	for _, name := range slices.Sorted(maps.Keys(d.cfg.Credentials)) {
		base := d.cfg.Credentials[name]
		entries := map[string]configs.Credential{name: base}
		for base.Base != "" {
			entries[base.Base] = d.cfg.Credentials[base.Base]
			base = entries[base.Base]
		}
		logins, loginErr := nodefiles.Logins(entries)
		_, tencentErr := nodefiles.TencentKeys(entries)
		chain, err := nodefiles.Credentials(entries, slog.New(slog.DiscardHandler))
		switch {
		case tencentErr != nil:
			d.failFile("keys", tencentErr, d.sprintf("Write the SecretId and the SecretKey on two lines into %s, with mode 0600.", base.File))
		case loginErr != nil:
			d.failFile("keys", loginErr, d.sprintf("Write system_id and password on two lines into %s, with mode 0600.", base.File))
		case err != nil && (base.File == "" || base.Source == "oidc"):
			d.add(Warn, "keys", d.cannot("keys", err.Error()), d.sprintf("Run this command with the service's environment variables, or use `source: file`."))
		case err != nil:
			d.failFile("keys", err, d.sprintf("Save the AccessKey of a RAM user in %s, with mode 0600.", base.File))
		default:
			chains[name] = chain
			d.ok("keys", d.sprintf("credentials.%s can be loaded", name))
		}
		for _, login := range logins {
			path, content := login.Authorities()
			for _, w := range certs.Expiring(path, content, time.Now()) {
				d.add(Warn, "certificates", w, d.sprintf("Get the current CA certificate from the operator of the message centre."))
			}
		}
	}
	return chains
}
