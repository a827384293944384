package alerts

import (
	"math"
	"time"

	"smppbridge/cmd/internal/adminapi"
)

// manyKept texts are a serious problem. A whole staff can have fewer than ten phones.
const manyKept = 5

// keptAlerts are about the texts that keep_unmatched has kept. They read what has become of these
// texts, so no other traffic starts or ends them.
var keptAlerts = []*Alert{{
	Name: "TextsKept", About: adminapi.KindAccount,
	Ends: WithState, Cure: SendKept, Cause: "TextsUnsent",
	Conditions: []*Condition{{
		Value: firstKeptDeletion, Base: gauge("bridge_kept_texts"),
	}, {
		Variant: "lost", Separate: true, Cause: "TextsUnsent/lost",
		Value: gauge("bridge_kept_texts_lost"), Base: latest("bridge_kept_texts_loss_timestamp_seconds"),
		Ends: AfterADay, Next: "TextsKept.lost",
	}},
	Prometheus: Rule{
		Note: "The second term names lost texts for a day, also after a node's restart.",
		Expr: `
			min by (account) (smppbridge_bridge_kept_texts_deletion_timestamp_seconds > 0)
			or label_replace(sum by (account) (max by (account, tried) (max_over_time(smppbridge_bridge_kept_texts_lost[1d])))
			  and max by (account) (max_over_time(smppbridge_bridge_kept_texts_loss_timestamp_seconds[1d])) > time() - 86400,
			  "texts", "lost", "", "")`,
		Summary: `
			{{ $labels.account }} has kept (unmatched) messages that have not been sent.
			{{ if $labels.texts }}At least {{ $value | printf "%.0f" }} have expired.{{ else }}The first expires at {{ $value | humanizeTimestamp }}.{{ end }}`,
	},
}, {
	Name: "TextsUnsent", About: adminapi.KindAccount, Serious: true, Wait: 2 * time.Minute,
	Ends: WithState, Cure: SendKept, Remainder: "TextsKept",
	Conditions: []*Condition{{
		Value: gauge("bridge_kept_texts_untried"), Base: firstKeptDeletion, AtLeast: manyKept, Extent: byFourfold,
	}, {
		Variant: "lost", Separate: true,
		Value: gauge("bridge_kept_texts_lost", neverTried), Base: latest("bridge_kept_texts_loss_timestamp_seconds", neverTried),
		AtLeast: manyKept, Extent: byFourfold, Ends: AfterADay, Next: "TextsKept.lost",
	}},
	Prometheus: Rule{
		Note: "Texts whose copies have failed raise only SmppbridgeTextsKept.",
		Expr: `
			max by (account) (smppbridge_bridge_kept_texts_untried) >= 5
			or label_replace(max by (account) (max_over_time(smppbridge_bridge_kept_texts_lost{tried="no"}[1d])) >= 5
			  and max by (account) (max_over_time(smppbridge_bridge_kept_texts_loss_timestamp_seconds{tried="no"}[1d])) > time() - 86400,
			  "texts", "lost", "", "")`,
		Summary: `
			{{ $value | printf "%.0f" }} kept messages from {{ $labels.account }}
			{{ if $labels.texts }}have expired unsent.{{ else }}are still waiting to be resent.{{ end }}`,
	},
}}

var (
	firstKeptDeletion = gauge("bridge_kept_texts_deletion_timestamp_seconds")
	neverTried        = with("tried", "no")
)

// byFourfold is the extent of a number of kept texts. It grows at 20, 80 and so on.
func byFourfold(count float64) int { return int(math.Log2(max(count/manyKept, 1))) / 2 }
