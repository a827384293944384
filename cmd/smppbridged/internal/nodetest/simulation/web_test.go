package simulation

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"smppbridge/smpp"
)

const webhookAddr = "127.0.3.1:1"

// stateFailed stands for the HTTP API's state "failed" if its reason does not tell which one.
const stateFailed smpp.MessageState = 100

// A webClient is an account's HTTP client and its webhook.
type webClient struct {
	*simulation
	account int
	dice    *dice
}

func newWebClient(s *simulation, account int) *webClient {
	c := &webClient{simulation: s, account: account, dice: newDice(s.seed, "webhook")}
	serveHTTP(s.outside, webhookAddr, c) // It ends with the process.
	return c
}

// An answer of the HTTP API. Its codes are those of SMPP.
type answer struct {
	Code smpp.Status
	Data struct {
		ID      string
		IDs     []string
		Refused []struct {
			Phone string
			Code  smpp.Status
		}
		Phones []struct{ Phone, State, Reason string }
	}
}

// request makes a request, and completes the exchanges that the function "note" has added to the
// history. The function "read" can add details from the answer.
func (c *webClient) request(d *dice, method, path string, form url.Values, note func(node string) []*exchange, read func(*answer, []*exchange)) {
	n := c.anyNode(d)
	patience, vanishes := 20*sec, c.stormy() && c.has(vanishing) && d.percent(5)
	if vanishes {
		patience = d.duration(ms, 6*c.latency)
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	r := must(http.NewRequestWithContext(ctx, method, "http://"+n.addr(apiPort)+"/api/sms/"+path, strings.NewReader(form.Encode())))
	r.SetBasicAuth(c.first.accounts[c.account].name, password)
	var exchanges []*exchange
	c.locked(func() { exchanges = note(n.id()) })
	status, body := c.fetch(r)

	c.mu.Lock()
	defer c.mu.Unlock()
	if status == 0 || status == http.StatusGatewayTimeout {
		for _, x := range exchanges {
			x.broken, x.vanished = c.now(), vanishes
		}
		return
	}
	var a answer
	check(json.Unmarshal(body, &a))
	for _, x := range exchanges {
		x.answered, x.status = c.now(), a.Code
	}
	read(&a, exchanges)
}

func (c *webClient) submit(d *dice, m *message) {
	var phones []string
	for _, member := range m.group {
		phones = append(phones, member.phone)
	}
	form := url.Values{"phone": {strings.Join(phones, ",")}, "ref": {m.source}, "content": {m.text(m.token)}}
	if m.sendAt != 0 {
		form.Set("send_at", c.start.Add(m.sendAt).Format(time.RFC3339))
	}
	c.locked(func() {
		for _, member := range m.group {
			if member.sendAt == 0 { // The ttl would count from each repetition.
				member.expires = 0
			}
		}
	})
	if m.expires != 0 {
		form.Set("ttl", fmt.Sprint(int((m.expires-m.sendAt)/sec)))
	}
	note := func(node string) []*exchange { return c.noteSubmit(m, node) }
	c.request(d, http.MethodPost, "send", form, note, func(a *answer, exchanges []*exchange) {
		for i, x := range exchanges {
			for _, r := range a.Data.Refused {
				if r.Phone == phones[i] {
					x.status = r.Code
				}
			}
			if x.ok() && len(a.Data.IDs) == 0 { // With several ids, the answer does not tell whose is which.
				x.id = a.Data.ID
			}
		}
	})
}

func (c *webClient) path(d *dice, m *message) string {
	return pick(d, "refs/"+m.source, "messages/"+m.submits[0].id)
}

func (c *webClient) cancel(d *dice, m *message) {
	note := func(node string) (list []*exchange) {
		for _, member := range m.group {
			list = append(list, c.noteExchange(&member.cancels, node)...)
		}
		return list
	}
	c.request(d, http.MethodDelete, c.path(d, m), nil, note, func(a *answer, exchanges []*exchange) {
		// A list is cancelled for the numbers that still wait, and the answer tells which.
		for _, p := range a.Data.Phones {
			i := slices.IndexFunc(m.group, func(member *message) bool { return member.phone == p.Phone })
			if len(m.group) > 1 && stateOf(p.State, p.Reason) != smpp.StateDeleted {
				exchanges[i].status = smpp.StatusCancelFail
			}
		}
	})
}

func (c *webClient) lookUp(d *dice, m *message) {
	note := func(node string) []*exchange { return c.noteExchange(&m.lookups, node) }
	c.request(d, http.MethodGet, c.path(d, m), nil, note, func(a *answer, exchanges []*exchange) {
		for _, p := range a.Data.Phones {
			if p.Phone == m.phone {
				exchanges[0].state = stateOf(p.State, p.Reason)
			}
		}
	})
}

func stateOf(state, reason string) smpp.MessageState {
	switch {
	case state == "delivered":
		return smpp.StateDelivered
	case state == "unknown":
		return smpp.StateUnknown
	case state != "failed":
		return smpp.StateEnroute
	case reason == "expired":
		return smpp.StateExpired
	case reason == "cancelled":
		return smpp.StateDeleted
	}
	return stateFailed
}

// ServeHTTP is the webhook.
func (c *webClient) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var event struct {
		Type string
		Data struct{ ID, Ref, Phone, State, Reason, To, Content string }
	}
	if json.NewDecoder(r.Body).Decode(&event) != nil {
		panic(http.ErrAbortHandler) // The node has died.
	}
	fails := c.stormy() && c.has(unanswered) && c.dice.percent(15)
	arrival := delivery{at: c.now(), account: c.account, node: "the leader", event: r.Header.Get("webhook-id"), acknowledged: !fails}
	c.locked(func() {
		if e := &event.Data; event.Type == "sms.received" {
			c.noteReply(arrival, e.Phone, e.To, e.Content)
		} else {
			c.noteResult(&result{delivery: arrival, id: e.ID, state: stateOf(e.State, e.Reason), err: e.Reason}, e.Ref, e.Phone)
		}
	})
	if !fails {
		return
	}
	if c.dice.percent(25) {
		panic(http.ErrAbortHandler)
	}
	w.WriteHeader(pick(c.dice, http.StatusInternalServerError, http.StatusNotFound, http.StatusFound))
}
