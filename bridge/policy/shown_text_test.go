package policy

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"smppbridge/configs"
	"smppbridge/store"
)

// Each of these wordings has a word for a password or a code, so no value in ${a} may be shown.
var secretWordings = []string{
	"您的初始密码是${a}，请登录后修改。", "密码${a}", "您的登录密码已重置为${a}。", "临时密码（24小时有效）：${a}", "门锁密码已更新为*${a}#。", "口令${a}点击登录",
	"${a}是您的密码", "${a}（登录密码）", "【${a}】为查询密码", "${a}为您在青禾医院的验证码", "您的确认码是${a}，工作人员不会向您索要验证码。", "授权码${a}，详询96120",
	"Your password has been reset to ${a}.", "PIN:${a}", "${a} is your password", "Password ${a} for Anna", "Password:\n${a}",
	"密码已重置，请使用${a}登录", "登录口令已重置，请使用${a}登录，勿泄露验证码", "Use ${a}. That is your password.", "支付码为${a}日内有效", "Your PIN is set at ${a}",
}

// In these, the value is far from the name of a verification code. A date or an amount would be shown there, as in a bill.
var distantWordings = []string{"验证码仅用于本次签约，如同意请告知柜员${a}。"}

// A secretText is a text that the node or the provider has for a message with a secret value.
type secretText struct {
	policy  *Policy
	message store.Message
	rest    string // the text without the secret
}

// newSecret returns a value of any script and shape.
func newSecret(rnd *rand.Rand, mayBeDate bool) string {
	if mayBeDate && rnd.IntN(5) == 0 {
		shapes := []string{"19%d-03-18", "48%d.13", "12:%d", "4%d,913", "$48%d", "20%d.1"}
		return fmt.Sprintf(shapes[rnd.IntN(len(shapes))], 10+rnd.IntN(50))
	}
	alphabets := []string{"0123456789", "abcxyzKQZW", "for", "Ab3x9!@#%^&*_-/", "!@#%&*.,;", "山高水长七三六二", "０１２３ＡＢ", "парольé①😀", "5 8 2 a"}
	alphabet := []rune(alphabets[rnd.IntN(len(alphabets))])
	secret := make([]rune, 4+rnd.IntN(8))
	for i := range secret {
		secret[i] = alphabet[rnd.IntN(len(alphabet))]
	}
	return strings.TrimSpace(string(secret))
}

// generateSecretTexts gives each wording every relation to the policy, and fills it with count secrets in each.
func generateSecretTexts(t *testing.T, count int, visit func(secretText)) {
	const other = "请用${a}进入"
	rnd := rand.New(rand.NewPCG(1, 0))
	for i, wording := range append(secretWordings, distantWordings...) {
		doc, err := configs.ParsePolicy("test", fmt.Appendf(nil, `
signatures: [测试]
routes: [{name: main, endpoint: "127.0.0.1:1"}]
templates:
  - {code: SMS_OWN, class: notice, text: %[1]q}
  - {code: SMS_ANY, class: notice, text: "${content}", vars: {content: {kind: free}}}
  - {code: SMS_EDITED, class: notice, text: "${a}-${b}，${c}。"}
  - {code: SMS_APPROVED, class: notice, text: %[2]q, approved_text: %[1]q}
  - {code: SMS_CLIENTS, class: notice, text: %[1]q, approved_text: %[2]q}
`, wording, other))
		if err != nil {
			t.Fatal(err)
		}
		p, err := compile(1, doc)
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range []struct{ code, sent string }{
			{"SMS_OWN", wording}, {"SMS_ANY", wording}, {"SMS_EDITED", wording}, {"SMS_REMOVED", wording},
			{"SMS_APPROVED", wording}, {"SMS_APPROVED", other}, {"SMS_CLIENTS", wording}, {"SMS_CLIENTS", other},
		} {
			for range count {
				sent := fmt.Sprintf([]string{"%s", "【测试】%s", "%s[测试]", "【已删除】%s"}[rnd.IntN(4)], c.sent)
				text := strings.Replace(sent, "${a}", newSecret(rnd, i < len(secretWordings)), 1)
				visit(secretText{p, store.Message{Class: configs.ClassNotice, TemplateCode: c.code, Text: text}, strings.Replace(sent, "${a}", "", 1)})
			}
		}
	}
}

// isMadeOf reports whether all characters that a text shows come from rest, in their order.
func isMadeOf(shown, rest string) bool {
	for _, c := range strings.ReplaceAll(shown, "****", "") {
		_, after, found := strings.Cut(rest, string(c))
		if !found {
			return false
		}
		rest = after
	}
	return true
}

func TestNoCharacterOfANamedSecretIsShown(t *testing.T) {
	t.Parallel()
	readable := 0
	generateSecretTexts(t, 20, func(s secretText) {
		shown, isSecret := s.policy.TextToShow(s.message)
		if !isMadeOf(shown, s.rest) {
			t.Errorf("%s: %q is shown as %q", s.message.TemplateCode, s.message.Text, shown)
		}
		if !isSecret {
			readable++
		}
	})
	if readable < 1000 {
		t.Errorf("only %d texts are readable", readable)
	}
}
