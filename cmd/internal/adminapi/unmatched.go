package adminapi

import "smppbridge/cluster/gather"

// UnmatchedTexts is the response to GET /v1/unmatched. It is a random sample of the SMS texts
// that matched no template. Texts are collected only for accounts that have the option "learn".
type UnmatchedTexts struct {
	Texts      []string            `json:"texts"`           // at most 20,000, in random order
	Unanswered []gather.Unanswered `json:"unanswered"`      // nodes that did not answer, so their texts are missing
	Edits      []DraftEdit         `json:"edits,omitempty"` // of the drafts for these texts, if the request names an account
}
