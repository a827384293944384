package nodefiles

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"smppbridge/configs"
)

// A RestartCheck tells whether a running node's files would let it start again. It runs inside the
// node, so it has the service's user, sandbox and environment.
type RestartCheck struct {
	file    string        // the configuration
	started *configs.Node // its settings at the start
	copies  string        // the directory of systemd's copies of credentials, or ""
	pipes   []string      // the paths that were pipes at the start
	sources []string      // the files beside the configuration that had a copy and content at the start
}

// NewRestartCheck returns the check for a node that starts with cfg, which it has read from file.
// It returns nil if that file cannot be read again.
func NewRestartCheck(file string, cfg *configs.Node) *RestartCheck {
	if !isRegular(file) {
		return nil
	}
	r := &RestartCheck{file: file, started: cfg}
	// Without LoadCredential, an operator may have set the variable to the originals' directory.
	if dir := os.Getenv("CREDENTIALS_DIRECTORY"); !IsSameFile(dir, filepath.Dir(file)) {
		r.copies = dir
	}
	for _, path := range UsedPaths(withoutOIDC(*cfg)) {
		if isPipe(path) {
			r.pipes = append(r.pipes, path)
		}
		source := r.sourceOf(path)
		if info, err := os.Stat(source); err == nil && info.Size() > 0 {
			r.sources = append(r.sources, source)
		}
	}
	return r
}

// Run rereads the files, and returns the faults that would stop the next start. It blocks for as long
// as a file does. The argument is the policy that the node uses.
func (r *RestartCheck) Run(inUse *configs.Policy) error {
	cfg, err := configs.LoadNode(r.file)
	if err != nil {
		return err
	}
	cfg = withoutOIDC(*cfg)
	c := checker{isEnvironmentKnown: r.isEnvironmentKnown}
	if err := CheckActivePolicy(cfg, inUse); err != nil {
		c.faults = append(c.faults, fmt.Errorf("the active policy does not fit %s: %w", r.file, err))
	}
	if !cfg.Policy.Follow {
		cfg.Policy.File = ""
	}
	for _, path := range UsedPaths(cfg) {
		source := r.sourceOf(path)
		// An up-to-date copy is checked, because the console's and the cluster's keys are usually
		// copies, and their certificates would be skipped with them.
		getsNewCopy := source != "" && !hasSameContent(source, path)
		isReadOnce := isPipe(path) || slices.Contains(r.pipes, path)
		if getsNewCopy || isReadOnce {
			c.pending = append(c.pending, path)
		}
		if slices.Contains(r.sources, source) && isMissingOrEmpty(source) {
			c.faults = append(c.faults, fmt.Errorf("%s is missing or empty, and systemd copies it at each start", source))
		}
	}
	return c.check(cfg)
}

// withoutOIDC removes the OIDC secret from the files to check. Only a login reads it, so it cannot stop a start.
func withoutOIDC(cfg configs.Node) *configs.Node {
	cfg.HTTP.OIDC.Issuer = ""
	return &cfg
}

// isEnvironmentKnown reports whether this process's environment decides if the credentials work. A new
// entry may come with new variables, but the default chain is also what remains of a deleted entry.
func (r *RestartCheck) isEnvironmentKnown(name string, cred configs.Credential) bool {
	isUnchanged := cred == r.started.Credentials[name]
	isDefaultChain := name == configs.DefaultCredential && cred.Source == "chain"
	return isUnchanged || isDefaultChain
}

// sourceOf returns the usual source of one of systemd's copies, or "" for any other path.
func (r *RestartCheck) sourceOf(path string) string {
	name, err := filepath.Rel(r.copies, path)
	if r.copies == "" || err != nil || !filepath.IsLocal(name) {
		return ""
	}
	return filepath.Join(filepath.Dir(r.file), name)
}

// isMissingOrEmpty ignores permissions, because systemd reads a source as root.
func isMissingOrEmpty(path string) bool {
	info, err := os.Stat(path)
	if err != nil {
		return errors.Is(err, fs.ErrNotExist)
	}
	return info.Size() == 0
}

func hasSameContent(a, b string) bool {
	if !isRegular(a) || !isRegular(b) {
		return false
	}
	contentA, errA := os.ReadFile(a)
	contentB, errB := os.ReadFile(b)
	return errA == nil && errB == nil && bytes.Equal(contentA, contentB)
}

func isRegular(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

func isPipe(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().Type() == fs.ModeNamedPipe
}

// IsSameFile reports whether two paths lead to one existing file or folder.
func IsSameFile(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(infoA, infoB)
}
