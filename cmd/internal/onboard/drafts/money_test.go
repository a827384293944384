package drafts

import "testing"

func TestMoneyAllowsNoSign(t *testing.T) {
	if got := ChooseAttribute(Notice, []string{"12.50", "-3"}, "money"); got != "others" {
		t.Errorf("attribute for a negative amount = %s, want others", got)
	}
}
