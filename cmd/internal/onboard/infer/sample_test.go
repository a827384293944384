package infer

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"smppbridge/cmd/internal/onboard/textgen"
)

var rareKinds = []string{"危急值报告：%d床血钾异常，请主管医生立即处理。", "手术室%d间接台提前，请麻醉医生到位。", "冷链报警：%d号疫苗冰箱温度超限。",
	"Oxygen line %d has low pressure, please inspect it."}

// withRare adds ten texts of each form, and shuffles all.
func withRare(texts []string, forms ...string) []string {
	for _, form := range forms {
		for i := range 10 {
			texts = append(texts, fmt.Sprintf(form, 11+i))
		}
	}
	rand.New(rand.NewPCG(1, 1)).Shuffle(len(texts), func(i, j int) { texts[i], texts[j] = texts[j], texts[i] })
	return texts
}

// standsFor returns how many texts with some words a sample stands for.
func (s Sample) standsFor(words string) (n int) {
	for i, text := range s.Texts {
		if strings.Contains(text, words) {
			n += s.Counts[i]
		}
	}
	return n
}

func TestRareKindsSurviveTheSampleAndGetDrafts(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	g, templates := newGenerator(t)
	for _, month := range []textgen.Options{{Count: 200_000, Chatter: textgen.UsualChatter, Dirt: 0.05}, {Count: 200_000, Chatter: 0.4}} {
		texts := withRare(g.Strings(month), rareKinds...)
		sample, err := NewSample(texts, len(texts), 20_000, 8<<20)
		if err != nil || sample.Unsearched > 0 || len(sample.Texts) != 20_000 || sample.standsFor("") != len(texts) {
			t.Fatalf("%+v: error %v; %d texts stand for %d, and %d are unsearched", month, err, len(sample.Texts), sample.standsFor(""), sample.Unsearched)
		}
		survey, err := NewSurvey(sample.Texts, Signing{})
		if err != nil {
			t.Fatal(err)
		}
		if survey.OmitDamaged(sample.Texts, sample.Counts); 10*len(survey.Drafts) > 13*(len(templates)+len(rareKinds)) {
			t.Errorf("%+v: got %d drafts, want at most 1.3 for each kind", month, len(survey.Drafts))
		}
		drafted := Sample{}
		for i, d := range survey.DraftOf {
			if d != nil {
				drafted.Texts, drafted.Counts = append(drafted.Texts, sample.Texts[i]), append(drafted.Counts, sample.Counts[i])
			}
		}
		for _, form := range rareKinds {
			if _, end, _ := strings.Cut(form, "%d"); drafted.standsFor(end) != 10 {
				t.Errorf("%+v: drafts take %d texts of %q, want 10", month, drafted.standsFor(end), form)
			}
		}
	}
}

func TestRareChoicesAndSignaturesSurviveTheSample(t *testing.T) {
	var texts []string
	for i := range 6000 {
		texts = append(texts, fmt.Sprintf("【青禾医院】您预约的%s门诊已确认，序号%d，请提前取号。", []string{"眼科", "普外", "产前", "口腔", "中医"}[i%5], 10+i%90))
	}
	texts = withRare(texts, "【青禾医院】您预约的发热门诊已确认，序号%d，请提前取号。", "【青禾分院】您预约的眼科门诊已确认，序号%d，请提前取号。")
	s, err := NewSample(texts, 2*len(texts), 200, 1<<20)
	if got := []int{len(s.Texts), s.standsFor("发热"), s.standsFor("分院"), s.standsFor("")}; err != nil || !slices.Equal(got, []int{200, 20, 20, 2 * len(texts)}) {
		t.Errorf("error %v; texts, rare choices, rare signatures and total = %v", err, got)
	}
}

func TestSurveyTellsWhatItHasNotSearched(t *testing.T) {
	tooLong := strings.Repeat("长", 1<<14)
	s, err := NewSurvey(withRare(slices.Repeat([]string{tooLong}, 300), rareKinds[0]), Signing{})
	if err != nil || len(s.Drafts) != 1 || s.Unsearched == 0 {
		t.Errorf("error %v, %d drafts, %d unsearched texts; want the rare kind's draft, and a rest", err, len(s.Drafts), s.Unsearched)
	}
}
