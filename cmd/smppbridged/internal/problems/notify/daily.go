package notify

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/bridge/state"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/adminapi/refusalcount"
	"smppbridge/cmd/smppbridged/internal/history/lookup"
	"smppbridge/configs"
	"smppbridge/store"
)

const (
	// In this space of the registry, each attempt at a daily post has the key "DAY/NUMBER". Its
	// value is the token of the process that has claimed it, or notPosted.
	dailySpace = "daily-post"
	notPosted  = "failed"

	// A follower posts if the leader has not, for example because its program is older.
	followerDelay = time.Minute
	retryStep     = time.Minute // Each failed attempt adds this to the pause before the next.
	minWindow     = time.Hour   // A post may be this late, even after midnight.
	recordWithin  = 2 * time.Second
)

// A Daily makes the daily post. A robot cannot recognise a repeat, so a member claims an attempt in
// the replicated state first. Another attempt follows only if the group has not got the post.
type Daily struct {
	*Notifier
	Messages lookup.Messages
	Refused  *refusalcount.Tally
	Policy   func() *configs.Policy
	Losses   func(context.Context) []adminapi.Problem // may be nil
	Ready    func() bool                              // whether the node has started
	LeaderID func() string
	Now      func() time.Time

	token      string // marks a claim of this process until its post begins
	unrecorded string // the key of a failed attempt that the registry still shows as claimed
	lastFailed string // the key of this process's attempt, if that is the newest and has failed
}

// Run posts each day until ctx ends. Every member calls it.
func (d *Daily) Run(ctx context.Context) {
	if d.opts.Config.DailyAt == "" {
		return
	}
	for state.Sleep(ctx, cmp.Or(d.opts.Every, defaultEvery)) {
		if err := d.round(ctx); err != nil && ctx.Err() == nil {
			d.opts.Log.WarnContext(ctx, "cannot notify the chat group", "post", "daily", "err", err)
		}
	}
}

func (d *Daily) round(ctx context.Context) error {
	if !d.Ready() {
		return nil
	}
	if err := d.recordFailure(ctx); err != nil {
		return err
	}
	attempts, err := d.opts.Store.Records(dailySpace, "", maxKnown)
	if err != nil {
		return err
	}
	if d.lastFailed != "" && len(attempts) > 0 && attempts[len(attempts)-1].Key > d.lastFailed {
		d.lastFailed = "" // Another member has taken over.
		d.failing.Set(0)
	}
	timeOfDay, _ := configs.ParseTimeOfDay(d.opts.Config.DailyAt) // The configuration is valid.
	pastMidnight := max(0, timeOfDay+minWindow-24*time.Hour)
	today := journal.DayOf(d.Now().Add(-pastMidnight))
	key, due := d.nextAttempt(today, timeOfDay, attempts)
	if !due {
		return nil
	}
	// The text comes first, because a crash between the claim and the post loses the day's post.
	text := d.report(ctx, today-1)
	if claimed, err := d.claim(ctx, key, removalsBefore(today-1, attempts)); !claimed {
		return err
	}
	return d.attempt(ctx, key, text)
}

// nextAttempt returns the key of the day's next attempt, and whether this member should make it now.
func (d *Daily) nextAttempt(day journal.Day, timeOfDay time.Duration, attempts []store.Record) (key string, due bool) {
	at := day.Start().Add(timeOfDay)
	failures := 0
	for _, a := range attempts {
		if !strings.HasPrefix(a.Key, day.String()) {
			continue
		}
		if string(a.Value) != notPosted {
			return a.Key, string(a.Value) == d.token // The answer to the claim may have been lost.
		}
		failures++
		at = store.FromMillis(a.At).Add(time.Duration(failures) * retryStep)
	}
	if d.LeaderID() != d.opts.Node {
		at = at.Add(followerDelay)
	}
	return fmt.Sprintf("%s/%03d", day, failures), !d.Now().Before(at)
}

func removalsBefore(day journal.Day, attempts []store.Record) (removals []store.PutItem) {
	for _, a := range attempts {
		if a.Key < day.String() {
			removals = append(removals, store.PutItem{Space: dailySpace, Key: a.Key})
		}
	}
	return removals
}

// claim reports whether an attempt belongs to this process. If this node's store lags, a later round
// finds the claim.
func (d *Daily) claim(ctx context.Context, key string, removals []store.PutItem) (bool, error) {
	if err := ctx.Err(); err != nil {
		return false, err
	}
	d.token = cmp.Or(d.token, rand.Text())
	claim := store.PutItem{Space: dailySpace, Key: key, Value: []byte(d.token), Absent: true}
	if err := d.record(ctx, append(removals, claim)...); err != nil {
		return false, err
	}
	owner, _ := d.opts.Store.Record(dailySpace, key)
	return string(owner.Value) == d.token, nil
}

// attempt uses up a claim.
func (d *Daily) attempt(ctx context.Context, key, text string) error {
	d.token, d.lastFailed = "", ""
	err := d.post(ctx, text)
	// A lost answer is only logged: no attempt follows that could end the problem before tomorrow.
	if err == nil || errors.As(err, new(uncertainError)) {
		d.failing.Set(0)
		if d.failureIsStored() {
			err = errors.Join(err, d.record(ctx, failureItem(false)))
		}
		return err
	}
	d.lastFailed, d.unrecorded = key, key
	d.failing.Set(1)
	return errors.Join(err, d.recordFailure(ctx))
}

// recordFailure allows all members another attempt, after this process's has failed.
func (d *Daily) recordFailure(ctx context.Context) error {
	if d.unrecorded == "" {
		return nil
	}
	err := d.record(ctx, store.PutItem{Space: dailySpace, Key: d.unrecorded, Value: []byte(notPosted)}, failureItem(true))
	if err == nil {
		d.unrecorded = ""
	}
	return err
}

// record changes the registry, even while the node stops.
func (d *Daily) record(ctx context.Context, items ...store.PutItem) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), recordWithin)
	defer cancel()
	if _, err := d.opts.Cluster.Propose(ctx, &store.Put{Items: items}); err != nil {
		return fmt.Errorf("record the attempt: %w", err)
	}
	return nil
}
