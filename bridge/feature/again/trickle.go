package again

import (
	"cmp"
	"context"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/state"
	"smppbridge/store"
)

// Below store.CopyQueueVersion, copies wait in the client's own queue, and the leader may be a release that
// neither paces them nor looks for resubmits. This file is needless once store.MinVersion has reached that version.

const (
	maxRate      = 1000 // maximum number of copies per second
	limitPause   = time.Second
	limitTimeout = 5 * time.Minute // maximum wait for an account that makes no progress
)

// trickle submits the copies of one account at its pace, and waits for its limits.
func (r *request) trickle(ctx context.Context, account string, numbers []store.Number) error {
	progress := time.Now()
	for {
		size, pause := pace(r.Policy.Load().Accounts[account])
		size = min(size, len(numbers))
		over, limit, err := r.submit(ctx, account, numbers[:size])
		numbers = numbers[size-len(over):]
		copy(numbers, over)
		switch {
		case err != nil, len(numbers) == 0:
			return err
		case len(over) < size:
			progress = time.Now()
		case time.Since(progress) > limitTimeout:
			r.result.Left[limit] += len(numbers)
			return nil
		default:
			pause = max(pause, limitPause)
		}
		if !state.Sleep(ctx, pause) {
			return ctx.Err()
		}
	}
}

// pace returns the batch size and the pause between batches. Copies use at most half of the
// account's rate and burst, so that the account's clients can still submit.
func pace(a *policy.Account) (size int, pause time.Duration) {
	rate, burst := float64(maxRate), maxRate
	if a != nil && a.Rate > 0 {
		rate, burst = min(rate, a.Rate/2), cmp.Or(a.Burst, burst)
	}
	size = max(1, min(int(rate/10), burst/2))
	return size, time.Duration(float64(size) / rate * float64(time.Second))
}
