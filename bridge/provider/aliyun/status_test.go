package aliyun

import "testing"

// StatusOfErr converts a receipt's "err" value to an SMPP command_status, using the table of
// Alibaba Cloud's error codes. If several table rows have the same "err" value, the first row
// wins.
func TestStatusOfErr(t *testing.T) {
	for err, want := range map[string]uint32{
		"033": 0x0B, "090": 0x0B, "026": 0x0B, // recipient errors
		"032": 0x0A, "053": 0x0A, // sender name errors (a later table row has 0x45)
		"031": 0x45, "040": 0x45, "043": 0x45, "051": 0x45,
		"036": 0x45, // invalid parameters (a later table row has 0x08)
		"044": 0x01,
		"038": 0x58, "096": 0x58,
		"099": 0x08, "060": 0x08,
		"199": 0x45, "117": 0x45, "": 0x45, "no such err": 0x45,
	} {
		if got := builtin.StatusOfErr(err); got != want {
			t.Errorf("StatusOfErr(%q) = %#x, want %#x", err, got, want)
		}
	}
	for _, r := range rows {
		if r.class == classPermanent && builtin.StatusOfErr(r.err) == csOK {
			t.Errorf("StatusOfErr(%s) = ESME_ROK, want a failure status for code %s", r.err, r.code)
		}
	}
}
