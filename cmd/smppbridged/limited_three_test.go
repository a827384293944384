package main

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
	inFakeTime(t, func(t *testing.T) {
		f := startThree(t, withMarkedAccount(t))
		s := fillWithMarks(f.nodes[1])
		own := s.bind("test", smpp.Transmitter)
		own.submit("139", "private")
		other := s.bind(markedAccount, smpp.Transmitter)
		other.submit(markedPhone, "private")
		own.submit("139", "private")
		limited, unlimited := s.user("lab", "operate", "test"), s.user("all", "operate")
		at := func(c userClient, node *system) userClient {
			c.url = "http://" + node.HTTPAddr.String()
			return c
		}
		asked := []*system{f.nodes[0], f.nodes[2]}

		for _, node := range asked {
			node.importAll()
			for _, line := range []string{
				"GET /v1/binds", "GET /v1/accounts", "GET /v1/problems", "GET /v1/brakes",
				`POST /v1/messages/refused {"unmasked":true}`, `POST /v1/messages/find {"unmasked":true}`, `POST /v1/messages/count {"by":["account"]}`,
				"POST /v1/messages/refused/count {}", "GET /messages/refused", "GET /", "GET /accounts", "GET /statistics/export.csv", "GET /messages/export.csv",
			} {
				want(t, "an unlimited user sees the mark in "+line, strings.Contains(at(unlimited, node).expect(200, line).body, markedAccount), true)
				s.wantNoMark(line, at(limited, node).expect(200, line).body)
			}
			c := at(limited, node)
			want(t, "own sessions", strings.Count(c.expect(200, "GET /v1/binds").body, `"node": "n2"`), 2)
			var first, second refused.Page
			_ = json.Unmarshal([]byte(c.expect(200, `POST /v1/messages/refused {"limit":1}`).body), &first)
			_ = json.Unmarshal([]byte(c.expect(200, `POST /v1/messages/refused {"limit":1,"after":"`+first.Next+`"}`).body), &second)
			want(t, "own refusals on two pages", fmt.Sprint(len(first.Refused), len(second.Refused), second.Next), "1 1")
			c.expect(404, "GET /v1/messages/"+s.held)
			c.expect(403, `POST /v1/cancel {"account":"zzmark"}`, "DELETE /v1/brakes/account/zzmark")
			want(t, "redelivered", c.expect(200, `POST /v1/messages/redeliver {"state":"delivered","dry_run":true}`).field("count"), "1")
		}

		const pause, resume = `POST /v1/brakes {"kind":"account","name":"test"}`, "DELETE /v1/brakes/account/test"
		first, last := at(limited, asked[0]), at(limited, asked[1])
		last.expect(200, pause)
		last.expect(200, `POST /v1/accounts/test/test {"phone":"`+phone+`","template":"SMS_100000003","params":{"content":"private"},"ref":"a"}`)
		want(t, "cancelled", last.expect(200, `POST /v1/cancel {"account":"test"}`).field("cancelled"), "1")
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
			want(t, "links to the new and the old account", fmt.Sprint(strings.Contains(page, "/accounts/slow"), strings.Contains(page, "/accounts/test")), "true false")
		}
	})
}
