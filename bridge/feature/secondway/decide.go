package secondway

import (
	"cmp"
	"errors"

	"smppbridge/bridge/policy"
	"smppbridge/store"
)

// decide checks whether candidate c needs a second SMS. A candidate is a sent message with a
// one-time code. If its delivery report is overdue, the message is sent again through another
// provider. The method returns that second SMS, or nil if none is needed now. It sets c.done if
// the candidate needs no further check.
func (s *search) decide(c *candidate) (*store.SecondWayItem, error) {
	age := s.node.Age(c.called)
	if age < c.delay {
		return nil, nil
	}
	m, status, err := s.node.Store.Lookup(c.number)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return nil, err
	}
	a := s.policy.Accounts[m.Account]
	if a == nil || a.SecondWay == 0 || age >= maxAge || !s.eligible(c, &status) {
		c.done = true
		return nil, nil
	}
	if c.delay = a.SecondWay.Std(); age < c.delay || status.State == store.StateSending {
		return nil, nil
	}
	return s.applyPolicy(c, &m, &status), nil
}

// eligible reports whether the candidate still awaits its delivery report and has no second
// SMS. The message must also be newer than the cluster's last disaster recovery. For an older
// message, a lost node may already have sent the second SMS.
func (s *search) eligible(c *candidate, status *store.Status) bool {
	return awaitsReport(status) && status.Attempt == c.attempt && status.Partner == 0 && !status.NoSecond && status.AcceptedAt > s.recoveredAt
}

func awaitsReport(s *store.Status) bool {
	return s.State == store.StateSending || s.State == store.StateSent || s.State == store.StateUncertain
}

// applyPolicy returns the second SMS if the policy allows sending it now, and nil otherwise.
// The dispatcher checks the policy again before it calls the provider.
func (s *search) applyPolicy(c *candidate, m *store.Message, status *store.Status) *store.SecondWayItem {
	now := s.node.Clock()
	m.AvoidCompany = c.company
	t, routes, end := s.current.MaySend(s.policy, m, status, now)
	switch {
	case end != nil:
		c.done = true
		return nil
	case routes.Empty():
		s.finish(c, resultNoRoute)
		return nil
	case routes.MustWait(now) || s.pauses.Has(policy.PauseAccount, m.Account):
		return nil
	}
	latest := c.called.Add(maxAge).UnixMilli()
	return &store.SecondWayItem{
		Number: c.number, Attempt: c.attempt, Company: c.company, Charges: policy.VolumeCharges(routes.Account, m),
		Expires: min(cmp.Or(t.ValidityOf(m, status).Until(), latest), latest),
		Class:   t.Class, SignName: m.SignName, TemplateCode: t.Code, Params: m.Params, Text: m.Text,
	}
}
