package review

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/cmd/smppctl/internal/onboard/adopt"
)

const file = `drafts:
  - {id: 1, text: "您的订单${a}已经发货。", class: notice, texts: 90, variables: [{name: a, kind: digits, min: 4, max: 4}]}
  - {id: 2, text: "您的订单${a}已经取消。", class: notice, texts: 10, variables: [{name: a, kind: digits, min: 6, max: 6}]}
  - {id: 3, text: "★欢迎光临", class: notice, texts: 90}
  - {id: 4, text: "贷款已到账", class: notice, texts: 90}
  - {id: 5, text: "账单已生成", class: notice, texts: 90, state: rejected, reason: 内容不明}
`

func write(t *testing.T, path, text string) {
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// run starts an interactive review of the draft templates above, with the given user input. The
// returned string contains the output, the saved drafts and the IDs of the agreed drafts.
func run(t *testing.T, path string, in io.Reader, o Options) string {
	write(t, path, file)
	var out strings.Builder
	if err := Run(path, in, &out, o); err != nil {
		t.Fatal(err)
	}
	c, err := drafts.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	var agreed []int
	for _, d := range c.Drafts {
		fmt.Fprintf(&out, "saved %d %s <%s> %v\n", d.ID, d.Text, d.ClientText, d.Variables)
		if d.Agreed {
			agreed = append(agreed, d.ID)
		}
	}
	return fmt.Sprint(out.String(), "agreed ", agreed)
}

func TestAnswers(t *testing.T) {
	for _, tt := range []struct {
		input   string
		options Options
		want    []string
	}{
		{"\n\n", Options{}, []string{"agreed []"}},
		{"s\r\nＹ\r\ny\ns\nq\ny", Options{}, []string{"has errors", "agreed [2]"}},
		{"", Options{AgreeOver: 10}, []string{"agreed [1]"}},
		{"y\ny", Options{Rejected: true}, []string{"内容不明", "agreed [5]"}},
		{"e\n您的订单${no}已经发货！\ny", Options{}, []string{"saved 1 您的订单${no}已经发货！ <> [{no digits 4 4", "agreed [1]"}},
		{"e 订单${no}已寄出", Options{}, []string{"do not match", "saved 1 订单${no}已寄出 <您的订单${no}已经发货。>", "agreed []"}},
		{"e 订单${a}已寄出\no", Options{}, []string{"saved 1 订单${a}已寄出 <>"}},
		{"e 订单${a}由${b}寄出\ny", Options{}, []string{"${b} gets no value", "agreed []"}},
		{"e 订单已寄出\na", Options{}, []string{"saved 1 订单已寄出 <您的订单${a}"}},
		{"e 订单已寄出\ny", Options{}, []string{"saved 1 您的订单${a}", "agreed []"}},
		{"j\n2\ny", Options{}, []string{"saved 1 您的订单${a}已经${text}。 <> [{a digits 4 6", "100 texts", "1 of 4 drafts"}},
		{"j 2\nu\ny", Options{}, []string{"saved 1 您的订单${a}已经发货。", "1 of 5 drafts"}},
		{"j 5\nj 1\nj x", Options{}, []string{"0 of 5 drafts"}},
		{"attribute a money\nclass promotion", Options{}, []string{"[{a  0 0 money", "is a promotion and"}},
	} {
		got := run(t, filepath.Join(t.TempDir(), "drafts.yaml"), strings.NewReader(tt.input), tt.options)
		for _, want := range tt.want {
			if !strings.Contains(got, want) {
				t.Errorf("input %q: result lacks %q:\n%s", tt.input, want, got)
			}
		}
	}
}

func TestLimitedNamesAreShownAndWidened(t *testing.T) {
	t.Parallel()
	const (
		notice = `text: "${who}您好，订单${no}已经发货。", class: notice`
		otp    = `text: "您的验证码是${no}。", client_text: "${who}您好，您的验证码是${no}。", class: otp`
		narrow = "kind: name, min: 2, max: 5, attribute: name"
	)
	for _, tt := range []struct {
		draft, rule, input string
		agreeOver          int
		noted, takesTom    bool
	}{
		{notice, narrow, "y", 0, true, false},
		{notice, narrow, "w\ny", 0, true, true},
		{notice, narrow, "", 10, true, false},
		{notice, "attribute: name", "w\ny", 0, true, true},
		{otp, "kind: name, min: 2, max: 5", "w\ny", 0, true, true},
		{notice, "kind: name, max: 20, attribute: user_nick", "y", 0, false, true},
		{notice, "kind: name, attribute: others", "y", 0, false, true},
	} {
		path := filepath.Join(t.TempDir(), "drafts.yaml")
		write(t, path, fmt.Sprintf("drafts: [{%s, texts: 90, variables: [{name: who, %s}, {name: no, kind: digits, min: 4, max: 5}]}]", tt.draft, tt.rule))
		var out strings.Builder
		if err := Run(path, strings.NewReader(tt.input), &out, Options{AgreeOver: tt.agreeOver}); err != nil {
			t.Fatal(err)
		}
		c, err := drafts.Load(path)
		if err != nil {
			t.Fatal(err)
		}
		d := c.Drafts[0].ForClients()
		tom := strings.NewReplacer("${who}", "Tom Smith", "${no}", "1234").Replace(d.Text)
		takesTom := matchesAll(d, []string{tom}) && d.Variables[0].Attribute != "name"
		noted := strings.Contains(out.String(), "${who} takes only names")
		if noted != tt.noted || takesTom != tt.takesTom || !d.Agreed || d.Variables[1].Kind != "digits" {
			t.Errorf("%+v: noted = %v, takes Tom = %v, draft = %+v; output:\n%s", tt, noted, takesTom, d, &out)
		}
	}
}

// An onRead is an io.Reader without data. Each Read calls the function and returns io.EOF.
type onRead func()

func (f onRead) Read([]byte) (int, error) { f(); return 0, io.EOF }

func TestYesDoesNotApplyToATextThatWasNotShown(t *testing.T) {
	path := filepath.Join(t.TempDir(), "drafts.yaml")
	edit := onRead(func() { write(t, path, strings.Replace(file, "发货", "丢失", 1)) })
	got := run(t, path, io.MultiReader(edit, strings.NewReader("y\n")), Options{})
	if !strings.Contains(got, "draft:   您的订单${a}已经丢失") || !strings.HasSuffix(got, "agreed []") {
		t.Errorf("the output must show the edited draft, and no draft must be marked as agreed; output:\n%s", got)
	}
}

func TestANoticeGetsTheVariablesThatACodeLeftOut(t *testing.T) {
	t.Parallel()
	const whole = "验证码${code}，金额${amount}元"
	d := &drafts.Draft{Class: drafts.OTP, Text: "验证码${code}", ClientText: whole}
	if err := setClass(d, drafts.Notice); err != nil || d.Text != whole || d.ClientText != "" {
		t.Errorf("draft = %+v, %v; want the text %s", d, err, whole)
	}
}

func TestWholeTextIsANoticeThatKeepsItsClass(t *testing.T) {
	const policy = `signatures: [青禾]
routes: [{name: main, kind: dysmsapi, account: main}]
`
	for input, class := range map[string]string{"whole": "otp", "whole\nclass notice": "notice"} {
		path := filepath.Join(t.TempDir(), "drafts.yaml")
		write(t, path, `drafts: [{text: "验证码${code}", client_text: "包裹已到${place}快递柜，验证码${code}", class: otp,
  variables: [{name: code, attribute: numberCaptcha, kind: digits}, {name: place, attribute: others}]}]`)
		var out strings.Builder
		answers := input + "\nwhole\nexample code 东门\nexample x 1\nexample place 东门\ny"
		if err := Run(path, strings.NewReader(answers), &out, Options{}); err != nil {
			t.Fatal(err)
		}
		for _, want := range []string{`answer "whole"`, "no shortened", `"example place VALUE"`, "does not take", `no variable "x"`, "example: 包裹已到东门快递柜"} {
			if !strings.Contains(out.String(), want) {
				t.Errorf("the output lacks %q:\n%s", want, &out)
			}
		}
		c, err := drafts.Load(path)
		if err != nil {
			t.Fatal(err)
		}
		d := c.Drafts[0]
		d.State, d.Code = drafts.Approved, "SMS_1"
		change, err := adopt.PrepareDocument(policy, c, adopt.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if got := change.Policy.Templates[0]; got.Class != class || got.ApprovedText != "" || d.Type() != drafts.Notice || !d.Agreed {
			t.Errorf("%q: draft %+v gives %+v, want a whole notice of the class %s", input, d, got, class)
		}
	}
}

func TestAgreeOverAsksTheReleasedQuestions(t *testing.T) {
	path := filepath.Join(t.TempDir(), "drafts.yaml")
	write(t, path, `drafts:
- {id: 1, texts: 40, class: notice, text: "您的工单#${number}已受理，请耐心等待。", variables: [{name: number, attribute: other_number2}]}
- {id: 2, texts: 40, class: notice, text: "会议定于${time}召开，请准时参加。", variables: [{name: time, attribute: time, values: [3月1日]}]}
- {id: 3, texts: 40, class: notice, text: "图书应于${time}归还，请勿逾期。", variables: [{name: time, attribute: time, values: [周一]}]}`)
	var out strings.Builder
	if err := Run(path, strings.NewReader("s\ns\ns\n"), &out, Options{AgreeOver: 5}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"draft 1: has the mark #", "Agreed to 2 drafts", "The advice above", "Draft 2:"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the output lacks %q:\n%s", want, &out)
		}
	}
}
