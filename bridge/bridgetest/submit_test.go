package bridgetest

import (
	"strings"
	"testing"

	"smppbridge/smpp"
)

func submitSM(text string) *smpp.SubmitSM {
	octets, err := smpp.EncodeText(smpp.DataCodingUCS2, smpp.AlphabetGSM7, text)
	if err != nil {
		panic(err)
	}
	return &smpp.SubmitSM{DestinationAddr: "13800138000", DataCoding: smpp.DataCodingUCS2, ShortMessage: octets}
}

// replaceOne replaces a substring in doc. It fails the test unless the substring occurs exactly
// once.
func replaceOne(t *testing.T, doc, old, with string) string {
	t.Helper()
	if strings.Count(doc, old) != 1 {
		t.Fatalf("%q occurs %d times in the policy, want 1", old, strings.Count(doc, old))
	}
	return strings.Replace(doc, old, with, 1)
}
