package drafts

import (
	"crypto/sha256"
	"fmt"
	"testing"
)

func TestNameHasGeneralWordsAndTheHash(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ text, mainland, abroad string }{
		{"尊敬的${name}，您的订单${order}已发货。", "订单-发货", "订单-发货"},
		{"王小明您好，尾号1234的信用卡还款未成功，请还款。", "信用卡-还款-未成功", "信用卡-还款-未成功"},
		{"订单已发货，快递包裹请签收", "订单-发货-快递-包裹", "订单-发货-快递-包裹"},
		{"Dear Tom, your Verification code is ${order}", "verification-code", "verification"},
		{"Cardiff barcode: two tickets", "tickets", "tickets"},
		{"欧阳真${code}", "SMS", "SMS"},
	} {
		hash := fmt.Sprintf("%x", sha256.Sum256([]byte(tt.text)))[:8]
		mainland, abroad := (&Draft{Text: tt.text}).Name(), (&Draft{Text: tt.text, International: true}).Name()
		if mainland != tt.mainland+"-"+hash || mainland != TemplateName(tt.text) || abroad != tt.abroad+"-intl-"+hash {
			t.Errorf("%s: names = %s and %s, want the words %s and %s", tt.text, mainland, abroad, tt.mainland, tt.abroad)
		}
		for name, isAbroad := range map[string]bool{mainland: false, abroad: true, "smpp-" + hash: false, "smpp-" + hash + "-intl": true} {
			if !IsNameOf(name, tt.text, isAbroad) || IsNameOf(name, tt.text, !isAbroad) || IsNameOf(name, tt.text+"!", isAbroad) {
				t.Errorf("%s must name only the text %s with international = %v", name, tt.text, isAbroad)
			}
		}
	}
}
