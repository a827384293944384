package clustercmd

import (
	"context"
	"errors"
	"slices"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppctl/internal/cli"
)

// A survey is the list of the members, together with what each says about itself.
type survey struct {
	adminapi.Cluster
	readiness []adminapi.Readiness
}

func takeSurvey(ctx context.Context, node adminapi.Client) (s survey, err error) {
	if s.readiness, err = adminapi.ListReadiness.Call(ctx, node, adminapi.Empty{}, nil); err != nil {
		return s, err
	}
	s.Cluster, err = adminapi.GetCluster.Call(ctx, node, adminapi.Empty{}, nil)
	return s, err
}

func (s *survey) of(id string) adminapi.Readiness {
	if i := slices.IndexFunc(s.readiness, func(r adminapi.Readiness) bool { return r.Node == id }); i >= 0 {
		return s.readiness[i]
	}
	return adminapi.Readiness{Node: id, Ready: noResponse}
}

// unreachedLeader returns the leader if a member cannot connect to it, and otherwise nil.
func (s *survey) unreachedLeader(id string) *adminapi.Member {
	if slices.Contains(s.of(id).Unreachable, s.Leader) {
		return s.Member(s.Leader)
	}
	return nil
}

// A memberLink is one direction between two members.
type memberLink struct{ from, to adminapi.Member }

// badLinks returns the voters' links that are missing, and those that cannot be judged yet.
func (s *survey) badLinks() (missing, unknown []memberLink) {
	voters := votersOf(&s.Cluster)
	for _, from := range voters {
		own := s.of(from.ID)
		for _, to := range voters {
			switch {
			case slices.Contains(own.Unreachable, to.ID):
				missing = append(missing, memberLink{from, to})
			case slices.Contains(own.Unheard, to.ID) && s.of(to.ID).Ready != noResponse:
				unknown = append(unknown, memberLink{from, to})
			}
		}
	}
	return missing, unknown
}

func votersOf(c *adminapi.Cluster) []adminapi.Member {
	return slices.DeleteFunc(slices.Clone(c.Members), func(m adminapi.Member) bool { return !m.Voter })
}

func isOnlyVoter(c *adminapi.Cluster) bool {
	voters := votersOf(c)
	return len(voters) == 1 && voters[0].ID == c.Node
}

// hasVote succeeds if the node votes and accepts messages.
func (a *clusterAdd) hasVote(s *survey, n newNode) error {
	m, state := s.Member(n.id), s.of(n.id).Ready
	votes := m != nil && m.Addr == n.addr && m.Voter
	switch leader := s.unreachedLeader(n.id); {
	case votes && state == "ready":
		return nil
	case votes || leader == nil:
		return a.fail("no_vote", n.id, state)
	case isOnlyVoter(&s.Cluster):
		return a.fail("or_advertise", a.text("no_way_back", n.id, leader.ID, leader.Addr))
	default:
		return a.fail("no_way_back", n.id, leader.ID, leader.Addr)
	}
}

// concerns reports whether one end of the link is a node of this command.
func (a *clusterAdd) concerns(l memberLink) bool {
	return slices.ContainsFunc(a.nodes, func(n newNode) bool { return n.id == l.from.ID || n.id == l.to.ID })
}

// canJudge succeeds if a new node lacks a link, or if all have their votes and links. It announces
// each vote once.
func (a *clusterAdd) canJudge(s *survey) error {
	missing, unknown := s.badLinks()
	if slices.ContainsFunc(missing, a.concerns) {
		return nil
	}
	for i, n := range a.nodes {
		if err := a.hasVote(s, n); err != nil {
			return err
		}
		if i == a.announced {
			a.announced++
			a.say("vote", n.id)
		}
	}
	if i := slices.IndexFunc(unknown, a.concerns); i >= 0 {
		return a.fail("link_unknown", unknown[i].from.ID, unknown[i].to.ID, unknown[i].to.Addr)
	}
	return nil
}

// judge says what the cluster survives. It fails if a new node lacks a link. The troubles of other
// members are only named.
func (a *clusterAdd) judge(s *survey) error {
	missing, unknown := s.badLinks()
	var faults []error
	var doubts []string
	for _, l := range slices.Concat(missing, unknown) {
		line := a.text("link_missing", l.from.ID, l.to.ID, l.to.Addr)
		if a.concerns(l) {
			faults = append(faults, errors.New(line))
		} else {
			doubts = append(doubts, line)
		}
	}
	for _, m := range s.Members {
		switch state := s.of(m.ID).Ready; {
		case state == noResponse:
			doubts = append(doubts, a.text("member_silent", m.ID))
		case state != "ready":
			doubts = append(doubts, a.text("member_unready", m.ID, state))
		case !m.Voter:
			doubts = append(doubts, a.text("no_vote", m.ID, state))
		}
	}
	for _, doubt := range doubts {
		a.cmd.PrintErrln(cli.Translate(a.cmd, "cluster.warning", doubt))
	}
	if len(faults) > 0 {
		return a.fail("open_ports", errors.Join(faults...))
	}
	if len(doubts) == 0 && len(s.Members) >= 3 {
		a.say("survives")
	}
	return nil
}
