package main

import (
	"context"
	"fmt"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/aliyun"
	"smppbridge/bridge/upstream"
	"smppbridge/configs"
)

// The senders type passes each call to the Alibaba Cloud client or to the upstream SMPP client,
// depending on the route.
type senders struct {
	api      *aliyun.Client
	upstream *upstream.Client
}

var _ bridge.Sender = senders{}

// The method "of" returns the client for a route. It returns the Alibaba Cloud client for
// routes that are no longer in the policy.
func (s senders) of(route string) bridge.Sender {
	if s.upstream.Has(route) {
		return s.upstream
	}
	return s.api
}

// Send implements bridge.Sender.
func (s senders) Send(ctx context.Context, c bridge.Call) bridge.Answer {
	return s.of(c.Route).Send(ctx, c)
}

// Find implements bridge.Sender.
func (s senders) Find(ctx context.Context, route, outID, phone string, begun time.Time) (bridge.Found, error) {
	return s.of(route).Find(ctx, route, outID, phone, begun)
}

// Sent implements bridge.Sender.
func (s senders) Sent(ctx context.Context, route, phone string, from, to time.Time) ([]bridge.SentSMS, error) {
	return s.of(route).Sent(ctx, route, phone, from, to)
}

// startSender creates the Alibaba Cloud client, the upstream SMPP client and the queue reader.
// setRoutes configures them later.
func (n *node) startSender(context.Context) (err error) {
	cfg := aliyun.Config{UniqueOutIDs: n.opts.Cluster.ClusterID == "", Log: n.log, Registerer: n.registry, Dated: n.cluster.NoteAPIDate}
	cfg.Corrected = n.cluster.CorrectedTime
	if n.sender, err = aliyun.New(cfg); err != nil {
		return err
	}
	if n.queues, err = aliyun.NewQueues(n.log, n.registry); err != nil {
		return err
	}
	n.upstream, err = upstream.New(upstream.Config{Log: n.log, Registerer: n.registry, Now: n.cluster.Now})
	return err
}

// setRoutes configures the clients with a policy's routes, error code mappings and message
// queues.
func (n *node) setRoutes(p *configs.Policy) error {
	if n.spans != nil {
		n.spans.UsePolicy(n.store.ClusterID(), p)
	}
	table, err := outcomeTable(p)
	if err != nil {
		return err
	}
	var centres []upstream.Route
	routes := make([]aliyun.Route, 0, len(p.Routes))
	for i := range p.Routes {
		r := &p.Routes[i]
		creds, login := n.opts.Credentials[r.Credentials], n.opts.Logins[r.Credentials]
		switch {
		case r.Kind == configs.KindSMPP && login == nil, r.Kind != configs.KindSMPP && creds == nil:
			return fmt.Errorf("route %s: the node's configuration has no credentials %q for a route of kind %s", r.Name, r.Credentials, r.Kind)
		case r.Kind == configs.KindSMPP:
			centres = append(centres, upstream.Route{
				Name: r.Name, Account: r.Account, Endpoint: r.Endpoint, Credentials: login,
				QPS: r.QPS, Timeout: r.Timeout.Std(), SMPP: r.SMPP,
			})
		default:
			routes = append(routes, aliyun.Route{
				Name: r.Name, Endpoint: r.Endpoint, Plain: r.Plain, Credentials: creds,
				Workers: r.Workers, Timeout: r.Timeout.Std(),
			})
		}
	}
	if err := n.upstream.SetRoutes(centres); err != nil {
		return err
	}
	if err := n.sender.SetRoutes(routes); err != nil {
		return err
	}
	n.sender.SetOutcomes(table)
	n.policyInUse.Store(p)
	return n.setQueues(p)
}
