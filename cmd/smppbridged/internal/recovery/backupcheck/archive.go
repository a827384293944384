package backupcheck

import (
	"archive/tar"
	"bytes"
	"io"
	"os"
	"path"
	"slices"
	"strings"

	"smppbridge/cmd/internal/host/nodefiles"
	"smppbridge/cmd/internal/host/runas"
	"smppbridge/configs"
	"smppbridge/configs/i18n"
)

// A tar file consists of blocks, and ends with two blocks of zeros.
const (
	blockSize   = 512
	endMarkSize = 2 * blockSize
)

// An Archive is what a test needs to know of config.tar.
type Archive struct {
	Journal configs.Journal
	Lacks   []string // the node's files that are not in the archive
}

type entry struct {
	name    string
	isDir   bool
	content []byte
}

// ReadArchive reads config.tar in memory, so that no credential reaches a disk.
func ReadArchive(file string) (Archive, error) {
	raw, err := os.ReadFile(file)
	if err != nil {
		return Archive{}, err
	}
	entries, isWhole := unpack(raw)
	if !isWhole || len(entries) == 0 {
		return Archive{}, i18n.Errorf("the archive is truncated or damaged")
	}
	// An archive begins with the configuration file, or with the package's folder.
	config := entries[0]
	if config.isDir {
		for i := range entries { // The full name tells that folder from others, such as /srv/smppbridge.
			entries[i].name = path.Join("etc", entries[i].name)
		}
		name := path.Join(entries[0].name, path.Base(runas.ServiceConfig))
		i := slices.IndexFunc(entries, func(e entry) bool { return e.name == name })
		if i < 0 { // The node may use another file of that folder.
			return Archive{Journal: configs.DefaultNode().Journal, Lacks: []string{runas.ServiceConfig}}, nil
		}
		config = entries[i]
	}
	node, err := configs.ParseNode(config.name, config.content)
	if err != nil {
		return Archive{}, err
	}
	indexOf := func(named string) int {
		return slices.IndexFunc(entries, func(e entry) bool { return e.is(named, path.Dir(config.name)) })
	}
	// A node keeps running after a bad edit of its policy file. A restored node does not start if it
	// follows that file, or cannot use its stored policy.
	// A policy directory is not checked, because it can only be read from a disk.
	if i := indexOf(node.Policy.File); i >= 0 && !entries[i].isDir {
		if _, _, err := nodefiles.CheckPolicy(node, entries[i].name, entries[i].content); err != nil {
			return Archive{}, err
		}
	}
	isArchived := func(named string) bool { return indexOf(named) >= 0 }
	return Archive{Journal: node.Journal, Lacks: slices.DeleteFunc(nodefiles.UsedPaths(node), isArchived)}, nil
}

func unpack(raw []byte) (entries []entry, isWhole bool) {
	unread := bytes.NewBuffer(raw)
	archive := tar.NewReader(unread)
	for {
		rest := unread.Bytes()
		header, err := archive.Next()
		if err != nil {
			// Package tar also reports a clean end if the file is cut off or zeroed between two entries.
			hasEndMark := len(rest) >= endMarkSize && len(bytes.Trim(rest, "\x00")) == 0
			return entries, hasEndMark && len(raw)%blockSize == 0
		}
		content, err := io.ReadAll(archive)
		if err != nil {
			return nil, false
		}
		entries = append(entries, entry{path.Clean(header.Name), header.Typeflag == tar.TypeDir, content})
	}
}

// is reports whether a path of the configuration means e. Of an absolute path, only the end is
// compared, because the archive does not record its root.
func (e entry) is(named, configDir string) bool {
	if path.IsAbs(named) {
		return strings.HasSuffix(path.Clean(named), "/"+e.name)
	}
	if configs.IsUnresolved(named) { // systemd's credentials lie beside the configuration.
		_, named, _ = strings.Cut(named, "/")
	}
	return e.name == path.Join(configDir, named)
}
