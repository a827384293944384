package journal

import (
	"context"
	"slices"
	"strings"
)

// A Scope lists the accounts whose messages exist for a reader. The nil Scope has all accounts.
type Scope []string

// Has reports whether the account is in the scope.
func (s Scope) Has(account string) bool { return s == nil || slices.Contains(s, account) }

type scopeKey struct{}

// WithScope limits each search, count and lookup that gets the returned context. The messages of
// other accounts then affect no result and no error. The scope travels in the context, so that a
// search on the way to an answer cannot forget it.
func WithScope(ctx context.Context, s Scope) context.Context {
	return context.WithValue(ctx, scopeKey{}, s)
}

// ScopeOf returns the argument of [WithScope], or nil.
func ScopeOf(ctx context.Context) Scope {
	s, _ := ctx.Value(scopeKey{}).(Scope)
	return s
}

// condition selects the scope's rows in the tables "messages", "counts" and "minutes".
func (s Scope) condition() condition {
	if s == nil {
		return condition{}
	}
	placeholders := strings.TrimSuffix(strings.Repeat("?,", len(s)), ",")
	return condition{}.and("system_id IN ("+placeholders+")", s...)
}

// withinScope removes the rows of other accounts.
func withinScope(ctx context.Context, rows []foundRow) []foundRow {
	scope := ScopeOf(ctx)
	return slices.DeleteFunc(rows, func(r foundRow) bool { return !scope.Has(r.Account) })
}

// scopedOutboxes hides the outboxes of other accounts.
type scopedOutboxes struct {
	Outboxes
	scope Scope
}

func (o scopedOutboxes) OutboxAccounts() []string { return o.scope }
