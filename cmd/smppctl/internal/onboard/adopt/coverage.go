package adopt

import (
	"smppbridge/bridge/policy"
	"smppbridge/cmd/internal/onboard/check"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/cmd/internal/wording"
)

// Coverage estimates the percentage of logged SMS texts that match the policy's templates. It
// returns one line of output. The logged texts are grouped into drafts (proposed templates).
// Coverage tests the sample texts of each draft, and weights the result by the size of the
// group. For a draft without samples, it tests a generated example.
func Coverage(words *wording.Language, x *policy.Explainer, content *drafts.Content) string {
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
	return words.Sprintf("coverage: about %.1f%% of %d texts match, estimated from the drafts", 100*matched/float64(max(total, 1)), total)
}
