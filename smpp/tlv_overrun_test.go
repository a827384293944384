package smpp

import (
	"strings"
	"testing"
)

func TestOverrunNamesOnlyAStandardParameter(t *testing.T) {
	for rest, want := range map[string]string{
		"\x02\x0A\x00\x02ab" + "\x02\x04\x00\x24abc": "user_message_reference: an optional",
		"482913": "an optional", // the end of a text, after a wrong sm_length
		"\x02":   "an optional",
	} {
		c := cursor{rest: rest}
		if c.tlvs(); c.err == nil || !strings.Contains(c.err.Error(), "STREAM: "+want) {
			t.Errorf("parameters %q: error = %v, want one that begins with %q", rest, c.err, want)
		}
	}
}
