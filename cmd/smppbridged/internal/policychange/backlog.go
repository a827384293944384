package policychange

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/configs"
	"smppbridge/configs/textfile"
	"smppbridge/store"
)

// A backlogCount counts the unsent messages that a policy change affects. It makes all counts in one
// scan, because that takes seconds for a large backlog.
type backlogCount struct {
	next      *configs.Policy
	accounts  []string // those that the change can affect, in the policy's order
	ends      func(*store.Message) bool
	mayBeSent func(*store.DueItem) bool
	outdates  func(*store.Message) string // nil if no variables change
	switches  map[string]bool             // the accounts whose dry_run changes

	seen     map[store.Number]bool
	lost     map[string]int // by account: the waiting messages that lose their account, template or route
	outdated map[string]int // by template: the messages that can get a wrong value
	switched map[string]int // by account: the messages whose dry_run changes
}

func newBacklogCount(old, next *configs.Policy) (*backlogCount, error) {
	ends, err := policy.EndsMessage(old, next)
	return &backlogCount{
		next: next, accounts: affectedAccounts(old, next), ends: ends, mayBeSent: policy.MayBeSent(next),
		outdates: policy.OutdatesValues(old, next), switches: switchesDryRun(old, next),
		seen: map[store.Number]bool{}, lost: map[string]int{}, outdated: map[string]int{}, switched: map[string]int{},
	}, err
}

// countBacklog needs no running Service, so a node can call it during startup.
func countBacklog(ctx context.Context, st *store.Store, old, next *configs.Policy) (*backlogCount, error) {
	c, err := newBacklogCount(old, next)
	switch {
	case err != nil:
		return nil, err
	case c.outdates == nil && len(c.switches) == 0:
		return c, c.countLost(ctx, st)
	}
	return c, eachUnsent(ctx, st, c.accounts, c.add)
}

// countLost is the faster scan that serves only checkLost.
func (c *backlogCount) countLost(ctx context.Context, st *store.Store) error {
	return eachWaiting(ctx, st, c.accounts, c.ends, c.add)
}

func (c *backlogCount) add(it *store.DueItem) {
	if c.seen[it.Number] {
		return
	}
	c.seen[it.Number] = true
	m := &it.Message
	isLost := c.ends(m)
	if isLost && !isUnderWay(it) {
		c.lost[m.Account]++
	}
	if isLost || !c.mayBeSent(it) {
		return
	}
	if c.switches[m.Account] {
		c.switched[m.Account]++
	}
	if c.outdates == nil {
		return
	}
	if code := c.outdates(m); code != "" {
		c.outdated[code]++
	}
}

// switchesDryRun returns the accounts whose dry_run changes.
func switchesDryRun(old, next *configs.Policy) map[string]bool {
	wasDry := make(map[string]bool)
	for i := range old.Accounts {
		wasDry[old.Accounts[i].SystemID] = old.Accounts[i].DryRun
	}
	switches := make(map[string]bool)
	for i := range next.Accounts {
		if a := &next.Accounts[i]; a.DryRun != wasDry[a.SystemID] {
			switches[a.SystemID] = true
		}
	}
	return switches
}

// checkLost refuses a policy change that removes the account, template or route of a waiting
// message. With --end-waiting, the argument "allowed" is true, and checkLost only returns a warning.
func (c *backlogCount) checkLost(allowed bool) (warnings []error, err error) {
	var total int
	var counts []string
	for _, account := range c.accounts {
		if n := c.lost[account]; n > 0 {
			total += n
			counts = append(counts, fmt.Sprintf("%s: %d", account, n))
		}
	}
	if total == 0 {
		return nil, nil
	}
	warning := textfile.Errorf("%d waiting messages would lose their account, template or route and end undelivered (%s)", total, strings.Join(counts, ", "))
	if allowed {
		return []error{warning}, nil
	}
	return nil, conflictWith(adminapi.PolicyRefusal{Error: warning.Error() + "; wait until they are sent, or use --end-waiting", Waiting: total})
}

// warnings names the messages that will not go out as they would have before the change.
func (c *backlogCount) warnings() (warnings []error) {
	for _, code := range slices.Sorted(maps.Keys(c.outdated)) {
		warnings = append(warnings, textfile.Errorf("the variables of template %s change, and %d waiting messages can get a missing or misplaced value; "+
			"if a name is new or has another meaning, first send or cancel those messages", code, c.outdated[code]))
	}
	for i := range c.next.Accounts { // dry_run applies when a message is due.
		a := &c.next.Accounts[i]
		n := c.switched[a.SystemID]
		switch {
		case n > 0 && a.DryRun:
			warnings = append(warnings, textfile.Errorf("account %s: %d waiting messages are not sent if they become due during dry_run, but get DELIVRD", a.SystemID, n))
		case n > 0:
			warnings = append(warnings, textfile.Errorf("account %s: without dry_run, %d waiting messages will really be sent; cancel them if they are tests", a.SystemID, n))
		}
	}
	return warnings
}

// unattendedWarnings returns the backlog's warnings for a change that no operator confirms. Call it
// before the commit, which can release the messages. A failed count does not prevent the change.
func unattendedWarnings(ctx context.Context, st *store.Store, old, next []byte) []error {
	before, after := policytext.Parse(old), policytext.Parse(next)
	if policy.OutdatesValues(before, after) == nil && len(switchesDryRun(before, after)) == 0 {
		return nil
	}
	if deadline, hasDeadline := ctx.Deadline(); hasDeadline { // The commit needs time too.
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Until(deadline)/2)
		defer cancel()
	}
	backlog, err := countBacklog(ctx, st, before, after)
	if err != nil {
		return []error{fmt.Errorf("count the waiting messages: %w", err)}
	}
	return backlog.warnings()
}

func logBacklogWarnings(ctx context.Context, log *slog.Logger, warnings []error) {
	for _, warning := range warnings {
		log.WarnContext(ctx, "the policy change affects waiting messages", "err", warning)
	}
}
