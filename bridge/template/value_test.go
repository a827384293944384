package template

import "testing"

// wantParams matches a text with one template. A variable's name selects its Kind.
func wantParams(t *testing.T, template, text, want string) {
	t.Helper()
	match, err := setOfKinds(t, template).Match(text, Options{Sign: "阿里云"})
	got := match.APIParams()
	if err != nil {
		got = "refused"
	}
	if got != want {
		t.Errorf("text %q, template %q: params = %s, want %s", text, template, got, want)
	}
}

func TestAmountGetsItsLeadingZero(t *testing.T) {
	for _, tt := range []struct{ template, text, want string }{
		{"结息${decimal}元。", "结息.35元。", `{"decimal":"0.35"}`},
		{"结息${decimal}元。", "结息.00元。", `{"decimal":"0.00"}`},
		{"结息${decimal}元。", "结息 ．３５ 元", `{"decimal":"0.35"}`},
		{"Interest of ${decimal}.", "Interest of .35.", `{"decimal":"0.35"}`},
		{"Interest of ${decimal}.", "Interest of .35", `{"decimal":"0.35"}`},
		{"Interest: $${decimal}", "Interest: $.35.", `{"decimal":"0.35"}`},
		{"结息${number}元。", "结息.35元。", `{"number":".35"}`},
		{"结息${decimal}元。", "结息.元。", "refused"},
		{"结息${decimal}元。", "结息.3.5元。", "refused"},

		// The dot ends an abbreviation, or lies inside a number.
		{"Paid Rs${decimal} today", "Paid Rs.35 today", "refused"},
		{"Paid Rs ${decimal} today", "Paid Rs.35 today", "refused"},
		{"Оплата руб${decimal}", "Оплата руб.35", "refused"},
		{"राशि रु${decimal}", "राशि रु.35", "refused"},
		{"Pago de S/${decimal}", "Pago de S/.35", "refused"},
		{"利率1${decimal}%", "利率1.35%", "refused"},
	} {
		wantParams(t, tt.template, tt.text, tt.want)
	}
	got, err := setOfKinds(t, "结息${decimal}元。").Params("T", map[string]string{"decimal": ".35"})
	if want := `{"decimal":"0.35"}`; got != want || err != nil {
		t.Errorf("Params of .35 = %s, %v; want %s", got, err, want)
	}
}

func TestFinalDotOfAValue(t *testing.T) {
	for _, tt := range []struct{ template, text, want string }{
		{"Your password is ${a}.", "Your password is Ab3x9k..", `{"a":"Ab3x9k."}`},
		{"Your password is ${free}.", "Your password is 12345..", `{"free":"12345."}`},
		{"密码是${a}。", "密码是Ab3x9k.。", `{"a":"Ab3x9k."}`},
		{"Built with ${a}.", "Built with ASP.NET..", `{"a":"ASP.NET."}`},
		{"Write to ${a}.", "Write to li@example.com..", `{"a":"li@example.com."}`},

		{"Balance ${number}.", "Balance 12.50..", `{"number":"12.50"}`},
		{"Balance ${decimal}.", "Balance 12.50..", `{"decimal":"12.50"}`},
		{"Come at ${time}.", "Come at 10:30..", `{"time":"10:30"}`},
		{"Write to ${email_address}.", "Write to li@example.com..", `{"email_address":"li@example.com"}`},
		{"Your code is ${alnum}.", "Your code is Ab3x9k..", `{"alnum":"Ab3x9k"}`},
		{"状态：${a}。", "状态：已停机。。", `{"a":"已停机"}`},
		{"State: ${a}.", "State:down..", `{"a":"down"}`}, // no exact match
	} {
		wantParams(t, tt.template, tt.text, tt.want)
	}
}

func TestLeadingZeroCountsTowardsMax(t *testing.T) {
	set := mustNew(t, []Template{{Code: "T", Text: "结息${a}元。", Vars: map[string]VarRule{"a": {Kind: decimal, Max: 4}}}})
	for text, fits := range map[string]bool{"结息.35元。": true, "结息.355元。": false} {
		if _, err := set.Match(text, Options{Sign: "阿里云"}); (err == nil) != fits {
			t.Errorf("Match(%q) = %v, want success = %v", text, err, fits)
		}
	}
}
