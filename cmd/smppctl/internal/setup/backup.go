package setup

import (
	"os"
	"path/filepath"
	"slices"

	"smppbridge/cmd/internal/policytext"
	"smppbridge/configs"
)

// NamedFiles returns the existing files that a configuration names, inside and outside its folder.
// The paths in n must not be resolved.
func NamedFiles(file string, n *configs.Node) (inside, outside []string) {
	m := Member{File: file}
	var paths []string
	for _, key := range fileKeys(n) {
		paths = append(paths, m.path(key.value))
	}
	if n.Policy.File != "" {
		paths = append(paths, m.path(n.Policy.File))
	}
	slices.Sort(paths)
	for _, path := range slices.Compact(paths) {
		_, err := os.Stat(path)
		switch {
		case os.IsNotExist(err):
		case isInside(filepath.Dir(file), path):
			inside = append(inside, path)
		default:
			outside = append(outside, path)
		}
	}
	return inside, outside
}

// DisableBootstrap sets cluster.bootstrap: false. The file keeps its comments, owner and mode.
func DisableBootstrap(file string) error {
	m := Member{File: file}
	if err := m.read(); err != nil {
		return err
	}
	e := editor{text: m.text}
	e.setYAML(policytext.Path{"cluster", "bootstrap"}, "false")
	if _, err := e.parse(file); err != nil {
		return err
	}
	target, p, err := m.configPermissions()
	if err != nil {
		return err
	}
	return replaceFile(target, []byte(e.text), p)
}
