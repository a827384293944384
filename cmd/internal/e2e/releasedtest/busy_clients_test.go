package releasedtest

import (
	"errors"
	"fmt"
	"net"
	"time"

	"smppbridge/cmd/internal/cmpp"
	"smppbridge/smpp"
)

// A busyClient has one submit open at a time. It reads only while it waits for a response.
type busyClient interface {
	// submit also reports whether the node has asked the client to leave.
	submit(to string) (accepted, leave bool)
	Close() error
}

// keepSubmitting submits until the node asks the client to leave, a submit fails, or pause is closed.
func keepSubmitting(client busyClient, firstPhone int, pause <-chan struct{}) (accepted int, lost bool) {
	defer client.Close()
	for {
		ok, leave := client.submit(fmt.Sprint(13700000000 + firstPhone + accepted))
		if !ok {
			return accepted, true
		}
		accepted++
		if leave {
			return accepted, false
		}
		select {
		case <-pause:
			return accepted, false
		case <-time.After(submitEvery):
		}
	}
}

func (r *run) dialBusy(a *account) busyClient {
	r.t.Helper()
	if a.isCMPP() {
		version := map[string]cmpp.Version{cmpp2: cmpp.V2, cmpp3: cmpp.V3}[a.protocol]
		client := cmpp.NewClient(r.dial(r.cmpp), version)
		must(r.t, client.SetDeadline(time.Now().Add(patience)))
		must(r.t, client.Login(a.name, password))
		return busyCMPP{client}
	}
	conn := r.dial(r.smpp)
	must(r.t, conn.SetDeadline(time.Now().Add(patience)))
	client := &busySMPP{Conn: conn, frames: smpp.NewReader(conn, smpp.MaxPDU)}
	if ok, _ := client.ask(&smpp.Bind{Type: smpp.Transceiver, SystemID: a.name, Password: password, InterfaceVersion: 0x34}); !ok {
		r.t.Fatalf("%s refuses the bind of %s", r.build.dir, a.name)
	}
	return client
}

func orderInUCS2() string { return (&testCase{text: orderText, coding: ucs2}).octets() }

type busySMPP struct {
	net.Conn
	frames *smpp.Reader
	seq    uint32
}

func (c *busySMPP) submit(to string) (accepted, leave bool) {
	return c.ask(&smpp.SubmitSM{DestinationAddr: to, DataCoding: ucs2.dataCoding, ShortMessage: orderInUCS2()})
}

func (c *busySMPP) ask(p smpp.PDU) (ok, leave bool) {
	c.seq++
	c.write(c.seq, p)
	for {
		h, _, err := c.frames.Next()
		switch {
		case err != nil:
			return false, true
		case h.ID == smpp.UnbindID:
			leave = true
			c.write(h.Sequence, &smpp.UnbindResp{})
		case h.ID == smpp.EnquireLinkID:
			c.write(h.Sequence, &smpp.EnquireLinkResp{})
		default:
			return h.Status == smpp.StatusOK, leave
		}
	}
}

func (c *busySMPP) write(seq uint32, p smpp.PDU) {
	_, _ = c.Write(smpp.Append(nil, smpp.StatusOK, seq, p)) // The next read notices a broken connection.
}

type busyCMPP struct{ *cmpp.Client }

func (c busyCMPP) submit(to string) (accepted, leave bool) {
	submit := cmpp.Submit{Format: ucs2.dataCoding, Source: source, Numbers: []string{to}, Text: orderInUCS2()}
	_, _ = c.Request(cmpp.SubmitID, &submit) // The next read notices a broken connection.
	for {
		_, body, err := c.Next()
		if errors.Is(err, cmpp.ErrTerminated) {
			leave = true
			continue
		}
		response, ok := body.(*cmpp.Response)
		return err == nil && ok && response.Result == 0, leave
	}
}
