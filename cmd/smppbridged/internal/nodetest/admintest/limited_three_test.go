package admintest

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"smppbridge/bridge/journal/refusallog"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

// The sessions and refusals of both accounts are on n2. The user asks the two other nodes.
func TestLimitsHoldOnAllNodes(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t, withMarkedAccount(t))
		s := fillWithMarks(f.Nodes[1])
		own := s.Bind("test", smpp.Transmitter)
		own.Submit("139", "private")
		other := s.Bind(MarkedAccount, smpp.Transmitter)
		other.Submit(MarkedPhone, "private")
		own.Submit("139", "private")
		limited, unlimited := s.User("lab", "operate", "test"), s.User("all", "operate")
		at := func(c UserClient, node *System) UserClient {
			c.URL = "http://" + node.HTTPAddr.String()
			return c
		}
		asked := []*System{f.Nodes[0], f.Nodes[2]}

		for _, node := range asked {
			node.ImportAll()
			for _, line := range []string{
				"GET /v1/binds", "GET /v1/accounts", "GET /v1/problems", "GET /v1/brakes",
				`POST /v1/messages/refused {"unmasked":true}`, `POST /v1/messages/find {"unmasked":true}`, `POST /v1/messages/count {"by":["account"]}`,
				"POST /v1/messages/refused/count {}", "GET /messages/refused", "GET /", "GET /accounts", "GET /statistics/export.csv", "GET /messages/export.csv",
			} {
				Want(t, "an unlimited user sees the mark in "+line, strings.Contains(at(unlimited, node).Expect(200, line).Body, MarkedAccount), true)
				s.WantNoMark(line, at(limited, node).Expect(200, line).Body)
			}
			c := at(limited, node)
			Want(t, "own sessions", strings.Count(c.Expect(200, "GET /v1/binds").Body, `"node": "n2"`), 2)
			var first, second refusallog.Page
			_ = json.Unmarshal([]byte(c.Expect(200, `POST /v1/messages/refused {"limit":1}`).Body), &first)
			_ = json.Unmarshal([]byte(c.Expect(200, `POST /v1/messages/refused {"limit":1,"after":"`+first.Next+`"}`).Body), &second)
			Want(t, "own refusals on two pages", fmt.Sprint(len(first.Refused), len(second.Refused), second.Next), "1 1")
			c.Expect(404, "GET /v1/messages/"+s.Held)
			c.Expect(403, `POST /v1/cancel {"account":"zzmark"}`, "DELETE /v1/brakes/account/zzmark")
			Want(t, "redelivered", c.Expect(200, `POST /v1/messages/redeliver {"state":"delivered","dry_run":true}`).Field("count"), "1")
		}

		const pause, resume = `POST /v1/brakes {"kind":"account","name":"test"}`, "DELETE /v1/brakes/account/test"
		first, last := at(limited, asked[0]), at(limited, asked[1])
		last.Expect(200, pause)
		last.Expect(200, `POST /v1/accounts/test/test {"phone":"`+Phone+`","template":"SMS_100000003","params":{"content":"private"},"ref":"a"}`)
		Want(t, "cancelled", last.Expect(200, `POST /v1/cancel {"account":"test"}`).Field("cancelled"), "1")
		first.Expect(200, resume)
		s.Root.Expect(200, pause)
		last.Expect(403, resume, pause)

		// A new list applies at once, also to the pages that each node has cached.
		first.Browse(200, "/accounts/test")
		last.Browse(200, "/accounts/test")
		s.Root.Expect(200, `POST /v1/users/lab {"accounts":["slow"]}`)
		for _, c := range []UserClient{first, last} {
			c.Expect(403, "GET /accounts/test", "GET /v1/accounts/test")
			c.Expect(404, "GET /v1/messages/"+s.Own)
			page := c.Expect(200, "GET /accounts").Body
			Want(t, "links to the new and the old account", fmt.Sprint(strings.Contains(page, "/accounts/slow"), strings.Contains(page, "/accounts/test")), "true false")
		}
	})
}
