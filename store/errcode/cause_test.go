package errcode

import (
	"fmt"
	"strings"
	"testing"
)

func TestCause(t *testing.T) {
	for _, tt := range []struct{ err, code, want string }{
		{"031", "UNDELIV:031", Foreign},
		{"199", "odd:199", Foreign},
		{"031", "031", Foreign},

		// The SMSC's err came in network_error_code.
		{"031", "UNDELIV:000", Foreign},
		{"027", "rejected", Foreign},
		{"027", ":27", Foreign},
		{"027", "MK:0001", Foreign},
		{"027", "ABSENT:27", Foreign},
		{"027", "DELIVRD", Foreign},
		{"027", "DELIVRD:000", Foreign},
		{"102", "MK:0001:000", Foreign},
		{"102", "UNDELIV", Foreign},
		{"117", "UNDELIV", Foreign},
		{"120", "UNDELIV:000", Foreign},

		{"", "", ""},
		{"000", "DELIVRD:000", "000"},
		{"031", "", "031"},
		{"031", "ESME_RINVDFTMSGID", "031"},
		{"031", "FailedOperation.TemplateIncorrectOrUnapproved", "031"},
		{"102", "MK:0001", "102"},
		{"117", "EXPIRED", "117"},
		{"119", "MK:0001", "119"},
		{"119", "119", "119"},
		{"199", "199", "199"},
		{"120", "UNDELIV", "120"},
		{"199", "UNDELIV:000", "199"},
	} {
		if got := Cause(tt.err, tt.code); got != tt.want {
			t.Errorf("Cause(%q, %q) = %q, want %q", tt.err, tt.code, got, tt.want)
		}
	}
}

func TestMarkForeign(t *testing.T) {
	for _, code := range []string{"", "UNDELIV", "EXPIRED", "ABSENT", "MK:0001", "DELIVRD:000"} {
		for n := 1; n <= 999; n++ {
			err := fmt.Sprintf("%03d", n)
			stored := MarkForeign(err, code)
			if Cause(err, stored) != Foreign || Unmarked(err, stored) != code {
				t.Errorf("err %s with the code %q is stored with %q", err, code, stored)
			}
		}
	}
	if stored := MarkForeign("031", strings.Repeat("x", maxCode)); len(stored) > maxCode {
		t.Errorf("the code %q is too long to store", stored)
	}
}

func TestUnmarkedKeepsACloudProvidersCode(t *testing.T) {
	for _, code := range []string{None, CarrierCode, Other} {
		if got := Unmarked(code, code); got != code {
			t.Errorf("the code %q becomes %q", code, got)
		}
	}
}
