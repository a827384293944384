package node

import (
	"fmt"
	"slices"

	"smppbridge/bridge/provider/aliyun"
	"smppbridge/cmd/internal/host/nodefiles"
	"smppbridge/configs"
)

// setQueues tells the queue reader which Alibaba Cloud message queues to read.
//
// It does nothing if the queues are unchanged, because setting them restarts the reader. A
// restart delays the messages that the reader was processing: a queue offers a received message
// again only after a timeout.
func (n *Node) setQueues(p *configs.Policy) error {
	if n.queuesRead != nil && slices.Equal(p.Queues, n.queuesRead) {
		return nil
	}
	list := make([]aliyun.Queue, 0, len(p.Queues))
	for i := range p.Queues {
		q := &p.Queues[i]
		creds := n.opts.Credentials[q.Credentials]
		if creds == nil {
			return fmt.Errorf("queue %s: the node's configuration has no credentials %q", q.Name, q.Credentials)
		}
		list = append(list, nodefiles.AliyunQueue(q, creds))
	}
	if err := n.queues.Set(list); err != nil {
		return err
	}
	n.queuesRead = slices.Clone(p.Queues)
	return nil
}
