package adopt

import (
	"fmt"

	"smppbridge/bridge/policy"
	"smppbridge/cmd/internal/onboard/check"
	"smppbridge/cmd/internal/onboard/drafts"
)

// Coverage estimates the share of the original texts that match a policy, and returns it as one
// line. The samples of a draft represent all its texts. A draft without samples is tested with
// an invented text.
func Coverage(x *policy.Explainer, content *drafts.Content) string {
	total, matched := 0, 0.0
	for _, d := range content.Drafts {
		weight, samples := max(d.Texts, 1), d.Samples
		if len(samples) == 0 {
			samples = []string{check.Example(d.ForClients())}
		}
		total += weight
		for _, text := range samples {
			if d.Signature != "" {
				text = "【" + d.Signature + "】" + text
			}
			if m := x.Decide(text).Match; m != nil && !m.Fallback {
				matched += float64(weight) / float64(len(samples))
			}
		}
	}
	total = max(total, content.Texts)
	return fmt.Sprintf("coverage: about %.1f%% of %d texts match, estimated from the drafts", 100*matched/float64(max(total, 1)), total)
}
