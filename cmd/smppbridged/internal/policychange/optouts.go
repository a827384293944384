package policychange

import (
	"context"

	"smppbridge/bridge/policy"
	"smppbridge/cluster"
	"smppbridge/configs/i18n"
	"smppbridge/store"
)

// An optOutCarrier lets opt-outs follow their signature through a policy change.
type optOutCarrier struct {
	cluster *cluster.Node
	store   *store.Store
	edit    policy.Edit
}

// beforeCommit copies the opt-outs that stop no other sender if the commit fails.
func (c optOutCarrier) beforeCommit(ctx context.Context) error {
	if err := c.carry(ctx, false); err != nil {
		return i18n.Errorf("carry over the opt-outs of former signatures: %w", err)
	}
	return nil
}

// afterCommit copies the rest, and those that have arrived since. The change is in force, so a failure is only a warning.
func (c optOutCarrier) afterCommit(ctx context.Context) (warning error) {
	if err := c.carry(context.WithoutCancel(ctx), true); err != nil {
		return i18n.Errorf("some opt-outs may not have followed their signature; roll this change back, and repeat it: %w", err)
	}
	return nil
}

func (c optOutCarrier) carry(ctx context.Context, isCommitted bool) error {
	commands, err := c.edit.CarryOptOuts(c.store, isCommitted)
	if err != nil {
		return err
	}
	for _, cmd := range commands {
		step, cancel := context.WithTimeout(ctx, stepWithin)
		_, err := c.cluster.Propose(step, cmd)
		cancel()
		if err != nil {
			return err
		}
	}
	return nil
}
