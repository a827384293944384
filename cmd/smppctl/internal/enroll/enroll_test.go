package enroll

import (
	"crypto/tls"
	"errors"
	"net"
	"strings"
	"testing"

	"smppbridge/cluster/testdata/lowport"
)

func TestParseToken(t *testing.T) {
	token := NewToken(7001)
	text := token.Text()
	for _, line := range []string{text, "  10.0.0.2  " + text + " \r", strings.ToLower(text), strings.Replace(text, "-", "－", 1), `"` + text + `"`} {
		if got, err := ParseToken(line); got != token || err != nil {
			t.Errorf("ParseToken(%q) = %v, want the token", line, err)
		}
	}
	for _, line := range []string{"", text[:len(text)-1], text + "A", text[5:], "0" + text[4:], "70000" + text[4:]} {
		if _, err := ParseToken(line); !errors.Is(err, ErrToken) {
			t.Errorf("ParseToken(%q) = %v, want ErrToken", line, err)
		}
	}
}

func TestOnlyTheTokenOpensTheConnectionAndOnlyOnce(t *testing.T) {
	l := lowport.Listen(t) // Accept closes it.
	token, addr := NewToken(1), l.Addr().String()
	refused, accepted := make(chan net.Addr, 1), make(chan *Conn, 1)
	go func() {
		conn, _ := token.Accept(t.Context(), l, func(from net.Addr) { refused <- from })
		accepted <- conn
	}()
	silent, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	if _, err := NewToken(1).Dial(t.Context(), addr); !errors.Is(err, ErrOtherKey) {
		t.Errorf("Dial with another token = %v, want ErrOtherKey", err)
	}
	<-refused

	// This client does not check the listener, so only the listener's own check can refuse it.
	careless, _ := NewToken(1).config()
	careless.VerifyConnection = nil
	for _, certificates := range [][]tls.Certificate{careless.Certificates, nil} {
		careless.Certificates = certificates
		if c, err := dial(t.Context(), addr, careless); err == nil && c.Receive(t.Context(), new(Reply)) == nil {
			t.Error("a client without the token got a message")
		}
	}

	member, err := token.Dial(t.Context(), addr)
	if err != nil {
		t.Fatal(err)
	}
	defer member.Close()
	machine, reply := <-accepted, Reply{}
	defer machine.Close()
	if err := errors.Join(machine.Send(Reply{Error: "x"}), member.Receive(t.Context(), &reply)); err != nil || reply.Error != "x" {
		t.Errorf("reply = %+v, %v; want the machine's", reply, err)
	}
	if _, err := token.Dial(t.Context(), addr); err == nil {
		t.Error("the token worked twice")
	}
}
