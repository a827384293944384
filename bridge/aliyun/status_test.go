package aliyun

import "testing"

// StatusOfErr converts the "err" value of a receipt to an SMPP command_status. It uses the
// table of Alibaba Cloud's error codes. Several rows can have the same "err" value, and the
// first of them decides.
func TestStatusOfErr(t *testing.T) {
	for err, want := range map[string]uint32{
		"033": 0x0B, "090": 0x0B, "026": 0x0B, // recipient errors
		"032": 0x0A, "053": 0x0A, // SMS signature (sender name) errors; a later row has status 0x45
		"031": 0x45, "040": 0x45, "043": 0x45, "051": 0x45,
		"036": 0x45, // invalid parameters; a later row has status 0x08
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
