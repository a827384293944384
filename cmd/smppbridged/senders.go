package main

import (
	"context"
	"fmt"
	"net/http"

	"smppbridge/bridge/aliyun"
	"smppbridge/bridge/aliyunintl"
	"smppbridge/bridge/kinds"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/tencent"
	"smppbridge/bridge/upstream"
	"smppbridge/cmd/internal/nodefiles"
	"smppbridge/configs"
	"smppbridge/smpp"
)

// startSender creates the client for each kind of route. setRoutes configures the clients later.
func (n *node) startSender(context.Context) error {
	var list []kinds.Kind
	for _, newKind := range []func(*node) (kinds.Kind, error){
		newDysmsapiKind, // The first kind is the default.
		newTencentKind,
		newAliyunIntlKind,
		newSMPPKind,
	} {
		k, err := newKind(n)
		if err != nil {
			return err
		}
		list = append(list, k)
	}
	n.kinds = kinds.NewTable(list...)
	return nil
}

func newDysmsapiKind(n *node) (k kinds.Kind, err error) {
	cfg := aliyun.Config{UniqueOutIDs: n.opts.Cluster.ClusterID == "", Log: n.log, Registerer: n.registry, Dated: n.cluster.NoteAPIDate}
	cfg.Corrected = n.cluster.CorrectedTime
	if n.sender, err = aliyun.New(cfg); err != nil {
		return k, err
	}
	if n.queues, err = aliyun.NewQueues(n.log, n.registry); err != nil {
		return k, err
	}
	return kinds.Kind{
		Name: configs.KindDysmsapi, Client: n.sender, Lead: n.queues.Run,
		HasCredentials: func(name string) bool { return n.opts.Credentials[name] != nil },
		SetRoutes: func(list []configs.Route) error {
			routes := make([]aliyun.Route, len(list))
			for i, r := range list {
				routes[i] = nodefiles.AliyunRoute(&r, n.opts.Credentials[r.Credentials])
			}
			return n.sender.SetRoutes(routes)
		},
	}, nil
}

func newAliyunIntlKind(n *node) (k kinds.Kind, err error) {
	cfg := aliyun.Config{Registerer: n.registry, Dated: n.cluster.NoteAPIDate, Corrected: n.cluster.CorrectedTime}
	if n.aliyunIntl, err = aliyunintl.New(cfg); err != nil {
		return k, err
	}
	return kinds.Kind{
		Name: configs.KindAliyunIntl, Client: n.aliyunIntl,
		Callback:       func(sink provider.Sink) http.Handler { return aliyun.ReportHandler(sink, n.log, n.registry) },
		HasCredentials: func(name string) bool { return n.opts.Credentials[name] != nil },
		SetRoutes: func(list []configs.Route) error {
			routes := make([]aliyunintl.Route, len(list))
			var validity []string
			for i, r := range list {
				routes[i] = aliyunintl.Route{Route: nodefiles.AliyunRoute(&r, n.opts.Credentials[r.Credentials]), SenderID: r.AliyunIntl.SenderID}
				if r.AliyunIntl.SendValidity {
					validity = append(validity, r.Name)
				}
			}
			n.aliyunIntl.SendValidityOn(validity)
			return n.aliyunIntl.SetRoutes(routes)
		},
	}, nil
}

func newSMPPKind(n *node) (k kinds.Kind, err error) {
	if n.upstream, err = upstream.New(upstream.Config{Log: n.log, Registerer: n.registry, Now: n.cluster.Now}); err != nil {
		return k, err
	}
	return kinds.Kind{
		Name: configs.KindSMPP, Client: n.upstream,
		Lead:           func(ctx context.Context, _ provider.Sink) error { return n.upstream.Run(ctx) },
		HasCredentials: func(name string) bool { return n.opts.Logins[name] != nil },
		SetRoutes: func(list []configs.Route) error {
			routes := make([]upstream.Route, len(list))
			for i, r := range list {
				routes[i] = upstream.Route{
					Name: r.Name, Account: r.Account, Endpoint: r.Endpoint, Credentials: n.opts.Logins[r.Credentials],
					QPS: r.QPS, Timeout: r.Timeout.Std(), SMPP: r.SMPP,
				}
			}
			return n.upstream.SetRoutes(routes)
		},
	}, nil
}

func newTencentKind(n *node) (kinds.Kind, error) {
	c := tencent.New(tencent.Config{Keys: n.opts.TencentKeys, Log: n.log, Registerer: n.registry, Corrected: n.cluster.CorrectedTime})
	return kinds.Kind{
		Name: configs.KindTencent, Client: c, HasCredentials: c.HasCredentials, SetRoutes: c.SetRoutes, Callback: c.Callback, Lead: c.Pull,
	}, nil
}

// leadKinds runs the background work of the provider clients, such as polling for delivery
// reports. It runs only on the leader.
func (n *node) leadKinds(ctx context.Context) error { return n.kinds.Lead(ctx, n.bridge) }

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
	if err := n.kinds.SetRoutes(p.Routes); err != nil {
		return err
	}
	n.sender.SetOutcomes(table)
	n.aliyunIntl.SetOutcomes(table)
	n.policyInUse.Store(p)
	return n.setQueues(p)
}

// outcomeTable returns the rules for handling each result code of the SMS API. Entries in the
// policy override the default rules.
func outcomeTable(p *configs.Policy) (*aliyun.Table, error) {
	over := make(map[string]aliyun.Outcome, len(p.Outcomes))
	for code, o := range p.Outcomes {
		line := aliyun.Outcome{Class: o.Class, Stat: o.Stat, Err: o.Err}
		if o.Status != "" {
			st, ok := smpp.ParseStatus(o.Status)
			if !ok {
				return nil, fmt.Errorf("outcome of %s: %s is not an SMPP command_status", code, o.Status)
			}
			line.Status = new(uint32(st))
		}
		over[code] = line
	}
	return aliyun.NewTable(over)
}
