package node

import (
	"context"
	"os"
	"path/filepath"

	"smppbridge/cmd/internal/adminapi"
)

// linkSocket lets smppctl find the admin socket of a node that runs from a user's folder, so that the
// user needs neither a login nor a flag. The link stands for the default address, so only the node
// that holds that address may have it.
func (n *Node) linkSocket(ctx context.Context) error {
	if n.opts.SocketLink == "" {
		return nil
	}
	if err := n.updateSocketLink(); err != nil {
		n.log.WarnContext(ctx, "cannot link the admin socket, so smppctl needs its path in --http", "err", err)
	}
	return nil
}

func (n *Node) updateSocketLink() error {
	link := n.opts.SocketLink
	socket, err := filepath.Abs(filepath.Join(n.opts.DataDir, adminapi.SocketName))
	if err != nil {
		return err
	}
	target, _ := os.Readlink(link) // A missing link has no target.
	isLinked := target == socket
	isDefault := adminapi.CoversDefaultAddr(n.HTTPAddr.String())
	switch {
	case isLinked == isDefault:
		return nil
	case isLinked:
		return os.Remove(link)
	}
	if err := os.MkdirAll(filepath.Dir(link), 0o700); err != nil {
		return err
	}
	_ = os.Remove(link) // Symlink reports a link that remains.
	return os.Symlink(socket, link)
}
