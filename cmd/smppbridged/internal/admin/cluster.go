package admin

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppbridged/internal/process/drain"
	"smppbridge/store"
)

const membersWithin = 30 * time.Second // timeout of a membership change

func (s *Server) clusterStatus(r request, _ empty) (adminapi.Cluster, error) {
	c := adminapi.Cluster{
		Node: s.Config.NodeID, Addr: s.Cluster.Addr(), Ready: textOf(r, s.Ready(), "ready"),
		ClusterID: s.Store.ClusterID(), Epoch: s.Store.Epoch(), Lineage: s.Store.Lineage().String(), Version: s.Store.ClusterVersion(), Supported: store.Version,
		Leader: s.Cluster.LeaderID(), Term: s.Cluster.Figures().Term, InTouch: s.Cluster.InTouch(),
		Members: []adminapi.Member{},
	}
	for _, m := range s.Cluster.Members() {
		heard := m.Heard.Milliseconds()
		if m.Heard < 0 {
			heard = -1
		}
		c.Members = append(c.Members, adminapi.Member{
			ID: m.ID, Addr: m.Addr, Voter: m.Voter, Leader: m.Leader,
			HeardMS: heard, Applied: m.Applied, Version: m.Version, ClockMS: m.Clock.Milliseconds(),
		})
	}
	return c, nil
}

func (s *Server) readiness(r request, _ empty) ([]adminapi.Readiness, error) {
	return s.Drainer.Readiness(r.Context()), nil
}

var (
	errNoNode    = badRequest("node_missing")
	errStrayAddr = badRequest("stray_addr")
)

func (s *Server) addMember(r request, req adminapi.MemberRequest) (out adminapi.ChangedMember, err error) {
	if req.Node == "" {
		return out, errNoNode
	}
	if host, port, err := net.SplitHostPort(req.Addr); err != nil || port == "0" || port == "" || host == "" {
		return out, badRequest("bad_addr", strconv.Quote(req.Addr))
	}
	return s.changeMember(r, req.Node, func(ctx context.Context) error { return s.Cluster.Join(ctx, req.Node, req.Addr) })
}

func (s *Server) removeMember(r request, req adminapi.MemberRequest) (out adminapi.ChangedMember, err error) {
	switch {
	case req.Node == "":
		return out, errNoNode
	case req.Addr != "":
		return out, errStrayAddr
	}
	return s.changeMember(r, req.Node, func(ctx context.Context) error { return s.Cluster.Remove(ctx, req.Node) })
}

func (s *Server) changeMember(r request, node string, change func(context.Context) error) (out adminapi.ChangedMember, err error) {
	ctx, cancel := context.WithTimeout(r.Context(), membersWithin)
	defer cancel()
	if err := change(ctx); err != nil {
		s.Log.WarnContext(ctx, "members not changed", "path", r.URL.Path, "member", node, "err", err)
		return out, err
	}
	s.Log.InfoContext(ctx, "members changed", "path", r.URL.Path, "member", node)
	return adminapi.ChangedMember{Node: node}, nil
}

// transfer makes the requested node the leader. The default is the most up-to-date member.
func (s *Server) transfer(r request, req adminapi.MemberRequest) (out adminapi.Leader, err error) {
	if req.Addr != "" {
		return out, errStrayAddr
	}
	ctx, cancel := context.WithTimeout(r.Context(), membersWithin)
	defer cancel()
	err = s.Cluster.Transfer(ctx, req.Node)
	return adminapi.Leader{Leader: s.Cluster.LeaderID()}, err
}

// leave makes this node drain its sessions, leave the cluster and exit. The shutdown cannot be
// undone, so leave first checks that the leader will allow the node to leave.
func (s *Server) leave(r request, _ empty) (out adminapi.Left, err error) {
	self := s.Config.NodeID
	if members := s.Cluster.Members(); len(members) == 1 && members[0].ID == self {
		return out, wording.Refuse(http.StatusConflict, "only_member")
	}
	if err := s.Ready(); err != nil && !errors.Is(err, drain.ErrDrained) {
		return out, adminapi.WithCause(http.StatusServiceUnavailable, "cannot_leave", fmt.Errorf("this node cannot leave, because it is not ready: %w", err))
	}
	ctx, cancel := context.WithTimeout(r.Context(), membersWithin)
	defer cancel()
	if err := s.Cluster.CheckLeave(ctx); err != nil {
		s.Log.WarnContext(ctx, "members not changed", "path", r.URL.Path, "member", self, "err", err)
		return out, err
	}
	s.Log.InfoContext(r.Context(), "asked to leave the cluster")
	err = s.Leave(r.Context())
	if r.Context().Err() != nil {
		return out, nil // The client is gone, but the node goes on leaving. The audit log must not show a failure.
	}
	return adminapi.Left{Left: self}, adminapi.WithCause(http.StatusConflict, "cluster_state", err)
}

func (s *Server) drainStatus(request, empty) (adminapi.Drain, error) { return s.Drainer.Status(), nil }

func (s *Server) drain(r request, req adminapi.DrainRequest) (out adminapi.Drain, err error) {
	if req.GraceMS < 0 || req.GraceMS > time.Hour.Milliseconds() {
		return out, badRequest("bad_grace")
	}
	err = s.Drainer.Start(r.Context(), time.Duration(req.GraceMS)*time.Millisecond, req.Force)
	return s.Drainer.Status(), withStatus(http.StatusConflict, "cluster_state", err)
}

func (s *Server) undrain(request, empty) (adminapi.Drain, error) {
	err := s.Drainer.Undo()
	return s.Drainer.Status(), adminapi.WithCause(http.StatusConflict, "cluster_state", err)
}
