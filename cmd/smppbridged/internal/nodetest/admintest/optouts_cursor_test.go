package admintest

import (
	"encoding/base64"
	"net/http"
	"strings"
	"testing"

	"smppbridge/cmd/internal/adminapi"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
)

func TestCursorOfMaskedOptOutsHidesTheNumber(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startAPISite(t)
		s.addUsers()
		s.expect(http.StatusOK, "operate", `POST /v1/optouts {"account":"test","add":["PHONE","15800000002"]}`)
		const list = "GET /v1/optouts?account=test&limit=1&after="
		first := answerTo[adminapi.OptOuts](s, "view", list)
		if raw, _ := base64.RawURLEncoding.DecodeString(first.Next); strings.Contains(string(raw), Phone) {
			t.Error("the cursor contains the whole phone number")
		}
		if second := answerTo[adminapi.OptOuts](s, "view", list+first.Next); len(second.OptOuts) != 1 || second.OptOuts[0].Phone != "158****0002" || second.Next != "" {
			t.Errorf("second page = %+v, want only 158****0002 and no cursor", second)
		}
		// The node must refuse a forged paging cursor. Otherwise a caller could start a page at any
		// phone number. A binary search would then reveal the masked digits.
		s.expect(http.StatusBadRequest, "view", list+base64.RawURLEncoding.EncodeToString([]byte("13950000000")))
	})
}

// An encrypted cursor is random text, so it can contain the name of a placeholder.
func TestHarnessKeepsCursorsIntact(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startAPISite(t)
		for _, cursor := range []string{"coDAYKYnv", "co-DAY-KY", "DAY_KYnv", "co3DAY"} {
			req, _ := s.newRequest("GET /v1/optouts?phone=PHONE&after=" + cursor)
			Want(t, "query", req.URL.RawQuery, "phone="+Phone+"&after="+cursor)
		}
	})
}
