package doctor

import (
	"context"
	"slices"

	"smppbridge/bridge/provider/aliyun"
	"smppbridge/configs"
)

// A Node is the policy and the keys of a node, which may be running or not.
type Node struct {
	Policy  *configs.Policy // the policy in force, or else the file's; nil if both are unknown
	Running bool

	d      *doctor
	chains map[string]keyChain
	stop   func()
}

// Open reads a node's files as Run does. The caller must call Close.
func Open(ctx context.Context, o Options) *Node {
	d := &doctor{Options: o}
	n := &Node{d: d}
	if d.checkConfiguration() {
		d.useNodeNetwork(ctx)
		d.checkPolicy()
		d.checkNode(ctx)
		d.comparePolicy(ctx)
		n.Policy, n.Running, n.chains = d.policy, d.running.DataDir != "", d.checkSecrets()
	}
	n.stop = renewKeys(ctx, n.chains)
	return n
}

// Keys returns the credentials of that name, or nil if they cannot be used.
func (n *Node) Keys(ctx context.Context, name string) aliyun.Credentials {
	p := probe{Options: n.d.Options, keys: n.chains[name][name]}
	p.Name, p.Credentials = "credentials."+name, name
	if p.keys == nil || !p.awaitKey(ctx) {
		n.d.findings = append(n.d.findings, p.findings...)
		return nil
	}
	return p.keys
}

// Faults returns the warnings and failures so far. They explain a missing policy or missing keys.
func (n *Node) Faults() []Finding {
	return slices.DeleteFunc(slices.Clone(n.d.findings), func(f Finding) bool { return f.Result == OK })
}

// Close stops the renewal of temporary keys.
func (n *Node) Close() { n.stop() }
