package adminapi

import (
	"context"
	"net/http"
	"net/url"
	"time"

	"smppbridge/cluster/gather"
)

// UnmatchedTexts is the response to GET /v1/unmatched. It is a random sample of the SMS texts
// that matched no template. Texts are collected only for accounts that have the option "learn".
type UnmatchedTexts struct {
	Texts      []string            `json:"texts"`      // at most 20,000, in random order
	Unanswered []gather.Unanswered `json:"unanswered"` // nodes that did not answer, so their texts are missing
}

// UnmatchedTexts fetches the sample of one account, or of all accounts if the name is empty. It
// fails if no selected account has the option "learn".
func (c Client) UnmatchedTexts(ctx context.Context, account string) (sample UnmatchedTexts, err error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	err = c.exchange(ctx, http.MethodGet, "/v1/unmatched?account="+url.QueryEscape(account), nil, &sample)
	return sample, err
}
