package cluster

import "context"

// Answer registers h as the handler for a subject. A subject names a type of request. The node
// refuses requests for a subject that has no handler yet.
func (n *Node) Answer(subject string, h func(ctx context.Context, from string, request []byte) ([]byte, error)) {
	n.mesh.Handle(subject, h)
}

// Ask sends a request to a node, which may be this node, and returns the answer. After an error
// it is unknown whether the request was executed. The maximum size of a request or an answer is
// 1 MiB.
func (n *Node) Ask(ctx context.Context, node, subject string, request []byte) ([]byte, error) {
	return n.mesh.Ask(ctx, node, subject, request)
}
