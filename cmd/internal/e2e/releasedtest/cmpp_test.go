package releasedtest

import (
	"fmt"
	"time"

	"smppbridge/cmd/internal/cmpp"
)

// A cmppClient plays the cases of a CMPP account.
type cmppClient struct {
	*cmpp.Client
	account   string
	responses chan *cmpp.Response // closed when the connection ends
	got       *record
}

func dialCMPP(n *node, account string, version cmpp.Version, got *record) cmppClient {
	n.t.Helper()
	n.smppctl("key", "cmpp", account)
	m := cmppClient{cmpp.NewClient(n.dial(n.cmpp), version), account, make(chan *cmpp.Response, 1), got}
	must(n.t, m.Login(account, password))
	go m.read() // It ends with the connection.
	return m
}

// read does not use Client.Next, which acknowledges a DELIVER before its caller has recorded it.
func (m cmppClient) read() {
	defer close(m.responses)
	for {
		h, body, err := cmpp.Read(m.In)
		if err != nil {
			return
		}
		var response cmpp.Response
		var deliver cmpp.Deliver
		switch {
		case h.Command == cmpp.SubmitID|cmpp.Resp && cmpp.Decode(body, m.Version, &response) == nil:
			m.responses <- &response
		case h.Command == cmpp.DeliverID && cmpp.Decode(body, m.Version, &deliver) == nil:
			m.addDeliver(deliver)
			h.Command |= cmpp.Resp
			_ = m.Send(h, &cmpp.Response{ID: deliver.ID}) // The next read notices a broken connection.
		}
	}
}

func (m cmppClient) addDeliver(d cmpp.Deliver) {
	line := fmt.Sprintf("for %s: from %s to %s, TP_udhi %d, Msg_Fmt %d: ", m.account, d.Phone, d.Dest, d.UDHI, d.Format)
	r := d.Report
	if r == nil {
		m.got.add(caseOf(d.Phone), fact{kind: otherReply}, line+fmt.Sprintf("%q", withoutReference(d.Text)))
		return
	}
	line += fmt.Sprintln(r.ID.Number(), r.ID.Position(), r.Stat, zoneOf(r.Submitted), zoneOf(r.Done), r.Phone, r.Err)
	m.got.add(caseOf(r.Phone), fact{kind: otherReceipt}, line)
}

func (m cmppClient) submit(c *testCase, step string) {
	submit := cmpp.Submit{Registered: 1, Format: c.coding.dataCoding, Source: source, Numbers: []string{c.to}}
	texts := []string{c.octets()}
	if c.form == multi {
		submit.Numbers = append(submit.Numbers, c.secondPhone())
	}
	if c.form == udh8 || len(texts[0]) > 140 {
		submit.UDHI, texts = 1, c.parts()
		for i := range texts {
			texts[i] = c.partHeader(byte(len(texts)), byte(i+1)) + texts[i]
		}
	}
	defer time.AfterFunc(patience, func() { m.Close() }).Stop()
	for i, text := range texts {
		submit.Text = text
		_, _ = m.Request(cmpp.SubmitID, &submit) // Without a request, there is no response.
		r, f := <-m.responses, fact{otherResponse, fmt.Sprint(step, " ", i+1)}
		if r == nil {
			m.got.add(c.number, f, "the connection has ended")
			return
		}
		m.got.add(c.number, f, fmt.Sprint("Result ", r.Result, ", Msg_Id ", r.ID.Number(), " ", r.ID.Position()))
		if r.Result != 0 {
			return
		}
		m.got.addID(c.number, r.ID.Number().String())
	}
}

// The bridge answers QUERY without regard to messages, and no CMPP case is cancelled.
func (cmppClient) query(*testCase, string) {}
func (cmppClient) cancel(*testCase)        {}
