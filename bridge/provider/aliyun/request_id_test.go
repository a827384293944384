package aliyun

import (
	"testing"

	"smppbridge/bridge/provider"
)

func TestAnswerHasTheRequestID(t *testing.T) {
	batch := testCall()
	batch.Recipients = append(batch.Recipients, provider.Recipient{Phone: "13800002222"})
	for _, tt := range []struct {
		status     int
		body, want string
	}{
		{200, okBody, "A216483A-5E87-49A3-9142-276821F5E10E"},
		{200, business("isv.BUSINESS_LIMIT_CONTROL", "x"), "C0A0BE93-B44F-4350-BCC8-B677F78C3802"},
		{400, gateway("Throttling.User", "x"), "A57FBFD7-B44F-4350-BCC8-B677F78C3802"},
		{200, `{"Code":"OK","RequestId":"` + testPhone + `"}`, ""},
		{500, `{"Code":"InternalError"}`, ""},
	} {
		c := newClient(t, nil, plainRoute(t, serve(t, respond(tt.status, tt.body)).URL))
		for _, call := range []provider.Call{testCall(), batch} {
			if got := send(t, c, call).RequestID; got != tt.want {
				t.Errorf("%d recipients, response %s: RequestID = %q, want %q", len(call.Recipients), tt.body, got, tt.want)
			}
		}
	}
}
