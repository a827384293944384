package policychange

import (
	"context"
	"fmt"
	"reflect"
	"strings"

	"smppbridge/bridge/policy"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/configs"
	"smppbridge/configs/textfile"
	"smppbridge/store"
)

const waitingPage = 1000 // maximum number of messages in one read transaction

// checkWaiting refuses a policy change that removes the account, template or route of an unsent
// message. With --end-waiting, the argument "allowed" is true, and checkWaiting only returns a
// warning.
func (s *Service) checkWaiting(ctx context.Context, old, next *configs.Policy, allowed bool) (warnings []error, err error) {
	ends, err := policy.EndsMessage(old, next)
	if err != nil {
		return nil, err
	}
	var total int
	var counts []string
	for _, account := range affectedAccounts(old, next) {
		n, err := s.countWaiting(ctx, account, ends)
		if err != nil {
			return nil, err
		}
		if n > 0 {
			total, counts = total+n, append(counts, fmt.Sprintf("%s: %d", account, n))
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

// affectedAccounts returns the accounts that the policy change can affect.
func affectedAccounts(old, next *configs.Policy) (ids []string) {
	all := !reflect.DeepEqual([]any{old.Templates, old.Signatures, old.Routes}, []any{next.Templates, next.Signatures, next.Routes})
	entries := make(map[string]*configs.Account)
	for i := range next.Accounts {
		entries[next.Accounts[i].SystemID] = &next.Accounts[i]
	}
	for i := range old.Accounts {
		if a := &old.Accounts[i]; all || !reflect.DeepEqual(a, entries[a.SystemID]) {
			ids = append(ids, a.SystemID)
		}
	}
	return ids
}

func (s *Service) countWaiting(ctx context.Context, account string, match func(*store.Message) bool) (n int, err error) {
	var cursor store.WaitCursor
	for more := true; more && ctx.Err() == nil; {
		var items []store.DueItem
		if items, cursor, more, err = s.Store.Waiting(account, cursor, waitingPage, match); err != nil {
			return 0, err
		}
		n += len(items)
	}
	return n, ctx.Err()
}

// checkStranded returns an [adminapi.Refusal] if a policy change would make waiting messages impossible to
// send. The arguments old and next are the two policy documents. checkStranded needs no running
// Service, so a node can call it during startup.
func checkStranded(ctx context.Context, st *store.Store, old, next []byte) error {
	s := Service{Options: Options{Store: st}}
	_, err := s.checkWaiting(ctx, policytext.Parse(old), policytext.Parse(next), false)
	return err
}
