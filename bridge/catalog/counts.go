package catalog

import (
	"cmp"
	"slices"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/configs"
	"smppbridge/store"
)

// Counts holds the message totals of one day.
type Counts struct {
	Sent      int64 `json:"sent"`
	Segments  int64 `json:"segments,omitempty"` // number of SMS parts (only in KindCount.Ours)
	Delivered int64 `json:"delivered"`
	Failed    int64 `json:"failed"`
	Open      int64 `json:"open"`                // sent messages whose delivery result is still unknown
	Uncertain int64 `json:"uncertain,omitempty"` // possibly sent messages, not included in Sent
}

// A KindCount compares the bridge's message totals with Alibaba Cloud's. It covers one kind of
// template, such as notices or promotions.
type KindCount struct {
	Kind   string `json:"kind"`
	Ours   Counts `json:"ours"`   // counted by the bridge
	Theirs Counts `json:"theirs"` // counted by Alibaba Cloud
}

// Difference returns Alibaba Cloud's number of sent messages minus the bridge's number. Alibaba
// Cloud might be counting SMS segments instead of messages. So a number that equals the
// bridge's segment total also gives 0.
func (k *KindCount) Difference() int64 {
	if k.Theirs.Sent == k.Ours.Segments {
		return 0
	}
	return k.Theirs.Sent - k.Ours.Sent
}

// explained reports whether messages with an unknown outcome can account for k.Difference.
// Alibaba Cloud may have sent and counted such messages, but the bridge does not count them as
// sent.
func (k *KindCount) explained() bool {
	d := k.Difference()
	return d >= 0 && d <= k.Ours.Uncertain
}

// Reconciled compares one day's message totals for an Alibaba Cloud account.
type Reconciled struct {
	Day     string      `json:"day"` // yyyymmdd, in UTC+8
	Account string      `json:"account"`
	Route   string      `json:"route"` // the route used for the query
	At      time.Time   `json:"at"`
	Kinds   []KindCount `json:"kinds"` // the first entry is the total (provider.KindAll)
}

// kindUnknown is used if neither Alibaba Cloud's template list nor the policy gives a
// template's kind.
const kindUnknown = "unknown"

// compareCounts pairs the bridge's message totals for one day with Alibaba Cloud's. The first
// entry covers all messages, and each later entry covers one kind of template. A template of
// unknown kind would make that breakdown wrong. If there is such a template, only the first
// entry is returned.
func compareCounts(p *policy.Policy, account string, ours []store.DayCount, theirs []provider.DayTotal, kindOf func(code string) string) []KindCount {
	kinds := []KindCount{{Kind: provider.KindAll}}
	of := func(name string) *KindCount {
		i := slices.IndexFunc(kinds, func(k KindCount) bool { return k.Kind == name })
		if i < 0 {
			i = len(kinds)
			kinds = append(kinds, KindCount{Kind: name})
		}
		return &kinds[i]
	}
	for i := range ours {
		d := &ours[i]
		route := p.Routes[d.Route]
		if route == nil || route.Account != account {
			continue
		}
		of(provider.KindAll).Ours.add(d)
		of(kindOf(d.Template)).Ours.add(d)
	}
	for _, t := range theirs {
		for _, name := range []string{provider.KindAll, t.Kind} {
			k := &of(name).Theirs
			k.Sent, k.Delivered = k.Sent+t.Sent, k.Delivered+t.Delivered
			k.Failed, k.Open = k.Failed+t.Failed, k.Open+t.Open
		}
	}
	if slices.ContainsFunc(kinds, func(k KindCount) bool { return k.Kind == kindUnknown }) {
		return kinds[:1]
	}
	slices.SortFunc(kinds[1:], func(a, b KindCount) int { return cmp.Compare(a.Kind, b.Kind) })
	return kinds
}

func (c *Counts) add(d *store.DayCount) {
	c.Sent += int64(d.Sent)
	c.Segments += int64(d.Segments)
	c.Delivered += int64(d.Delivered)
	c.Failed += int64(d.Failed)
	c.Open += int64(d.Sent - d.Delivered - d.Failed)
	c.Uncertain += int64(d.Uncertain)
}

// classKind derives the kind of a template from its class in the policy. Custom classes give
// kindUnknown.
func classKind(p *policy.Policy, template string) string {
	t := p.Templates[template]
	if t == nil {
		return kindUnknown
	}
	switch t.Class {
	case configs.ClassOTP:
		return provider.KindCode
	case configs.ClassNotice:
		return provider.KindNotice
	case configs.ClassPromotion:
		return provider.KindPromotion
	case configs.ClassInternational:
		return provider.KindInternational
	}
	return kindUnknown
}
