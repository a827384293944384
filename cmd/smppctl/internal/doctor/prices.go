package doctor

import (
	"context"
	"slices"
	"time"

	"smppbridge/bridge/feature/billing"
	"smppbridge/bridge/journal"
	"smppbridge/cmd/internal/adminapi"
)

// checkPrices names the classes that bills and budgets do not count.
func (d *doctor) checkPrices(ctx context.Context) {
	const recent = 31 * 24 * time.Hour
	if d.policy == nil {
		return
	}
	forgotten := billing.Unpriced(d.policy, nil)
	if len(forgotten) > 0 {
		d.add(Warn, "prices", d.text("doctor.unpriced", d.words().ClassNames(forgotten)), d.text("doctor.set_prices"))
		return
	}
	if d.running.DataDir == "" {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, d.Timeout)
	defer cancel()
	// A node without a journal has no bills, so an error needs no finding.
	sent, _ := adminapi.UnpricedClasses(ctx, d.adminClient(), journal.Filter{Since: time.Now().Add(-recent)})
	sent = slices.DeleteFunc(sent, func(class string) bool { return d.policy.Classes[class].Cost > 0 })
	if len(sent) > 0 { // A policy without any price is no fault.
		d.inform("prices", d.text("doctor.no_prices", d.words().ClassNames(sent)))
	}
}
