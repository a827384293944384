package bridge

import (
	"context"

	"smppbridge/bridge/accept"
	"smppbridge/bridge/feature/ref"
	"smppbridge/bridge/policy"
)

// SendTest submits an operator's message for an account. The account's limits apply, but its client
// gets no receipt. A repeated call with the same d.Ref and phone sends nothing. The errors are those
// of [accept.Acceptor.SubmitList].
func SendTest(ctx context.Context, b *Bridge, account, phone string, d policy.Draft) (accept.Result, error) {
	d.Ref = ref.ForTest(d.Ref)
	results, err := b.acceptor.SubmitList(ctx, accept.Client{Account: account}, d, []string{phone})
	if err != nil {
		return accept.Result{}, err
	}
	return results[0], nil
}
