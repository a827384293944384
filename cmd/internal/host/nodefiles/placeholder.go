package nodefiles

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"smppbridge/configs"
)

// The systemd unit copies secret files from secretsDir to $CREDENTIALS_DIRECTORY. For each
// absent file, systemd creates a file that contains only a placeholder word. The unit's
// SetCredential lines define that word.
const (
	secretsDir  = "/etc/smppbridge"
	placeholder = "missing"
)

// CheckPlaceholders returns an error if cfg uses a file that contains only the placeholder. The
// error names each such file. The argument dir is the value of $CREDENTIALS_DIRECTORY.
func CheckPlaceholders(cfg *configs.Node, dir string) error {
	var faults []error
	used := UsedFiles(cfg)
	for _, key := range slices.Sorted(maps.Keys(used)) {
		for _, file := range used[key] {
			if dir == "" || filepath.Dir(file) != filepath.Clean(dir) {
				continue
			}
			// A read error is ignored here. The code that loads the file reports the error
			// later.
			if content, _ := os.ReadFile(file); string(content) == placeholder {
				faults = append(faults, fmt.Errorf("%s: %s is missing: create it with mode 0600, then run `systemctl restart smppbridged`",
					key, filepath.Join(secretsDir, filepath.Base(file))))
			}
		}
	}
	return errors.Join(faults...)
}

// UsedFiles maps configuration keys to the paths that a node reads at startup. A path may be
// empty.
func UsedFiles(cfg *configs.Node) map[string][]string {
	peers := cfg.Cluster.TLS
	used := map[string][]string{"policy.file": {cfg.Policy.File}, "cluster.tls": {peers.CertFile, peers.KeyFile, peers.CAFile}}
	if c := cfg.Callback; c.Listen != "" && c.Secret == "" {
		used["callback.secret_file"] = []string{c.SecretFile}
	}
	if t := cfg.SMPP.TLS; t.Listen != "" {
		used["smpp.tls"] = []string{t.CertFile, t.KeyFile, t.ClientCA}
	}
	if t := cfg.HTTP.TLS; t.Used() {
		used["http.tls"] = []string{t.CertFile, t.KeyFile}
	}
	if t := cfg.API.TLS; cfg.API.Listen != "" {
		used["api.tls"] = []string{t.CertFile, t.KeyFile}
	}
	for name, c := range cfg.Credentials {
		used["credentials."+name] = []string{c.File, c.CAFile}
	}
	return used
}

// UsedPaths returns the distinct paths that a node reads, at startup or later, sorted.
func UsedPaths(cfg *configs.Node) []string {
	paths := []string{cfg.Notify.URLFile}
	if oidc := cfg.HTTP.OIDC; oidc.Issuer != "" {
		paths = append(paths, oidc.ClientSecretFile)
	}
	for _, used := range UsedFiles(cfg) {
		paths = append(paths, used...)
	}
	slices.Sort(paths)
	return slices.DeleteFunc(slices.Compact(paths), func(path string) bool { return path == "" })
}
