package infer

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func mustSigning(t *testing.T, texts []string, listed ...string) Signing {
	t.Helper()
	s, err := NewSigning(texts, listed)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestListedSignaturesAndValues(t *testing.T) {
	for text, want := range map[string]string{
		"【QH365】到了":        "QH365|到了",
		"【青禾预警】到了。【东站】":    "青禾预警|到了。【东站】",
		"【东站】到了【青禾】":       "青禾|【东站】到了",
		"【青 禾】到了。【东站】":     "青禾|到了。【东站】",
		"【青禾】到了[青禾]":       "青禾|到了",
		"【青禾】到了。【QH365】":   "青禾|到了。【QH365】",
		"[青禾]到了。【QH365】":   "QH365|[青禾]到了。",
		"[青禾]到了。[QH365]":   "青禾|到了。[QH365]",
		"来自：【青禾】":          "青禾|来自：",
		"结果：【通过】":          "|结果：【通过】",
		"Result: [ pass ]": "|Result: [ pass ]",
		"结果为[阳性]。":         "|结果为[阳性]。",
		"奖品是［雨伞］退订回T":      "|奖品是［雨伞］退订回T",
		"【远山】结果：【通过】":      "远山|结果：【通过】",
		"[]到了[]":           "|[]到了[]",
	} {
		signature, body := mustSigning(t, []string{text}, "青禾", "青禾预警", "QH365").cut(text)
		if signature+"|"+body != want {
			t.Errorf("cut(%q) = %q, %q; want %q", text, signature, body, want)
		}
	}
}

func TestNamesThatShareADraftAreLabels(t *testing.T) {
	wordings := strings.NewReplacer("pump", "水泵%d的压力有变化，请留意。", "book", "您借的第%d册书即将到期。", "code", "验证码73910%d，请勿转发。", "long", "验证码7391055%d。")
	type counts = map[string]int
	for _, tt := range []struct {
		name, listed string
		texts        counts
		want         string // the unlisted signatures
	}{
		{"two labels", "青禾", counts{"[偏高]pump": 3, "[正常]pump": 3}, ""},
		{"a rare third label", "青禾", counts{"pump[偏高]": 3, "pump[正常]": 3, "pump[偏低]": 1}, ""},
		{"an obvious label", "青禾", counts{"[告警]pump": 3, "[正常]pump": 3}, ""},
		{"labels at both ends", "青禾", counts{"[偏高]pump[东区]": 6, "[偏高]pump[西区]": 4, "[正常]pump[东区]": 3}, ""},
		{"labels and a signature", "青禾", counts{"[偏高]pump【远山】": 3, "[正常]pump【远山】": 3, "pump【远山】": 3}, "远山"},
		{"usually beside a signature", "青禾", counts{"[偏高]pump【青禾】": 3, "[偏高]book": 3}, ""},
		{"stray texts", "青禾", counts{"【远山】pump": 9, "【白鹭】pump": 2}, "白鹭 远山"},
		{"a name with 90%", "青禾", counts{"【远山】pump": 27, "【白鹭】pump": 3}, "远山"},
		{"a name with less than 90%", "青禾", counts{"【远山】pump": 26, "【白鹭】pump": 3}, ""},
		{"a rare label beside a usual one", "青禾", counts{"[正常]pump": 90, "[偏高]pump": 5}, "正常"},
		{"different wordings", "青禾", counts{"【远山】pump": 5, "【白鹭】book": 5}, "白鹭 远山"},
		{"half of the texts", "青禾", counts{"【远山】pump": 3, "【白鹭】pump": 3, "【远山】book": 3}, ""},
		{"less than half", "青禾", counts{"【远山】pump": 3, "【白鹭】pump": 3, "【远山】book": 4}, "远山"},
		{"one name is listed", "白鹭", counts{"【远山】pump": 5, "【白鹭】pump": 5}, "远山"},
		{"unknown site", "", counts{"【远山】pump": 5, "【白鹭】pump": 5}, "白鹭 远山"},
		{"one-time codes", "青禾", counts{"【远山】code": 5, "【白鹭】code": 5}, "白鹭 远山"},
		{"long one-time codes", "青禾", counts{"【远山】long": 5, "【白鹭】long": 5}, "白鹭 远山"},
	} {
		var texts []string
		for form, n := range tt.texts {
			for i := range n {
				texts = append(texts, fmt.Sprintf(wordings.Replace(form), i))
			}
		}
		slices.Sort(texts)
		got := mustSigning(t, texts, strings.Fields(tt.listed)...).Unlisted()
		slices.Sort(got)
		if strings.Join(got, " ") != tt.want {
			t.Errorf("%s: signatures = %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestRareLabelSurvivesTheReplacementOfItsCounterpart(t *testing.T) {
	// The other name is a signature only if it has 90% of the texts.
	for _, tt := range []struct {
		replaced, other int
		want            string
	}{{45, 5, ""}, {44, 5, ""}, {5, 5, ""}, {5, 44, ""}, {5, 45, "偏高"}} {
		var texts []string
		for i := range tt.replaced {
			texts = append(texts, fmt.Sprintf("[正常]水泵%d的压力有变化，请留意。", i))
		}
		for i := range tt.other {
			texts = append(texts, fmt.Sprintf("[偏高]水泵%d的压力有变化，请留意。", i))
		}
		s, err := NewSigning(texts, []string{"青禾", "正常"}, "正常")
		if got := strings.Join(s.Unlisted(), " "); err != nil || got != tt.want {
			t.Errorf("%d names beside %d replaced ones: signatures = %q, %v; want %q", tt.other, tt.replaced, got, err, tt.want)
		}
	}
}
