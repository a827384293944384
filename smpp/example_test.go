package smpp_test

import (
	"context"
	"crypto/subtle"
	"fmt"
	"log"
	"net"
	"strconv"
	"sync/atomic"
	"time"

	"smppbridge/smpp"
)

// A messageCentre is a Backend with one account. It prints each message and reports it as delivered.
type messageCentre struct {
	systemID, password string
	lastID             atomic.Uint64
}

func (c *messageCentre) Bind(_ context.Context, _ *smpp.Session, req *smpp.Bind) (smpp.Options, error) {
	if req.SystemID != c.systemID || subtle.ConstantTimeCompare([]byte(req.Password), []byte(c.password)) != 1 {
		return smpp.Options{}, &smpp.StatusError{Status: smpp.StatusInvPaswd}
	}
	return smpp.Options{}, nil
}

func (c *messageCentre) SubmitSM(s *smpp.Session, r smpp.Request, m *smpp.SubmitSM) {
	fmt.Printf("centre: %q to %s\n", m.ShortMessage, m.DestinationAddr)
	id := strconv.FormatUint(c.lastID.Add(1), 10)
	s.Respond(r, smpp.StatusOK, id, 0)
	if m.RegisteredDelivery&smpp.RegisteredDeliveryMask != smpp.RegisteredDeliveryAlways {
		return // The client did not request a receipt for a successful delivery.
	}

	now := time.Now().UTC()
	receipt := smpp.Receipt{MessageID: id, Sub: 1, Dlvrd: 1, SubmitDate: now, DoneDate: now, State: smpp.StateDelivered}
	// A real message centre keeps the receipt and retries until the ESME acknowledges it.
	done := func(st smpp.Status, err error) {
		if err != nil || st != smpp.StatusOK {
			log.Printf("receipt %s was not acknowledged: status %s, error %v", id, st, err)
		}
	}
	err := s.DeliverSM(&smpp.DeliverSM{
		SourceAddr:      m.DestinationAddr,
		DestinationAddr: m.SourceAddr,
		ESMClass:        smpp.ESMClassReceipt,
		ShortMessage:    receipt.ShortMessage(),
		TLVs:            receipt.TLVs(),
	}, done)
	if err != nil {
		log.Printf("cannot send receipt %s: %v", id, err)
	}
}

// Handle refuses submit_multi, query_sm, cancel_sm and replace_sm.
func (*messageCentre) Handle(s *smpp.Session, r smpp.Request, _ smpp.PDU) {
	s.Respond(r, smpp.StatusInvCmdID, "", 0)
}

func (*messageCentre) Closed(*smpp.Session) {}

// This example runs a small message centre. A client binds with a password,
// submits a message and gets its receipt.
func Example() {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		log.Fatal(err)
	}
	server := smpp.NewServer(smpp.Config{SystemID: "centre"}, &messageCentre{systemID: "shop", password: "secret"})
	ctx, stop := context.WithCancel(context.Background())
	served := make(chan error)
	go func() { served <- server.Serve(ctx, listener) }()

	for _, password := range []string{"wrong", "secret"} {
		if err := sendHello(listener.Addr().String(), password); err != nil {
			fmt.Println("client:", err)
		}
	}
	stop()
	if err := <-served; err != nil {
		log.Fatal(err)
	}
	// Output:
	// client: bind_transceiver_resp: ESME_RINVPASWD
	// client: bound to centre
	// centre: "Hello" to 8613900000000
	// client: accepted as message 1
	// client: message 1 is DELIVRD
}

// sendHello acts as the client. It binds, submits one message, acknowledges the receipt and
// unbinds.
func sendHello(addr, password string) error {
	conn, err := net.Dial("tcp", addr)
	if err != nil {
		return err
	}
	defer conn.Close()
	in := smpp.NewReader(conn, smpp.MaxPDU)
	out := smpp.Append(nil, smpp.StatusOK, 1, &smpp.Bind{
		Type: smpp.Transceiver, SystemID: "shop", Password: password, InterfaceVersion: 0x34,
	})
	for {
		h, pdu, err := writeAndRead(conn, out, in)
		if err != nil {
			return err
		}
		out = nil
		switch pdu := pdu.(type) {
		case *smpp.BindResp:
			fmt.Println("client: bound to", pdu.SystemID)
			out = smpp.Append(out, smpp.StatusOK, 2, &smpp.SubmitSM{
				SourceAddr: "1069", DestinationAddr: "8613900000000", ShortMessage: "Hello", RegisteredDelivery: 1,
			})
		case *smpp.SubmitSMResp:
			fmt.Println("client: accepted as message", pdu.MessageID)
		case *smpp.DeliverSM:
			receipt, err := smpp.ParseReceipt(pdu.ShortMessage, time.UTC)
			if err != nil {
				return err
			}
			fmt.Println("client: message", receipt.MessageID, "is", receipt.State)
			out = smpp.Append(out, smpp.StatusOK, h.Sequence, &smpp.DeliverSMResp{})
			out = smpp.Append(out, smpp.StatusOK, 3, &smpp.Unbind{})
		case *smpp.UnbindResp:
			return nil
		}
	}
}

// writeAndRead sends the given bytes and returns the next PDU. A status other than ESME_ROK is
// an error.
func writeAndRead(conn net.Conn, out []byte, in *smpp.Reader) (smpp.Header, smpp.PDU, error) {
	if _, err := conn.Write(out); err != nil {
		return smpp.Header{}, nil, err
	}
	h, body, err := in.Next()
	if err != nil {
		return h, nil, err
	}
	if h.Status != smpp.StatusOK {
		return h, nil, fmt.Errorf("%s: %s", h.ID, h.Status)
	}
	pdu, err := smpp.Decode(h, body)
	return h, pdu, err
}
