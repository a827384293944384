// Package nodeprocess finds the process of a running node, so that smppctl can reach the providers in
// the same way. The service has its own proxy and CA variables, and sudo does not pass on the operator's.
package nodeprocess

import (
	"context"
	"fmt"
	"net"
	"os"
	"strings"
)

// networkVariables decide how a process reaches the providers.
var networkVariables = []string{"HTTPS_PROXY", "https_proxy", "HTTP_PROXY", "http_proxy", "NO_PROXY", "no_proxy", "SSL_CERT_FILE", "SSL_CERT_DIR"}

// A Process is that of a running node.
type Process struct {
	PID int               // 0 if it is unknown
	Env map[string]string // nil if it is unknown
}

// Find returns the process that listens on an admin socket.
func Find(ctx context.Context, socket string) (Process, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "unix", socket)
	if err != nil {
		return Process{}, err
	}
	defer conn.Close()
	pid := peerPID(conn.(*net.UnixConn))
	return Process{PID: pid, Env: environmentOf(pid)}, nil
}

// environmentOf returns the variables of a process, or nil if they cannot be read.
func environmentOf(pid int) map[string]string {
	content, err := os.ReadFile(fmt.Sprintf("/proc/%d/environ", pid))
	if err != nil {
		return nil
	}
	env := map[string]string{}
	for entry := range strings.SplitSeq(string(content), "\x00") {
		name, value, _ := strings.Cut(entry, "=")
		env[name] = value
	}
	return env
}

// UseNetwork replaces this process's proxy and CA variables with the node's, if those are known. It must
// precede the first TLS connection, because Go loads the CAs only once.
func (p Process) UseNetwork() {
	if p.Env == nil {
		return
	}
	for _, name := range networkVariables {
		_ = os.Setenv(name, p.Env[name]) // A value from an environment is always valid.
	}
}

// CompleteNetwork is like UseNetwork, but keeps each variable that this process has in either spelling.
func (p Process) CompleteNetwork() {
	own := map[string]bool{}
	for _, name := range networkVariables {
		if _, isSet := os.LookupEnv(name); isSet {
			own[strings.ToUpper(name)] = true
		}
	}
	for _, name := range networkVariables {
		if !own[strings.ToUpper(name)] && p.Env[name] != "" {
			_ = os.Setenv(name, p.Env[name]) // A value from an environment is always valid.
		}
	}
}
