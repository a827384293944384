package cluster

import (
	"context"
	"errors"
	"strings"
	"testing"

	"smppbridge/cluster/internal/advice"
	"smppbridge/cluster/testdata/faketime"
	"smppbridge/store"
)

// Before the leader adds a node, it asks for that node's status. The leader must refuse a node
// with the wrong id, incompatible data or an outdated version.
func TestWhoMayJoin(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, nil)
		s.start()
		eventually(t, "the cluster to reach the latest version", func() bool { return s.store.ClusterVersion() == store.Version })
		other := newTestNode(t, func(c *Config) { c.NodeID, c.Bootstrap = "n2", false })
		if err := other.try(); err != nil {
			t.Fatal(err)
		}
		own, epoch, lineage := s.store.ClusterID(), s.store.Epoch(), s.store.Lineage()
		ours := nodeStatus{node: "n2", version: store.Version, cluster: own, epoch: epoch, lineage: lineage}
		leads, alone := ours, ours
		leads.leads, alone.alone = true, true
		tests := []struct {
			name   string
			status nodeStatus
			says   string // substring of the expected error, or "" for success
		}{
			{"another id", nodeStatus{node: "n3", version: store.Version}, "is n3"},
			{"member of another cluster", nodeStatus{node: "n2", version: store.Version, cluster: own + "x", epoch: epoch, lineage: lineage},
				"is of another cluster"},
			{"data from before a recovery", nodeStatus{node: "n2", version: store.Version, cluster: own, epoch: epoch - 1, lineage: lineage}, "from before a recovery"},
			{"separate cluster with the same id", nodeStatus{node: "n2", version: store.Version, cluster: own, epoch: epoch}, "by itself"},
			{"leader of a copy of the cluster", leads, "leads a copy of this cluster: " + advice.CompareSides},
			{"only voter of a copy of the cluster", alone, "leads a copy"},
			{"a removed node", ours, ""},
			{"bootstrapped separately", nodeStatus{node: "n2", version: store.Version, founded: true}, "of its own"},
			{"an older version", nodeStatus{node: "n2", version: store.Version - 1}, "upgrade the node"},
			{"a new node", nodeStatus{node: "n2", version: store.Version}, ""},
		}
		for _, test := range tests {
			other.node.Answer(subjectStatus, func(context.Context, string, []byte) ([]byte, error) { return test.status.encode(), nil })
			var err error
			eventually(t, "an answer to the probe", func() bool {
				err = s.node.probe(context.Background(), "n2", other.node.Addr())
				return err == nil || !strings.Contains(err.Error(), "no answer")
			})
			if test.says == "" && err != nil {
				t.Errorf("%s: probe = %v, want nil", test.name, err)
			}
			if test.says != "" && (!errors.Is(err, ErrRefused) || !strings.Contains(err.Error(), test.says)) {
				t.Errorf("%s: probe = %v, want ErrRefused containing %q", test.name, err, test.says)
			}
		}
	})
}
