package aliyun

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"reflect"
	"strings"
	"testing"
	"time"

	openapi "github.com/alibabacloud-go/darabonba-openapi/v2/client"
	dysms "github.com/alibabacloud-go/dysmsapi-20170525/v3/client"
	openapiutil "github.com/alibabacloud-go/openapi-util/service"
	util "github.com/alibabacloud-go/tea-utils/v2/service"
	"github.com/aliyun/credentials-go/credentials"

	"smppbridge/bridge/aliyun/acs"
	"smppbridge/bridge/provider"
)

// specialText contains invalid UTF-8 and characters that are often encoded incorrectly.
const specialText = "a b+c*~%7E/é&=\"<张>😀\n\x00\xff\xfe"

// A requestPair makes the same request twice: with this package's Client and with Alibaba
// Cloud's SDK. Responses are ignored.
type requestPair struct{ client, sdk func() }

// The test makes each request first with the Client and then with the SDK. Both use the same
// timestamp and nonce. The URL, body, signature and all headers except User-Agent must be
// equal.
func TestRequestsEqualTheSDKs(t *testing.T) {
	for _, v1 := range []bool{false, true} {
		for _, token := range []string{"", "a-token+/="} {
			t.Run(fmt.Sprintf("RPC v1 %t, token %t", v1, token != ""), func(t *testing.T) { compareWithSDK(t, v1, token) })
		}
	}
}

func compareWithSDK(t *testing.T, v1 bool, token string) {
	addr, requests := capture(t)
	route := plainRoute(t, addr)
	route.RPCV1, route.Credentials = v1, static{keysOf(testKeyID, testSecret, token)}
	c := newClient(t, nil, route)
	cfg := new(openapi.Config).SetEndpoint(addr).SetProtocol("http").
		SetAccessKeyId(testKeyID).SetAccessKeySecret(testSecret).SetSecurityToken(token)
	if v1 {
		cfg.SetSignatureAlgorithm("v2")
	}
	sdk, err := dysms.NewClient(cfg)
	if err != nil {
		t.Fatal(err)
	}
	sdk.Credential = unnamed{sdk.Credential}
	record := func(call func()) captured {
		if call(); len(requests) != 1 {
			t.Fatalf("received requests = %d, want 1", len(requests))
		}
		got := <-requests
		delete(got.header, "user-agent")
		return got
	}
	for _, pairs := range []func(context.Context, *Client, *dysms.Client) []requestPair{sendPairs, queryPairs, filingPairs} {
		for _, pair := range pairs(t.Context(), c, sdk) {
			got := record(pair.client)
			sdk.GlobalParameters = timeAndNonce(got, v1)
			if want := record(pair.sdk); !reflect.DeepEqual(got, want) {
				t.Errorf("the requests differ\nClient: %+v\nSDK:    %+v", got, want)
			}
		}
	}
}

// unnamed keeps the SDK from naming the source of its keys in an optional header.
type unnamed struct{ credentials.Credential }

func (u unnamed) GetCredential() (*credentials.CredentialModel, error) {
	m, err := u.Credential.GetCredential()
	if err == nil {
		m.ProviderName = nil
	}
	return m, err
}

func timeAndNonce(c captured, v1 bool) *openapi.GlobalParameters {
	if v1 {
		query, _ := url.ParseQuery(strings.TrimPrefix(c.target, "/?"))
		return &openapi.GlobalParameters{Queries: map[string]*string{
			"Timestamp": new(query.Get("Timestamp")), "SignatureNonce": new(query.Get("SignatureNonce")),
		}}
	}
	return &openapi.GlobalParameters{Headers: map[string]*string{
		"x-acs-date": new(c.header["x-acs-date"]), "x-acs-signature-nonce": new(c.header["x-acs-signature-nonce"]),
	}}
}

