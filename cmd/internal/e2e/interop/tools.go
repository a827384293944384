package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// tools holds the paths of the third-party programs.
type tools struct {
	bearerbox, smsbox string // Kannel
	node, perl        string
	python            string // a Python that has smpplib, or ""
	haproxy           string
	dumpcap, tshark   string
	cache             string // directory in which the npm packages are installed
}

// nodePath returns the environment variable that lets Node.js find the npm packages.
func (t tools) nodePath() string { return "NODE_PATH=" + filepath.Join(t.cache, "node_modules") }

// findTools locates the tools. The error lists all missing ones.
func findTools(ctx context.Context, cache string) (tools, error) {
	t := tools{cache: cache, python: findSMPPLib(ctx)}
	var missing []string
	for _, p := range []struct {
		path         *string
		name, pkg    string
		version, out string // arguments for a test run, and its expected output
	}{
		{&t.bearerbox, "bearerbox", "kannel", "", ""},
		{&t.smsbox, "smsbox", "kannel", "", ""},
		{&t.haproxy, "haproxy", "haproxy", "", ""},
		{new(string), "curl", "curl", "", ""}, // A shell runs it.
		{&t.node, "node", "nodejs", "", ""},
		{&t.perl, "perl", "libnet-smpp-perl", "-MNet::SMPP -MJSON::PP -MEncode::GSM0338 -e print(42)", "42"},
		{&t.perl, "perl", "libnetsds-kannel-perl", "-MNetSDS::Kannel -e print(42)", "42"},
		{&t.dumpcap, "dumpcap", "tshark", "", ""},
		{&t.tshark, "tshark", "tshark", "--version", "TShark"},
	} {
		path, err := lookPath(p.name)
		if err == nil && p.version != "" {
			out, _ := exec.CommandContext(ctx, path, strings.Fields(p.version)...).Output()
			if !strings.Contains(string(out), p.out) {
				err = errors.New("incomplete")
			}
		}
		if err != nil {
			missing = append(missing, fmt.Sprintf("%s (Debian's %s)", p.name, p.pkg))
		}
		*p.path = path
	}
	for _, name := range []string{"smpp", "larvitsmpp"} {
		if _, err := os.Stat(filepath.Join(cache, "node_modules", name, "package.json")); err != nil {
			missing = append(missing, "npm's "+name+" in "+cache)
		}
	}
	if len(missing) > 0 {
		return t, fmt.Errorf("missing: %s; --install installs them (Debian, root)", strings.Join(missing, ", "))
	}
	return t, nil
}

// smpplibRequirement is the tested version of python-smpplib. This client is optional, because
// Debian does not package it.
const smpplibRequirement = "smpplib==2.2.4"

// findSMPPLib returns the Python that can import smpplib, or "".
func findSMPPLib(ctx context.Context) string {
	if exec.CommandContext(ctx, "python3", "-c", "import smpplib").Run() != nil {
		return ""
	}
	return "python3"
}

// lookPath searches PATH and then /usr/sbin.
func lookPath(name string) (string, error) {
	path, err := exec.LookPath(name)
	if err != nil {
		return exec.LookPath(filepath.Join("/usr/sbin", name))
	}
	return path, nil
}

// install installs the missing tools from Debian and npm.
func install(ctx context.Context, cache string) error {
	if err := os.MkdirAll(cache, 0o755); err != nil {
		return err
	}
	for _, name := range []string{"package.json", "package-lock.json"} {
		if _, err := unpack(name, cache); err != nil {
			return err
		}
	}
	script, err := unpack("install.sh", cache)
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, "bash", script, cache)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("install: %w", err)
	}
	return nil
}
