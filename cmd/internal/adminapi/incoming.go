package adminapi

import "time"

// Incoming is the response to GET /v1/incoming. It lists the messages from phones that could
// not be assigned to an account, oldest first.
type Incoming struct {
	Total    int               `json:"total"` // number of messages on all pages
	Messages []IncomingMessage `json:"messages"`
}

// An IncomingMessage is a message from a phone.
type IncomingMessage struct {
	Seq        uint64    `json:"seq"` // to get the next page, pass the last Seq as the query parameter "after"
	ReceivedAt time.Time `json:"received_at"`
	Phone      string    `json:"phone"` // masked unless the request has full=true
	DestCode   string    `json:"dest_code"`
	Characters int       `json:"characters"`
	Text       string    `json:"text,omitempty"` // empty unless the request has full=true
}