func sendPairs(ctx context.Context, c *Client, sdk *dysms.Client) (pairs []requestPair) {
	for _, params := range []string{"", `{"name":"张 +<&>*~"}`} {
		to := []provider.Recipient{{Phone: testPhone, SignName: "速通", Params: params}, {Phone: "+85251234567", SignName: "A B"}}
		send := func(n int) func() {
			return func() {
				c.Send(ctx, provider.Call{Route: "main", OutID: specialText, Template: "SMS_1", Recipients: to[:n]})
			}
		}
		one := new(dysms.SendSmsRequest).SetOutId(specialText).SetTemplateCode("SMS_1").
			SetPhoneNumbers(testPhone).SetSignName("速通").SetTemplateParam(params)
		batch := new(dysms.SendBatchSmsRequest).SetOutId(specialText).SetTemplateCode("SMS_1").
			SetPhoneNumberJson(`["` + testPhone + `","+85251234567"]`).SetSignNameJson(`["速通","A B"]`)
		if params != "" {
			batch.SetTemplateParamJson("[" + params + ",{}]")
		}
		pairs = append(pairs, requestPair{send(1), func() { sdk.SendSms(one) }}, requestPair{send(2), func() { sdk.SendBatchSms(batch) }})
	}
	return pairs
}

func queryPairs(ctx context.Context, c *Client, sdk *dysms.Client) []requestPair {
	const day = "20260304"
	r := c.route("main")
	details := new(dysms.QuerySendDetailsRequest).SetPhoneNumber(testPhone).SetSendDate(day).SetPageSize(50).SetCurrentPage(2)
	templates := new(dysms.QuerySmsTemplateListRequest).SetPageIndex(3).SetPageSize(50)
	signs := new(dysms.QuerySmsSignListRequest).SetPageIndex(4).SetPageSize(50)
	totals := new(dysms.QuerySendStatisticsRequest).SetStartDate(day).SetEndDate(day).SetIsGlobe(1).SetTemplateType(0).
		SetPageIndex(1).SetPageSize(50)
	return []requestPair{
		{func() { r.queryDetails(ctx, detailQuery{phone: testPhone}, day, 2) }, func() { sdk.QuerySendDetails(details) }},
		{func() { r.templatePage(ctx, 3) }, func() { sdk.QuerySmsTemplateList(templates) }},
		{func() { r.signPage(ctx, 4) }, func() { sdk.QuerySmsSignList(signs) }},
		{func() { c.Totals(ctx, "main", time.Date(2026, 3, 4, 0, 0, 0, 0, beijing)) }, func() { sdk.QuerySendStatistics(totals) }},
	}
}

// filingPairs returns the requests that manage templates and SMS signatures (sender names). The
// SDK has no methods for these requests, so its generic CallApi is used.
func filingPairs(ctx context.Context, c *Client, sdk *dysms.Client) []requestPair {
	type params = map[string]string
	callAPI := func(action string, query params) func() {
		api := new(openapi.Params).SetAction(action).SetVersion("2017-05-25").SetProtocol("HTTPS").SetPathname("/").
			SetMethod("POST").SetAuthType("AK").SetStyle("RPC").SetReqBodyType("formData").SetBodyType("json")
		return func() {
			sdk.CallApi(api, &openapi.OpenApiRequest{Query: openapiutil.Query(query)}, &util.RuntimeOptions{})
		}
	}
	sign := params{"SignName": "速通", "SignSource": "0", "SignType": "1", "ThirdParty": "false"}
	return []requestPair{
		{func() { c.FileTemplate(ctx, "main", TemplateApplication{Text: specialText, Class: "otp"}) },
			callAPI("CreateSmsTemplate", params{"TemplateContent": specialText, "TemplateType": "0"})},
		{func() { c.FileTemplate(ctx, "main", TemplateApplication{Code: "SMS_1", Proofs: []string{"a"}}) },
			callAPI("UpdateSmsTemplate", params{"TemplateCode": "SMS_1", "MoreData": `["a"]`})},
		{func() { c.Template(ctx, "main", "SMS_1") }, callAPI("GetSmsTemplate", params{"TemplateCode": "SMS_1"})},
		{func() { c.FileSign(ctx, "main", SignApplication{Name: "速通"}) }, callAPI("CreateSmsSign", sign)},
		{func() { c.FileSign(ctx, "main", SignApplication{Name: "速通", Update: true}) }, callAPI("UpdateSmsSign", sign)},
		{func() { c.Sign(ctx, "main", "速通") }, callAPI("GetSmsSign", params{"SignName": "速通"})},
		{func() { c.Qualifications(ctx, "main") },
			callAPI("QuerySmsQualificationRecord", params{"State": "PASS", "PageNo": "1", "PageSize": "20"})},
	}
}

