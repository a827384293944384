package adminapi

import "time"

// Incoming is the response to GET /v1/incoming. It lists the incoming messages that belong to
// no account, oldest first.
type Incoming struct {
	Total    int               `json:"total"` // number of messages on all pages
	Messages []IncomingMessage `json:"messages"`
}

// An IncomingMessage is a message from a phone.
type IncomingMessage struct {
	// To get the next page, pass the last Seq as the query parameter "after".
	Seq        uint64    `json:"seq"`
	ReceivedAt time.Time `json:"received_at"`
	Phone      string    `json:"phone"` // masked by default, complete with full=true
	DestCode   string    `json:"dest_code"`
	Characters int       `json:"characters"`
	Text       string    `json:"text,omitempty"` // only with full=true
}
