package node

import (
	"context"
	"encoding/json"
	"errors"

	"smppbridge/bridge/feature/quality"
	"smppbridge/cmd/internal/adminapi"
)

// subjectRoutes is the name of a request between nodes. The request asks the leader for the
// state of the SMS routes, and has no body. The response is adminapi.Routes as JSON.
const subjectRoutes = "routes"

var errNotSending = errors.New("this node is not the leader")

// answerRoutes handles a subjectRoutes request from any node.
func (n *Node) answerRoutes(context.Context, string, []byte) ([]byte, error) {
	routes, ok := n.Bridge.Routes()
	if !ok {
		return nil, errNotSending
	}
	return json.Marshal(adminapi.Routes{Leader: n.opts.NodeID, Routes: routes})
}

func (n *Node) askRoutes(ctx context.Context, leader string) ([]byte, error) {
	return n.Cluster.Ask(ctx, leader, subjectRoutes, nil)
}

func qualityOptions(n *Node) quality.Options {
	o := quality.Options{Updates: n.opts.QualityUpdates}
	if n.Journal != nil {
		o.Journal = n.Journal
	}
	return o
}