// A route with SDK makes the same requests with the SDK's client. The SDK alone would pass the
// proxy's password on to the API.
func TestSDKRoute(t *testing.T) {
	t.Setenv("HTTP_PROXY", "http://user:password@127.0.0.1:1") // never used for a loopback address
	addr, requests := capture(t)
	own, viaSDK := plainRoute(t, addr), plainRoute(t, addr)
	viaSDK.SDK = true
	a, b := newClient(t, nil, own), newClient(t, nil, viaSDK)
	for _, pairs := range []func(context.Context, *Client, *dysms.Client) []requestPair{sendPairs, queryPairs, filingPairs} {
		others := pairs(t.Context(), b, nil)
		for i, pair := range pairs(t.Context(), a, nil) {
			pair.client()
			want := <-requests
			if others[i].client(); len(requests) != 1 {
				t.Fatalf("requests of the SDK = %d, want 1", len(requests))
			}
			got := <-requests
			if got.target != want.target || got.body != want.body || got.header["x-acs-action"] != want.header["x-acs-action"] ||
				!strings.HasPrefix(got.header["user-agent"], "AlibabaCloud") || got.header["proxy-authorization"] != "" {
				t.Errorf("request of the SDK = %+v, want its User-Agent and the parameters of %+v", got, want)
			}
		}
	}
	t.Setenv("DEBUG", "dara")
	if _, err := New(Config{Routes: []Route{viaSDK}}); err == nil {
		t.Error("the route was accepted although the SDK would print its requests")
	}
}

func TestSDKRouteSignsWithTemporaryKeys(t *testing.T) {
	const token = "a-token+/="
	addr, requests := capture(t)
	route := plainRoute(t, addr)
	route.SDK = true
	route.Credentials = static{keysOf(testKeyID, testSecret, token)}
	newClient(t, nil, route).Send(t.Context(), testCall())
	if len(requests) != 1 {
		t.Fatalf("requests = %d, want 1", len(requests))
	}
	got := (<-requests).header
	if got["x-acs-security-token"] != token || !strings.Contains(got["authorization"], "x-acs-security-token") {
		t.Errorf("headers = %v, want the token, covered by the signature", got)
	}
}

// The SDK refuses to sign without a secret.
func TestSDKRouteSendsNothingUnsigned(t *testing.T) {
	addr, requests := capture(t)
	route := plainRoute(t, addr)
	route.SDK = true
	r := newClient(t, nil, route).route("main")
	got := r.call(t.Context(), keysOf(testKeyID, "", ""), request{action: sendAction})
	if got.code != codeNoCredentials || len(requests) != 0 {
		t.Errorf("code = %q after %d requests, want %q and no request", got.code, len(requests), codeNoCredentials)
	}
}

// Nothing recovers from a panic of the SDK, and a request that it refuses counts against the
// route. So it must accept every text and key, and leave the parameters unchanged.
func FuzzSDKKeepsParameters(f *testing.F) {
	for _, text := range []string{"", "null", "007", "1e999", `\ud800`, "%s\u2028\xed\xa0\x80", specialText, strings.Repeat("长😀\\", 10_000)} {
		f.Add(text, text)
	}
	r := newClient(f, nil, plainRoute(f, "127.0.0.1:1")).route("main") // The test sends nothing.
	// The SDK would fail if it parsed this.
	f.Setenv("HTTP_PROXY", "%zz")
	f.Fuzz(func(t *testing.T, text, key string) {
		keys := keysOf("id"+key, "secret"+key, key)
		for _, q := range []request{
			{action: sendAction, query: acs.Params{"SignName": text, "TemplateParam": text}},
			{action: batchAction, query: acs.Params{"OutId": text}, form: acs.Params{"TemplateParamJson": text}},
			{action: queryAction, query: acs.Params{"BizId": text, "PageSize": "50"}},
			{action: "GetSmsSign", query: acs.Params{"SignName": text}},
		} {
			signed := r.signWithSDK(keys, q)
			if signed == nil {
				t.Fatalf("%s: the SDK made no request", q.action)
			}
			if got, want := urlAndBody(signed), urlAndBody(r.sign(keys, q)); got != want {
				t.Errorf("%s: request = %.300q, want %.300q", q.action, got, want)
			}
		}
	})
}

func urlAndBody(req *http.Request) string {
	var body []byte
	if req.Body != nil {
		body, _ = io.ReadAll(req.Body) // The body is in memory.
	}
	return req.URL.String() + "\n" + string(body)
}
