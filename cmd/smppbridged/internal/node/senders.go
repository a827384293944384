package node

import (
	"context"
	"fmt"
	"net/http"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/aliyun"
	"smppbridge/bridge/provider/aliyunintl"
	"smppbridge/bridge/provider/kinds"
	"smppbridge/bridge/provider/tencent"
	"smppbridge/bridge/provider/upstream"
	"smppbridge/cmd/internal/host/nodefiles"
	"smppbridge/configs"
	"smppbridge/smpp"
)

// startSender creates the client for each kind of route. setRoutes configures the clients later.
func (n *Node) startSender(context.Context) error {
	var list []kinds.Kind
	for _, newKind := range []func(*Node) (kinds.Kind, error){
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

func newDysmsapiKind(n *Node) (k kinds.Kind, err error) {
	cfg := aliyun.Config{UniqueOutIDs: n.opts.Cluster.ClusterID == "", Log: n.log, Registerer: n.Registry, Dated: n.Cluster.NoteAPIDate}
	cfg.Corrected, cfg.Dial = n.Cluster.CorrectedTime, n.opts.Host.Dial
	if n.Sender, err = aliyun.New(cfg); err != nil {
		return k, err
	}
	if n.queues, err = n.Sender.NewQueues(n.log, n.Registry); err != nil {
		return k, err
	}
	return kinds.Kind{
		Name: configs.KindDysmsapi, Client: n.Sender, Lead: n.queues.Run,
		HasCredentials: func(name string) bool { return n.opts.Credentials[name] != nil },
		SetRoutes: func(list []configs.Route) error {
			routes := make([]aliyun.Route, len(list))
			for i, r := range list {
				routes[i] = nodefiles.AliyunRoute(&r, n.opts.Credentials[r.Credentials])
			}
			return n.Sender.SetRoutes(routes)
		},
	}, nil
}

func newAliyunIntlKind(n *Node) (k kinds.Kind, err error) {
	cfg := aliyun.Config{Registerer: n.Registry, Dated: n.Cluster.NoteAPIDate, Corrected: n.Cluster.CorrectedTime, Dial: n.opts.Host.Dial}
	if n.aliyunIntl, err = aliyunintl.New(cfg); err != nil {
		return k, err
	}
	return kinds.Kind{
		Name: configs.KindAliyunIntl, Client: n.aliyunIntl,
		Callback:       func(sink provider.Sink) http.Handler { return aliyun.ReportHandler(sink, n.log, n.Registry) },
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

func newSMPPKind(n *Node) (k kinds.Kind, err error) {
	if n.Upstream, err = upstream.New(upstream.Config{Log: n.log, Registerer: n.Registry, Now: n.Cluster.Now, Dial: n.opts.Host.Dial}); err != nil {
		return k, err
	}
	return kinds.Kind{
		Name: configs.KindSMPP, Client: n.Upstream,
		Lead:           func(ctx context.Context, _ provider.Sink) error { return n.Upstream.Run(ctx) },
		HasCredentials: func(name string) bool { return n.opts.Logins[name] != nil },
		SetRoutes: func(list []configs.Route) error {
			routes := make([]upstream.Route, len(list))
			for i, r := range list {
				routes[i] = upstream.Route{
					Name: r.Name, Account: r.Account, Endpoint: r.Endpoint, Credentials: n.opts.Logins[r.Credentials],
					QPS: r.QPS, Timeout: r.Timeout.Std(), SMPP: r.SMPP,
				}
			}
			return n.Upstream.SetRoutes(routes)
		},
	}, nil
}

func newTencentKind(n *Node) (kinds.Kind, error) {
	c := tencent.New(tencent.Config{Keys: n.opts.TencentKeys, Log: n.log, Registerer: n.Registry, Corrected: n.Cluster.CorrectedTime, Dial: n.opts.Host.Dial})
	return kinds.Kind{
		Name: configs.KindTencent, Client: c, HasCredentials: c.HasCredentials, SetRoutes: c.SetRoutes, Callback: c.Callback, Lead: c.Pull,
	}, nil
}

// leadKinds runs the background work of the provider clients, such as polling for delivery
// reports. It runs only on the leader.
func (n *Node) leadKinds(ctx context.Context) error { return n.kinds.Lead(ctx, n.Bridge) }

// setRoutes configures the clients with a policy's routes, error code mappings and message
// queues.
func (n *Node) setRoutes(p *configs.Policy) error {
	if n.spans != nil {
		n.spans.UsePolicy(n.Store.ClusterID(), p)
	}
	table, err := OutcomeTable(p)
	if err != nil {
		return err
	}
	if err := n.kinds.SetRoutes(p.Routes); err != nil {
		return err
	}
	n.Sender.SetOutcomes(table)
	n.aliyunIntl.SetOutcomes(table)
	n.PolicyInUse.Store(p)
	return n.setQueues(p)
}

// OutcomeTable returns the rules for handling each result code of the SMS API. Entries in the
// policy override the default rules.
func OutcomeTable(p *configs.Policy) (*aliyun.Table, error) {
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
