package accounterror_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"smppbridge/bridge/provider/aliyun"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/internal/wording/accounterror"
)

// sendingCodes maps the codes under which a node counts its calls to whether they are account errors.
func sendingCodes(t *testing.T) map[string]bool {
	table, err := aliyun.NewTable(nil)
	if err != nil {
		t.Fatal(err)
	}
	codes := map[string]bool{}
	for _, line := range table.Lines() {
		codes[strings.TrimSuffix(line.Code, "*")] = line.Class == "account"
	}
	return codes
}

func alertPattern(t *testing.T) string {
	rules, err := os.ReadFile("../../../../configs/alerts.yml")
	if err != nil {
		t.Fatal(err)
	}
	found := regexp.MustCompile(`(?s)record: smppbridge:account_refusals.*?code=~"(.*?)"`).FindSubmatch(rules)
	if found == nil {
		t.Fatal("alerts.yml has no codes for smppbridge:account_refusals")
	}
	return strings.ReplaceAll(string(found[1]), `\\`, `\`)
}

func matches(pattern, code string) bool {
	return regexp.MustCompile("^(" + pattern + ")$").MatchString(code)
}

func TestTableAgreesWithSendingAndAlerts(t *testing.T) {
	labels, alert, sending := accounterror.Labels(accounterror.Causes()...), alertPattern(t), sendingCodes(t)
	for code, want := range sending {
		if inTable, inAlert := matches(labels, code), matches(alert, code); inTable != want || inAlert != want {
			t.Errorf("%s: an account error for sending = %t, in the table = %t, in alerts.yml = %t", code, want, inTable, inAlert)
		}
		renewed := code == "InvalidSecurityToken.Expired" || code == "MissingSecurityToken"
		if _, known := accounterror.Of(code); known != (want || renewed) {
			t.Errorf("%s: known = %t, but an account error for sending = %t", code, known, want)
		}
	}
	// The other direction: the table has no code that sending and the alert would not recognise.
	for pattern := range strings.SplitSeq(labels, "|") {
		family, _, _ := strings.Cut(pattern, `\.`)
		recognised := sending[family]
		for code := range sending {
			recognised = recognised || matches(pattern, code)
		}
		if example := strings.NewReplacer(`\.`, ".", ".*", "X").Replace(pattern); !recognised || !matches(alert, example) {
			t.Errorf("%s is in the table, but sending or alerts.yml lacks it", pattern)
		}
	}
}

func TestEachErrorHasItsWords(t *testing.T) {
	codes := []string{"InvalidAccessKeyId.AccessPolicyDenied"}
	for code := range sendingCodes(t) {
		codes = append(codes, code)
	}
	for _, code := range codes {
		e, known := accounterror.Of(code)
		for _, key := range []string{e.Cure, e.Cause.Clause, e.Cause.Step} {
			if known && wording.Languages()["zh"].Word(key, "") == "" {
				t.Errorf("%s: the key %q has no words", code, key)
			}
		}
	}
}

// These two columns move the leadership, so a change needs a reason.
func TestVerdicts(t *testing.T) {
	both := `InvalidAccessKeyId InvalidAccessKeyId.NotFound InvalidAccessKeyId.Inactive InvalidAccessKeyId.AccessPolicyDenied
		InvalidSecurityToken InvalidSecurityToken.Expired InvalidSecurityToken.Malformed MissingSecurityToken
		SignatureDoesNotMatch isv.DENY_IP_RANGE `
	ofMachine := strings.Fields(both + `isp.RAM_PERMISSION_DENY Forbidden Forbidden.RAM NoPermission no_credentials
		IncompleteSignature InvalidTimeStamp InvalidTimeStamp.Expired IllegalTimestamp`)
	ofKey := strings.Fields(both + "isv.PRODUCT_UN_SUBSCRIPT isv.PRODUCT_UNSUBSCRIBE isv.ACCOUNT_NOT_EXISTS")
	codes := slices.Concat(ofMachine, ofKey, []string{""})
	for code := range sendingCodes(t) {
		codes = append(codes, code)
	}
	for _, code := range codes {
		e, _ := accounterror.Of(code)
		if want := slices.Contains(ofMachine, code); e.Cause.DependsOnMachine != want {
			t.Errorf("%s: DependsOnMachine = %t, want %t", code, !want, want)
		}
		if want := slices.Contains(ofKey, code); e.RefusesKey != want {
			t.Errorf("%s: RefusesKey = %t, want %t", code, !want, want)
		}
	}
}
