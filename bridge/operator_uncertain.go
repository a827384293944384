package bridge

import (
	"context"
	"fmt"

	"smppbridge/bridge/operator"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
	"smppbridge/store"
)

// Uncertain returns one page of the uncertain messages, in order of acceptance, and their total
// number. The parameter "limit" is the page size. The parameter "after" is a cursor: only
// messages with a greater Number are returned.
//
// If this node cannot catch up with the leader, Uncertain returns an error, because the list
// could be stale.
func (b *Bridge) Uncertain(ctx context.Context, after uint64, limit int) (list []operator.Uncertain, total int, err error) {
	syncing, cancel := context.WithTimeout(ctx, state.CatchUpTimeout)
	defer cancel()
	if err := b.state.Cluster.Sync(syncing); err != nil {
		return nil, 0, fmt.Errorf("%w: %w", ErrLeaderUnreachable, err)
	}
	found, err := b.state.Store.Unresolved(store.Number(after), limit)
	if err != nil {
		return nil, 0, err
	}
	pol := b.policy.Load()
	list = make([]operator.Uncertain, len(found))
	for i := range found {
		u := &found[i]
		m := &u.Message
		if a := pol.Accounts[m.Account]; a != nil && len(m.Parts) > 0 {
			_, _ = a.MatchJoined(m) // Without a match, m has no class.
		}
		list[i] = operator.Uncertain{
			MessageID: m.Shape.Spell(u.Number), SystemID: m.Account, Class: m.Class, Template: m.TemplateCode,
			Route: u.Route, OutID: u.OutID, Messages: u.Members, Since: store.FromMillis(u.Since).UTC(), AskAt: store.FromMillis(u.DueAt).UTC(),
			Then: "report", Number: uint64(u.Number),
			Phone: shownPhone(b.state.Store, m, &u.Status, provider.MaskNumber(m.Phone)),
		}
		if b.outcomes.ResendsIfNotFound(pol, u) {
			list[i].Then = "resend"
		}
	}
	return list, int(b.state.Store.Figures().Messages[store.StateUncertain]), nil
}
