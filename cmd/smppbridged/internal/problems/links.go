package problems

import (
	"context"
	"fmt"
	"strings"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/alerts"
)

// A missingLinks value lists the running voters that one node cannot connect to.
type missingLinks struct {
	Node    string            `json:"node"`
	Members []adminapi.Member `json:"members"` // only with ID and Addr
}

// Key implements gather.Item.
func (l missingLinks) Key() string { return l.Node }

func (m *Monitor) ownMissingLinks(context.Context, struct{}) ([]missingLinks, error) {
	own := missingLinks{Node: m.opts.Cluster.ID()}
	for _, member := range m.opts.Cluster.Members() {
		if member.Unreachable {
			own.Members = append(own.Members, adminapi.Member{ID: member.ID, Addr: member.Addr})
		}
	}
	if len(own.Members) == 0 {
		return nil, nil
	}
	return []missingLinks{own}, nil
}

// linkFindings asks the members for their missing links. A silent member counts as connected.
func (m *Monitor) linkFindings(ctx context.Context) (list []finding) {
	ctx, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()
	nodes, _ := m.links.Collect(ctx, struct{}{})
	for _, l := range nodes {
		var names []string
		for _, member := range l.Members {
			names = append(names, fmt.Sprintf("%s (%s)", member.ID, member.Addr))
		}
		f := newFinding(alerts.LinkMissing.Conditions[0], l.Node, float64(len(names)), time.Time{})
		f.English = strings.ReplaceAll(f.English, "{members}", strings.Join(names, ", "))
		f.Chinese = strings.ReplaceAll(f.Chinese, "{members}", strings.Join(names, "、"))
		list = append(list, f)
	}
	return list
}
