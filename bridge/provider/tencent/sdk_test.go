package tencent

import (
	"io"
	"net/http"
	"strconv"
	"testing"
	"time"

	"github.com/tencentcloud/tencentcloud-sdk-go/tencentcloud/common"
	tchttp "github.com/tencentcloud/tencentcloud-sdk-go/tencentcloud/common/http"
	"github.com/tencentcloud/tencentcloud-sdk-go/tencentcloud/common/profile"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/sim/tencentsim"
)

type recordingTransport struct{ last *http.Request }

func (r *recordingTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	r.last = req
	return http.DefaultTransport.RoundTrip(req)
}

// This package and Tencent's official SDK must build identical signed requests. In addition,
// the simulator must accept the SDK's requests.
func TestRequestsEqualThoseOfTheSDK(t *testing.T) {
	r := newRig(t, func(c *tencentsim.Config) { c.Now = time.Now })
	route := r.Client.route("r")
	settings := profile.NewClientProfile()
	settings.HttpProfile.Endpoint, settings.HttpProfile.Scheme = r.route.Endpoint, "HTTP"
	for value, token := range map[string]string{"12.50": "", "<张&\"\\\n😀>": "a-token"} {
		params := route.sendParams(&provider.Call{OutID: "o", Template: "1000002",
			Recipients: []provider.Recipient{{International: testPhone, SignName: "速通银行", Values: []string{value, ""}}}})
		var sdk recordingTransport
		client := common.NewCommonClient(common.NewTokenCredential("sim-key", "sim-secret", token), "ap-guangzhou", settings).WithHttpTransport(&sdk)
		call := tchttp.NewCommonRequest("sms", "2021-01-11", "SendSms")
		check(t, call.SetActionParameters(params))
		check(t, client.Send(call, tchttp.NewCommonResponse()))

		unix, err := strconv.ParseInt(sdk.last.Header.Get("X-TC-Timestamp"), 10, 64)
		check(t, err)
		// The request signature must use the date in UTC. To check that, use a zone that is a
		// whole day ahead.
		otherDate := time.FixedZone("", 24*3600)
		ours, err := route.signedRequest(request{action: "SendSms", params: params}, key{"sim-key", "sim-secret", token}, time.Unix(unix, 0).In(otherDate))
		check(t, err)
		sdk.last.Header.Del("X-TC-RequestClient")
		sdk.last.Header.Del("X-TC-Language")
		want(t, "headers", ours.Header, sdk.last.Header)
		want(t, "URL and body", urlAndBody(t, ours), urlAndBody(t, sdk.last))
	}
	want(t, "number of SMS sent by the SDK", len(r.sim.Ledger()), 2)
}

func urlAndBody(t *testing.T, req *http.Request) string {
	reader, err := req.GetBody()
	check(t, err)
	body, err := io.ReadAll(reader)
	check(t, err)
	return req.URL.String() + " " + string(body)
}
