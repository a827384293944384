package nodetest

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"smppbridge/smpp"
	"smppbridge/store/journal/refused"
)

// The sessions and refusals of both accounts are on n2. The user asks the two other nodes.
func TestLimitsHoldOnAllNodes(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t, withMarkedAccount(t))
		s := fillWithMarks(f.Nodes[1])
		own := s.Bind("test", smpp.Transmitter)
		own.submit("139", "private")
		other := s.Bind(markedAccount, smpp.Transmitter)
		other.submit(markedPhone, "private")
		own.submit("139", "private")
		limited, unlimited := s.user("lab", "operate", "test"), s.user("all", "operate")
		at := func(c userClient, node *System) userClient {
			c.url = "http://" + node.HTTPAddr.String()
			return c
		}
		asked := []*System{f.Nodes[0], f.Nodes[2]}

		for _, node := range asked {
			node.importAll()
			for _, line := range []string{
				"GET /v1/binds", "GET /v1/accounts", "GET /v1/problems", "GET /v1/brakes",
				`POST /v1/messages/refused {"unmasked":true}`, `POST /v1/messages/find {"unmasked":true}`, `POST /v1/messages/count {"by":["account"]}`,
				"POST /v1/messages/refused/count {}", "GET /messages/refused", "GET /", "GET /accounts", "GET /statistics/export.csv", "GET /messages/export.csv",
			} {
				Want(t, "an unlimited user sees the mark in "+line, strings.Contains(at(unlimited, node).expect(200, line).body, markedAccount), true)
				s.wantNoMark(line, at(limited, node).expect(200, line).body)
			}
			c := at(limited, node)
			Want(t, "own sessions", strings.Count(c.expect(200, "GET /v1/binds").body, `"node": "n2"`), 2)
			var first, second refused.Page
			_ = json.Unmarshal([]byte(c.expect(200, `POST /v1/messages/refused {"limit":1}`).body), &first)
			_ = json.Unmarshal([]byte(c.expect(200, `POST /v1/messages/refused {"limit":1,"after":"`+first.Next+`"}`).body), &second)
			Want(t, "own refusals on two pages", fmt.Sprint(len(first.Refused), len(second.Refused), second.Next), "1 1")
			c.expect(404, "GET /v1/messages/"+s.held)
			c.expect(403, `POST /v1/cancel {"account":"zzmark"}`, "DELETE /v1/brakes/account/zzmark")
			Want(t, "redelivered", c.expect(200, `POST /v1/messages/redeliver {"state":"delivered","dry_run":true}`).field("count"), "1")
		}

		const pause, resume = `POST /v1/brakes {"kind":"account","name":"test"}`, "DELETE /v1/brakes/account/test"
		first, last := at(limited, asked[0]), at(limited, asked[1])
		last.expect(200, pause)
		last.expect(200, `POST /v1/accounts/test/test {"phone":"`+Phone+`","template":"SMS_100000003","params":{"content":"private"},"ref":"a"}`)
		Want(t, "cancelled", last.expect(200, `POST /v1/cancel {"account":"test"}`).field("cancelled"), "1")
		first.expect(200, resume)
		s.root.expect(200, pause)
		last.expect(403, resume, pause)

		// A new list applies at once, also to the pages that each node has cached.
		first.browse(200, "/accounts/test")
		last.browse(200, "/accounts/test")
		s.root.expect(200, `POST /v1/users/lab {"accounts":["slow"]}`)
		for _, c := range []userClient{first, last} {
			c.expect(403, "GET /accounts/test", "GET /v1/accounts/test")
			c.expect(404, "GET /v1/messages/"+s.own)
			page := c.expect(200, "GET /accounts").body
			Want(t, "links to the new and the old account", fmt.Sprint(strings.Contains(page, "/accounts/slow"), strings.Contains(page, "/accounts/test")), "true false")
		}
	})
}
