package pumping

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/store"
)

const (
	// spaceExpected is the registry namespace for announced traffic. A key has the form
	// "shop:+852". The value is the end of the announced period, in Unix minutes.
	spaceExpected = "pumping_expected"
	maxExpected   = 7 * 24 * time.Hour
)

// ErrBadAnnouncement means that an argument of Detector.Expect is invalid.
var ErrBadAnnouncement = errors.New("cannot announce the traffic")

// Expect announces an account's traffic to a country, for a period that starts now. That
// traffic is not checked, and becomes the baseline. The kind and the name are those of the
// country's pause, such as "prefix" and "shop:+852". Expect works on every node.
func (d *Detector) Expect(ctx context.Context, kind, name string, period time.Duration) error {
	account, digits := policy.SplitPrefixName(name)
	switch p := d.policy.Load(); {
	case kind != policy.PausePrefix || countryOf(digits+"000") != digits:
		return fmt.Errorf("%w: name a prefix that is a country code, like shop:+852", ErrBadAnnouncement)
	case period < time.Minute || period > maxExpected:
		return fmt.Errorf("%w: the period must be between 1m and %.0fh", ErrBadAnnouncement, maxExpected.Hours())
	case p == nil || !enabled(p.Accounts[account]):
		return fmt.Errorf("%w: the policy has no account %q with pumping detection", ErrBadAnnouncement, account)
	}
	until := d.node.Clock().Add(period).Unix()/60 + 1
	_, err := d.node.PutRecord(ctx, store.PutItem{Space: spaceExpected, Key: name, Value: strconv.AppendInt(nil, until, 10)})
	return err
}

// applyAnnouncements exempts the announced countries from the checks, and deletes the
// announcements that have ended.
func (d *Detector) applyAnnouncements(ctx context.Context) error {
	records, err := d.node.Store.Records(spaceExpected, "", math.MaxInt)
	for _, r := range records {
		account, digits := policy.SplitPrefixName(r.Key)
		until, _ := strconv.ParseInt(string(r.Value), 10, 64) // An invalid record counts as ended.
		if t := d.accounts[account]; t != nil {
			if p := t.prefix(digits); p.TrustedUntil != until {
				p.TrustedUntil, t.unsaved, d.saved = until, true, time.Time{} // This round saves the change.
			}
		}
		if d.node.Clock().Unix()/60 >= until {
			if _, err := d.node.PutRecord(ctx, store.PutItem{Space: spaceExpected, Key: r.Key}); err != nil {
				return err
			}
		}
	}
	return err
}
