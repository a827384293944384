package coverage

import (
	"fmt"
	"slices"
	"testing"

	"smppbridge/bridge/feature/catalog"
)

func TestFiguresStandForTheWholeFile(t *testing.T) {
	s := newSite(t, approve("V", "notice", visit), adopt("notice", refund, "decimal"))
	texts := slices.Concat(fill(visitText, 5), fill("已退款1,234元，请查收。", 5), fill("请速到{place}室会诊，谢谢。", 5), []string{"今晚停电"})
	counts := slices.Concat(slices.Repeat([]int{100}, 5), slices.Repeat([]int{10}, 5), slices.Repeat([]int{2}, 5), []int{7})
	r, err := Find(s.Policy, "his", []catalog.Status{s.cloud}, texts, counts)
	got := fmt.Sprint(r.Texts, r.Estimated, r.Counts, r.Reworded, r.Groups[0].Offer.Accepts, r.Groups[1].Texts, r.Batch.Sent, r.Left)
	if want := "567 true map[rare:7 sent:50 waiting:510] map[P:50] 500 10 550 [{今晚停电 7}]"; err != nil || got != want {
		t.Errorf("error %v, figures:\n got %s\nwant %s", err, got, want)
	}
}

func TestLeftTextsShowNoDigitsOrCodes(t *testing.T) {
	for text, want := range map[string]string{
		"王伟您好，１２床血钾6.8，单号AB12cd":              "王伟您好，*床血钾*，单号*",
		"验证码QWERTY，请勿泄露":                      "验证码*，请勿泄露",
		"初始密码为x!yz#Q，请修改":                     "初始密码为*，请修改",
		"Your OTP is wxyz, token: abcd":       "Your OTP is *, token: *",
		"门禁码：hqzt":                            "门禁码：*",
		"Open https://t.example.cn/kWzPq now": "Open https://t.example.cn/* now",
	} {
		if r := newSite(t).find(t, []string{text, text}); !slices.Equal(r.Left, []Left{{want, 2}}) {
			t.Errorf("%s: left = %v, want %q twice", text, r.Left, want)
		}
	}
	var texts []string
	for i := range rune(300) {
		texts = append(texts, string('一'+i))
	}
	r := newSite(t).find(t, texts, []string{"停电1", "停电22"}, fill(reportText, 2), fill(visitText, 20))
	if len(r.Left) != 301 || r.Left[0] != (Left{"停电*", 2}) {
		t.Errorf("%d are listed, first %v; want all 301, and the most frequent first", len(r.Left), r.Left[0])
	}
}

func TestEachChangeIsCounted(t *testing.T) {
	for text, changed := range map[string]int{
		"已退款1,234.50元，请查收。": 1, "已退款12元,请查收。": 1, "已退款12元，请查收": 1,
		"已退款12元，请查收。": 0, "【青禾医院】已退款12元，请查收。": 0, "已退款12元，请查收。 [青禾医院]": 0,
	} {
		if r := newSite(t, adopt("notice", refund, "decimal")).find(t, []string{text}); r.Counts[Sent] != 1 || r.Reworded["P"] != changed {
			t.Errorf("%s: counts %v, changed %v; want %d", text, r.Counts, r.Reworded, changed)
		}
		if r := newSite(t, approve("V", "notice", refund)).find(t, []string{text}); r.Batch.Sent != 1 || r.Batch.Changed != changed {
			t.Errorf("%s: batch %+v, want %d changed", text, r.Batch, changed)
		}
	}
	if r := newSite(t, withFallback).find(t, []string{"【青禾医院】今晚停电"}); r.Counts[Fallback] != 1 || len(r.Reworded) > 0 {
		t.Errorf("counts %v, changed %v; want an unchanged text of the fallback", r.Counts, r.Reworded)
	}
}

func TestAnAmountDraftedAsOthersKeepsItsComma(t *testing.T) {
	const drafted = "您的账户转入${amount}元，请核对。"
	for _, tt := range []struct{ amount, filed, namedAfter, want string }{
		{"1,234.50", drafted, drafted, "[number any decimal] 0"},
		{"1,234.50", "您的账户转入${n}元，请核对。", drafted, "[number any decimal] 0"},
		{"1,234.50", drafted, visit, "[decimal number any] 3"},
		{"1234.50", drafted, drafted, "[decimal number any] 0"},
	} {
		r := newSite(t, approve("V", "notice", tt.filed), namedAfter(tt.namedAfter)).find(t, fill("您的账户转入"+tt.amount+"元，请核对。", 3))
		if got := fmt.Sprint(r.Groups[0].Offer.Variables[0].Kinds, r.Batch.Changed); got != tt.want {
			t.Errorf("%+v: kinds and changed texts = %s", tt, got)
		}
	}
}
