package kept

import (
	"fmt"
	"testing"
	"time"

	"smppbridge/bridge/again"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs"
	"smppbridge/store"
)

func TestWordings(t *testing.T) {
	var texts []again.KeptText
	add := func(count int, template, format string) {
		for i := range count {
			text := fmt.Sprintf(format, []string{"王伟", "李芳", "赵强", "陈静", "刘洋"}[i%5], 100+i)
			texts = append(texts, again.KeptText{Number: store.Number(len(texts) + 1), State: adminapi.KeptCanBeSent, Template: template, Text: text})
		}
	}
	add(900, "FRAME", "%s，您的用气补贴%d元已存入账户。")
	add(30, "FRAME", "请%s到第%d号窗口办理过户手续。")
	add(20, "OWN", "%s的订单%d已发货")
	add(10, "", "发票见 https://bill.example.com/%[2]d")
	for i := range rune(maxWordings) {
		add(1, "", string([]rune{'丰' + 9*i, '丱' + 9*i, '串' + 9*i})+"%.0[1]s")
	}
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
