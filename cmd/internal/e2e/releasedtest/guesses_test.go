package releasedtest

import (
	"slices"

	"smppbridge/smpp"
)

// guessAccounts have a catch-all template for each side, so only the bridge's guesses decide about their texts.
var guessAccounts = []account{
	{name: "optouts", protocol: smpp34, keys: "templates: []", cases: afterOptOuts},
	{name: "spelling", protocol: smpp34, keys: "templates: []", cases: bothSpellings},
	{name: "namedgsm", protocol: smpp34, keys: "templates: [], default_alphabet: gsm", cases: namedGSM},
}

var (
	// advertsWithNumbers have a value that nothing calls a code.
	advertsWithNumbers = []string{"充1000送200", "Mate60到货", "2027春装上新", "每月加10元享20GB流量", "会员日输入优惠码SAVE20"}
	namedSecrets       = []string{
		"您的包裹已到，取件码48291376", "请凭3-2-1008到东门驿站取件", "您的取餐码A12", "门禁码*7362#", "您的登录密码已重置为Ab3x9", "临时密码（24小时有效）：hTqWzKpm",
		"482913是您的登录凭证", "请输入482913完成登录", "Your pickup code is 8216", "Your password was reset to 482913",
	}

	// The client means these in ASCII, and in GSM 7-bit.
	asciiTexts = []string{"HK$120 paid", "Write to help@shop.example", "[DOWN] his_db", "Password: Xk2^Lq9p", "A|B|C", "Log in with @Abc12!"}
	gsmTexts   = []string{"Herr Müller, Köln", "¡Hola! ¿Mañana en ESPAÑA?", "TÜV fällig nach § 29", "Hyvää päivää"}
	// The spelling rule takes these texts in GSM 7-bit for ASCII.
	misreadGSMTexts = []string{"Paiement reÇu, merci", "Tarif: 5 ¤"}
)

// afterOptOuts sends texts with an opt-out notice to phones that have opted out.
func afterOptOuts(g *traffic) {
	for _, text := range slices.Concat(advertsWithNumbers, namedSecrets) {
		for _, form := range []string{whole, udh8} {
			c := g.add(text + optOutEndings[0])
			c.form, c.optedOut = form, true
		}
	}
}

// bothSpellings sends texts with data_coding 0 to each side. Some libraries always set sm_default_msg_id.
func bothSpellings(g *traffic) {
	g.addToBothSides(asciiTexts, smpp.AlphabetASCII)
	g.addToBothSides(gsmTexts, smpp.AlphabetGSM7)
	g.add(orderText).fields.SMDefaultMsgID = 1
}

// namedGSM is for an account that sets default_alphabet: gsm, whatever its client sends.
func namedGSM(g *traffic) {
	g.addToBothSides(asciiTexts, smpp.AlphabetASCII)
	g.addToBothSides(slices.Concat(gsmTexts, misreadGSMTexts), smpp.AlphabetGSM7)
}

func (g *traffic) addToBothSides(texts []string, alphabet smpp.Alphabet) {
	for _, text := range texts {
		home, away := g.add(text), g.add(text)
		home.coding, away.coding = coding{0, alphabet}, coding{0, alphabet}
		away.abroad = true
		away.spell(hongKong)
	}
}
