// Package aliyunintl sends messages through Alibaba Cloud's international site (Dysmsapi
// 2018-05-01). FACTS.md describes the API.
//
// The international site and the China site use the same API gateway. This package therefore
// relies on package aliyun for credentials, request signing, metrics and delivery reports.
// Package aliyunsim simulates both sites.
//
// The API cannot show that a call was not executed, so an uncertain call is never repeated.
//
//	client.go  sends messages and queries their states
//	codes.go   translates error codes to the China site's error codes
package aliyunintl

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"
	"sync"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/aliyun"
)

// A Route holds an endpoint of the international site and the credentials of an Alibaba Cloud
// account.
type Route struct {
	aliyun.Route
	SenderID string // optional sender ID for messages to numbers outside mainland China
}

// A Client calls the API of the international site. It is safe for concurrent use.
type Client struct {
	api *aliyun.Client

	mu        sync.RWMutex
	senderIDs map[string]string // guarded by mu; keyed by route name
	validity  []string          // guarded by mu; the routes that send ValidityPeriod
}

var _ provider.Querier = (*Client)(nil)

// New returns a Client without contacting the API. It ignores cfg.Site.
func New(cfg aliyun.Config) (*Client, error) {
	c := &Client{}
	cfg.Site = &aliyun.Site{
		Version: "2018-05-01", CodeField: "ResponseCode", IDField: "MessageId",
		Action: action, Params: c.params, Equivalent: equivalent,
	}
	var err error
	if c.api, err = aliyun.New(cfg); err != nil {
		return nil, err
	}
	return c, nil
}

// SetRoutes replaces all routes. If it returns an error, the old routes stay in use.
func (c *Client) SetRoutes(routes []Route) error {
	list, senderIDs := make([]aliyun.Route, len(routes)), map[string]string{}
	for i, r := range routes {
		list[i], senderIDs[r.Name] = r.Route, r.SenderID
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := c.api.SetRoutes(list); err != nil {
		return err
	}
	c.senderIDs = senderIDs
	return nil
}

// SendValidityOn names the routes that tell the API when a message to a number abroad expires.
func (c *Client) SendValidityOn(routes []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.validity = routes
}

func (c *Client) sendsValidity(route string) bool {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return slices.Contains(c.validity, route)
}

// SetOutcomes replaces the table that maps error codes to outcomes.
func (c *Client) SetOutcomes(t *aliyun.Table) { c.api.SetOutcomes(t) }

// Send makes at most one request and returns its outcome. The call must have one recipient.
func (c *Client) Send(ctx context.Context, call provider.Call) provider.Answer {
	return c.api.Send(ctx, call)
}

func action(call provider.Call) string {
	if len(call.Recipients) == 1 && call.Recipients[0].Original != nil {
		return "SendMessageToGlobe"
	}
	return "SendMessageWithTemplate"
}

func (c *Client) params(call provider.Call) (params map[string]string, _ error) {
	if len(call.Recipients) != 1 {
		return nil, errors.New("a call must have exactly one recipient")
	}
	if to := &call.Recipients[0]; to.Original != nil {
		params = map[string]string{"To": to.International, "From": c.senderID(call.Route), "Message": to.Original.Text, "TaskId": call.OutID}
		if expires := to.Original.Expires; !expires.IsZero() && c.sendsValidity(call.Route) {
			params["ValidityPeriod"] = strconv.Itoa(max(1, int(time.Until(expires).Seconds())))
		}
	} else {
		params = map[string]string{"To": to.International, "From": to.SignName, "TemplateCode": call.Template, "TemplateParam": to.Params}
	}
	maps.DeleteFunc(params, func(_, value string) bool { return value == "" })
	return params, nil
}

func (c *Client) senderID(route string) string {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.senderIDs[route]
}

// Query implements provider.Querier. It needs the MessageId that the API returned when the SMS
// was sent. If that response was lost, the message cannot be queried.
func (c *Client) Query(ctx context.Context, q provider.Query) (provider.Found, error) {
	if q.BizID == "" {
		return provider.Found{}, provider.ErrCannotAsk
	}
	body, err := c.api.QueryAction(ctx, q.Route, "QueryMessage", map[string]string{"MessageId": q.BizID})
	if aliyun.ErrorCode(err) == codeNotFound {
		return provider.Found{}, nil
	}
	if err != nil {
		return provider.Found{}, err
	}
	r, ok := aliyun.ParseInternationalReport(body)
	switch {
	case !ok || r.BizID != q.BizID:
		return provider.Found{}, errors.New("QueryMessage: the answer has no status for this message")
	case r.Ending == 0:
		return provider.Found{Known: true}, nil
	}
	return provider.Found{Known: true, Final: true, Ending: r.Ending, Err: r.Err, Code: r.Code, DoneAt: r.DoneAt}, nil
}
