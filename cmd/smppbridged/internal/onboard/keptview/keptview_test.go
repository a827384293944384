package keptview

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/feature/resend"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs"
	"smppbridge/store"
)

func TestWordings(t *testing.T) {
	var texts []resend.KeptText
	add := func(count int, template, format string) {
		for i := range count {
			text := fmt.Sprintf(format, []string{"王伟", "李芳", "赵强", "陈静", "刘洋"}[i%5], 100+i)
			texts = append(texts, resend.KeptText{Number: store.Number(len(texts) + 1), State: adminapi.KeptCanBeSent, Template: template, Text: text})
		}
	}
	addSingles := func(from, to rune) {
		for i := from; i < to; i++ {
			add(1, "", string([]rune{'丰' + 9*i, '丱' + 9*i, '串' + 9*i})+"%.0[1]s")
		}
	}
	addSingles(0, 4)
	add(900, "FRAME", "%s，您的用气补贴%d元已存入账户。")
	add(30, "FRAME", "请%s到第%d号窗口办理过户手续。")
	add(20, "OWN", "%s的订单%d已发货")
	add(10, "", "发票见 https://bill.example.com/%[2]d")
	addSingles(4, maxWordings)
	templates := []configs.Template{{Code: "FRAME", Text: "通知：${text}，详询客服。"}, {Code: "OWN", Text: "${a}的订单${b}已发货"}}
	list, err := List(texts, adminapi.KeptQuery{Unmasked: true}, templates, time.Now())
	if err != nil || len(list.Wordings) != maxWordings+1 {
		t.Fatalf("%d wordings (%v), want %d and the mixed ones", len(list.Wordings), err, maxWordings)
	}
	for i, want := range []int{900, 30, 20, 10, 4, 1} {
		if w := list.Wordings[i]; len(w.Numbers) != want || w.Mixed != (want == 4) {
			t.Errorf("%q has %d texts (mixed: %v), want %d", w.Wording, len(w.Numbers), w.Mixed, want)
		}
	}
	if got := list.Wordings[2].Wording; got != templates[1].Text {
		t.Errorf("wording %q, want that of the template", got)
	}
}

// keptFor returns the text once for each phone. All texts have the same template.
func keptFor(state, text string, phones ...string) (texts []resend.KeptText) {
	for _, phone := range phones {
		texts = append(texts, resend.KeptText{State: state, Template: "T", Text: text, Phone: phone})
	}
	return texts
}

func listOf(t *testing.T, q adminapi.KeptQuery, parts ...[]resend.KeptText) []adminapi.KeptWording {
	t.Helper()
	texts := slices.Concat(parts...)
	for i := range texts {
		texts[i].Number = store.Number(i + 1)
	}
	list, err := List(texts, q, []configs.Template{{Code: "T", Text: "${a}:${b}"}}, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	return list.Wordings
}

func TestTextToThreePhonesHasItsOwnEntry(t *testing.T) {
	const waits = adminapi.KeptCanBeSent
	other := keptFor(waits, "other", "9")
	for name, c := range map[string]struct {
		texts []resend.KeptText
		want  string
	}{
		"three phones":           {keptFor(waits, "notice", "1", "2", "3"), "3 notice true, 1 ${a}:${b} false"},
		"two phones":             {keptFor(waits, "notice", "1", "2"), "3 ${a}:${b} false"},
		"reminders to one phone": {keptFor(waits, "notice", "1", "1", "2"), "4 ${a}:${b} false"},
		"the rest of a notice": {append(keptFor(adminapi.KeptDone, "notice", "1", "2"), keptFor(waits, "notice", "3")...),
			"1 notice true, 1 ${a}:${b} false"},
	} {
		var got []string
		for _, w := range listOf(t, adminapi.KeptQuery{Unmasked: true}, c.texts, other) {
			got = append(got, fmt.Sprint(len(w.Numbers), " ", w.Wording, " ", w.SameText))
		}
		if strings.Join(got, ", ") != c.want {
			t.Errorf("%s: entries %q, want %s", name, got, c.want)
		}
		for _, w := range listOf(t, adminapi.KeptQuery{Limit: 9}, c.texts, other) {
			if w.Wording != "" || w.Texts != nil {
				t.Errorf("%s: a masked list has %+v", name, w)
			}
		}
	}
}

func TestLimitKeepsTheNewestEntries(t *testing.T) {
	const waits = adminapi.KeptCanBeSent
	parts := [][]resend.KeptText{keptFor(waits, "goes on", "1", "2"), keptFor(waits, "large and old", "1", "2", "3", "4", "5")}
	for i := range maxWordings - 1 {
		parts = append(parts, keptFor(waits, fmt.Sprint("notice ", i), "1", "2", "3"))
	}
	parts = append(parts, keptFor(waits, "goes on", "3"))
	list := listOf(t, adminapi.KeptQuery{Unmasked: true, Limit: 1}, parts...)
	if len(list) != maxWordings+1 {
		t.Fatalf("%d entries, want %d and the mixed one", len(list), maxWordings)
	}
	for _, w := range list {
		if text := w.Texts[0].Text; w.Mixed != (text == "large and old") || w.SameText == w.Mixed {
			t.Errorf("the entry of %q is %+v", text, w)
		}
	}
}
