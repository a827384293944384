package setup

import (
	"errors"
	"io/fs"
	"maps"
	"net"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/configs"
)

const credentialsPrefix = "$CREDENTIALS_DIRECTORY/"

// A Bundle holds a new node's configuration, and the files that it names.
type Bundle struct {
	Config string
	Files  map[string][]byte // by their names in the folder

	// MemberFollows is true if the member follows a policy file. The new node does not, because its
	// copy of that file would soon be outdated.
	MemberFollows bool
}

// A fileKey is a key of the configuration that names a file to read.
type fileKey struct {
	path   policytext.Path
	value  string
	secret bool
}

// fileKeys lists the keys that name a file, except policy.file.
func fileKeys(n *configs.Node) (keys []fileKey) {
	add := func(secret bool, value string, path ...string) {
		if value != "" {
			keys = append(keys, fileKey{path, value, secret})
		}
	}
	add(true, n.Callback.SecretFile, "callback", "secret_file")
	for _, name := range slices.Sorted(maps.Keys(n.Credentials)) {
		add(true, n.Credentials[name].File, "credentials", name, "file")
		add(false, n.Credentials[name].CAFile, "credentials", name, "ca_file")
	}
	add(false, n.Cluster.TLS.CertFile, "cluster", "tls", "cert_file")
	add(true, n.Cluster.TLS.KeyFile, "cluster", "tls", "key_file")
	add(false, n.Cluster.TLS.CAFile, "cluster", "tls", "ca_file")
	add(false, n.SMPP.TLS.CertFile, "smpp", "tls", "cert_file")
	add(true, n.SMPP.TLS.KeyFile, "smpp", "tls", "key_file")
	add(false, n.SMPP.TLS.ClientCA, "smpp", "tls", "client_ca")
	add(false, n.API.TLS.CertFile, "api", "tls", "cert_file")
	add(true, n.API.TLS.KeyFile, "api", "tls", "key_file")
	add(false, n.HTTP.TLS.CertFile, "http", "tls", "cert_file")
	add(true, n.HTTP.TLS.KeyFile, "http", "tls", "key_file")
	add(true, n.HTTP.OIDC.ClientSecretFile, "http", "oidc", "client_secret_file")
	add(true, n.Notify.URLFile, "notify", "url_file")
	return keys
}

// Bundle returns the member's configuration as the new node needs it.
func (m *Member) Bundle(id, advertise string) (Bundle, error) {
	e := editor{text: m.text}
	e.set("node_id", id)
	host, _, _ := net.SplitHostPort(advertise)
	for key, addr := range adminapi.ListenersOf(m.Node) {
		if namesMachine(addr) {
			e.set(key, net.JoinHostPort(host, portOf(addr)))
		}
	}
	e.set("cluster.listen", advertise)
	e.set("cluster.advertise", advertise)
	e.setYAML(policytext.Path{"cluster", "bootstrap"}, "false")
	e.set("policy.file", "")
	e.remove("policy.follow")
	e.remove("policy.watch")
	if log := m.Node.MessageLog.File; isInside(filepath.Dir(m.File), log) || isInside(m.Node.DataDir, log) {
		e.set("message_log.file", "") // These folders can have other paths on the new machine.
	}
	files, err := m.gatherFiles(&e)
	if err != nil {
		return Bundle{}, err
	}
	_, err = e.parse(m.File)
	return Bundle{Config: e.text, Files: files, MemberFollows: m.Node.Policy.Follow}, err
}

var unusualCharacter = regexp.MustCompile(`^[^\w]|[^\w.-]`)

// gatherFiles reads the files that the configuration names inside its folder. They get plain
// names, and secrets become systemd's credentials. Other paths stay, and the new machine checks them.
func (m *Member) gatherFiles(e *editor) (map[string][]byte, error) {
	dir, keys := filepath.Dir(m.File), fileKeys(m.Node)
	files, names := map[string][]byte{}, map[string]string{}
	for _, key := range keys {
		path := m.path(key.value)
		content, err := []byte(nil), fs.ErrNotExist
		if isInside(dir, path) {
			content, err = m.content(key.value)
		}
		if errors.Is(err, fs.ErrNotExist) {
			continue
		} else if err != nil {
			return nil, err
		}
		if names[path] == "" {
			relative, _ := filepath.Rel(dir, path) // The path is inside.
			name := unusualCharacter.ReplaceAllString(relative, "_")
			for files[name] != nil || !isFileName(name) {
				name += "_"
			}
			names[path], files[name] = name, content
		}
		value := names[path]
		if slices.ContainsFunc(keys, func(k fileKey) bool { return k.secret && m.path(k.value) == path }) {
			value = credentialsPrefix + value
		}
		if value != key.value {
			e.setYAML(key.path, policytext.Quote(value))
		}
	}
	return files, nil
}

// isFileName reports whether a bundle may have a file of this name. The name is then safe in the
// folder, and in a line of a systemd unit.
func isFileName(name string) bool {
	return name != "" && name != ConfigFile && name != "data" && !unusualCharacter.MatchString(name)
}

func isInside(dir, path string) bool {
	relative, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(relative)
}

// namesMachine reports whether a listener's address is valid only on one machine.
func namesMachine(addr string) bool {
	host, _, _ := net.SplitHostPort(addr)
	return host != "" && !net.ParseIP(host).IsUnspecified() && !isLoopback(addr)
}

func isLoopback(addr string) bool {
	host, _, _ := net.SplitHostPort(addr)
	return strings.EqualFold(host, "localhost") || net.ParseIP(host).IsLoopback()
}
