package aliyun

import (
	"errors"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	openapi "github.com/alibabacloud-go/darabonba-openapi/v2/client"
	dysms "github.com/alibabacloud-go/dysmsapi-20170525/v3/client"
	openapiutil "github.com/alibabacloud-go/openapi-util/service"
	util "github.com/alibabacloud-go/tea-utils/v2/service"
	"github.com/alibabacloud-go/tea/tea"

	"smppbridge/bridge/aliyun/acs"
)

var (
	errSDKDebug = errors.New("client: sdk would print phone numbers and texts; remove dara from the environment variable DEBUG")
	errSigned   = errors.New("the route sends the signed request")
)

// sdkPrints reports whether the environment makes the SDK print each request.
func sdkPrints() bool { return slices.Contains(strings.Split(os.Getenv("DEBUG"), ","), "dara") }

// A requestRecorder is the SDK's HTTP client for one call. It sends nothing, because the SDK's
// transport has no write deadline and follows redirects, and its errors lose the HTTP status.
type requestRecorder struct{ signed *http.Request }

// Call implements the SDK's interface HttpClient. Its error ends the SDK's call.
func (r *requestRecorder) Call(req *http.Request, _ *http.Transport) (*http.Response, error) {
	r.signed = req
	return nil, errSigned
}

// signWithSDK returns the request that the official SDK builds and signs, or nil if it makes none.
func (r *route) signWithSDK(keys Keys, q request) *http.Request {
	var recorder requestRecorder
	_ = r.invokeSDK(keys.signingKey(), q, &recorder) // An error other than errSigned may quote the request.
	return recorder.signed
}

// invokeSDK creates a client for each call. That is cheap, and a shared client has data races.
func (r *route) invokeSDK(key acs.Key, q request, recorder *requestRecorder) error {
	client, err := dysms.NewClient(&openapi.Config{
		Endpoint: &r.Endpoint, Protocol: new(r.scheme()), HttpClient: recorder,
		AccessKeyId: &key.ID, AccessKeySecret: &key.Secret, SecurityToken: &key.Token,
		NoProxy: &r.Endpoint, // otherwise the SDK sends the proxy's password to the API
		GlobalParameters: &openapi.GlobalParameters{Headers: map[string]*string{
			"x-acs-date": new(r.signingTime().UTC().Format(time.RFC3339)), "x-acs-signature-nonce": new(acs.NewNonce()),
		}},
	})
	if err != nil {
		return err
	}
	switch q.action {
	case sendAction:
		return invoke(q, client.SendSms)
	case batchAction:
		return invoke(q, client.SendBatchSms)
	case queryAction:
		return invoke(q, client.QuerySendDetails)
	}
	api := new(openapi.Params).SetAction(q.action).SetVersion(apiVersion).SetProtocol("HTTPS").SetPathname("/").
		SetMethod("POST").SetAuthType("AK").SetStyle("RPC").SetReqBodyType("formData").SetBodyType("json")
	_, err = client.CallApi(api, &openapi.OpenApiRequest{Query: openapiutil.Query(q.query)}, &util.RuntimeOptions{})
	return err
}

// invoke calls a method of the SDK's client with the parameters of q.
func invoke[Request, Response any](q request, method func(*Request) (Response, error)) error {
	typed := new(Request)
	for _, params := range []acs.Params{q.query, q.form} {
		if len(params) == 0 {
			continue
		}
		if err := tea.Convert(params, typed); err != nil {
			return err
		}
	}
	_, err := method(typed)
	return err
}
