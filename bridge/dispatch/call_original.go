package dispatch

import (
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/counterpart"
	"smppbridge/bridge/template"
	"smppbridge/configs"
	"smppbridge/store"
)

// request converts c to a provider.Call. Some fields are set only for certain providers.
func (c *call) request(outID string, before time.Time) provider.Call {
	t := c.members[0].template
	req := provider.Call{OutID: outID, Route: c.route.Name, Kind: c.route.Kind, Template: t.Code, Before: before, Probe: c.probe,
		Recipients: make([]provider.Recipient, len(c.members))}
	for i := range c.members {
		p, to := &c.members[i], &req.Recipients[i]
		params := policy.SentParams(req.Kind, &t.Template, p.Message.Params)
		*to = provider.Recipient{Phone: p.Message.Phone, SignName: p.Message.SignName, Params: params}
		if req.Kind != configs.KindDysmsapi {
			to.International = p.routes.Account.InternationalNumber(&p.Message)
		}
		if counterpart.SendsText(req.Kind, to.International) {
			to.Original = p.original(c.route)
		}
	}
	counterpart.Translate(&req, &t.Template)
	return req
}

// original returns the message in the form that the ESME submitted. Routes that send full texts
// instead of templates need this form. If the ESME submitted only values, the text is the filled template.
func (p *plannedMessage) original(r *policy.Route) *provider.Original {
	m := &p.Message
	o := &provider.Original{Text: p.routes.Account.TextFor(r, m), DataCoding: m.DataCoding, International: p.routes.Account.InternationalNumber(m),
		Source: m.Source, ServiceType: m.ServiceType, ProtocolID: m.ProtocolID, Priority: m.Priority}
	if o.Text == "" || p.isBareCode() {
		o.Text = "【" + m.SignName + "】" + template.Filled(p.template.Text, m.Params)
	}
	if until := p.validity().Until(); until != 0 {
		o.Expires = store.FromMillis(until)
	}
	return o
}
