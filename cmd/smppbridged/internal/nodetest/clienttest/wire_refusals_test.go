package clienttest

import (
	"encoding/binary"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/observe/accounts"
	"smppbridge/cmd/internal/cmpp"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

// TestRefusalsOnTheWireAreNoticed lists the ways in which a listener refuses a submit before the
// acceptor. Those of the HTTP handler are in bridgetest's TestEarlyHTTPRefusalsAreRecorded.
func TestRefusalsOnTheWireAreNoticed(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartCMPP(t, []string{"abc"}, func(o *node.Options) { o.API.Listen = "127.0.0.1:0" })
		anonymous := func(addr net.Addr) func() net.Conn {
			return func() net.Conn {
				conn, err := Dial("tcp", addr.String())
				if err != nil {
					t.Fatal(err)
				}
				return conn
			}
		}
		transmitter := func() net.Conn { return s.Bind("test", smpp.Transmitter).Conn() }
		receiver := func() net.Conn { return s.Bind("test", smpp.Receiver).Conn() }
		cmpp2 := func() net.Conn { return s.Login(cmpp.V2, "abc").Conn }

		const phone, unbound, header = "13800138000", "submit without a bind refused", "HTTP request refused"
		submit := smpp.Append(nil, 0, 9, &smpp.SubmitSM{DestinationAddr: phone, ShortMessage: "private"})
		onlyHeader := func(id smpp.CommandID, length uint32) []byte {
			pdu := smpp.AppendHeader(nil, id, 0, 9)
			binary.BigEndian.PutUint32(pdu, length)
			return pdu
		}
		longList := "\x00\x00\x00\x00\xff" + strings.Repeat("\x01\x00\x00"+phone+"\x00", 255)
		longMulti := append(onlyHeader(smpp.SubmitMultiID, uint32(smpp.HeaderLen+len(longList))), longList...)
		cmppSubmit := func(v cmpp.Version, body cmpp.Body) []byte {
			return cmpp.Append(nil, v, cmpp.Header{Command: cmpp.SubmitID}, body)
		}
		get := func(query string) []byte {
			return []byte("GET /x?" + query + " HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n")
		}
		counted := func() (n int) {
			for _, a := range Decoded[accounts.Report](s, "/v1/accounts").Accounts {
				n += a.Refused
			}
			return n
		}
		for _, tt := range []struct {
			name    string
			open    func() net.Conn
			input   []byte
			counted int
			logged  string
		}{
			{"SMPP without a bind", anonymous(s.SMPPAddr), submit, 0, unbound},
			{"receiver", receiver, submit, 1, ""},
			{"malformed submit_sm", transmitter, onlyHeader(smpp.SubmitSMID, smpp.HeaderLen), 1, ""},
			{"malformed data_sm", transmitter, onlyHeader(smpp.DataSMID, smpp.HeaderLen), 1, ""},
			{"malformed submit_multi", transmitter, onlyHeader(smpp.SubmitMultiID, smpp.HeaderLen), 1, ""},
			{"long submit_multi", transmitter, longMulti, 255, ""},
			{"oversized submit_sm", transmitter, onlyHeader(smpp.SubmitSMID, smpp.MaxPDU+1), 1, ""},
			{"oversized query_sm", transmitter, onlyHeader(smpp.QuerySMID, smpp.MaxPDU+1), 0, ""},

			{"CMPP without a login", anonymous(s.CMPPAddr), cmppSubmit(cmpp.V2, CMPPSubmit("private", phone)), 0, unbound},
			{"malformed SUBMIT", cmpp2, cmppSubmit(cmpp.V2, nil), 1, ""},
			{"other version", cmpp2, cmppSubmit(cmpp.V3, CMPPSubmit("private", phone)), 1, ""},
			{"billing record", cmpp2, cmppSubmit(cmpp.V2, &cmpp.Submit{Registered: 2, Numbers: []string{phone}}), 1, ""},
			{"binary format", cmpp2, cmppSubmit(cmpp.V2, &cmpp.Submit{Format: 4, Numbers: []string{phone}}), 1, ""},
			{"malformed number", cmpp2, cmppSubmit(cmpp.V2, CMPPSubmit("private", phone, "x")), 2, ""},
			{"long group", cmpp2, cmppSubmit(cmpp.V2, CMPPSubmit("private", CMPPNumbers("138", 101)...)), 101, ""},
			{"very long group", cmpp2, cmppSubmit(cmpp.V2, CMPPSubmit("private", CMPPNumbers("138", 250)...)), 250, ""},
			{"oversized SUBMIT", cmpp2, cmppSubmit(cmpp.V2, cmpp.Raw(strings.Repeat("x", cmpp.MaxPDU))), 1, ""},

			{"space in a URL", anonymous(s.APIAddr), get("text=private text"), 0, header},
			{"oversized URL", anonymous(s.APIAddr), get(strings.Repeat("private", 4000)), 0, header},
			{"valid HTTP", anonymous(s.APIAddr), get("text=private"), 0, ""},
			{"TCP health check", anonymous(s.APIAddr), nil, 0, ""},
		} {
			if tt.counted == 0 { // A line is written once in each minute.
				time.Sleep(time.Until(time.Now().Truncate(time.Minute).Add(time.Minute + time.Second)))
			}
			countedBefore := counted()
			loggedBefore := len(s.Logs.String())
			for range 2 {
				conn := tt.open()
				Want(t, "error of SetDeadline", conn.SetDeadline(time.Now().Add(time.Second)), nil)
				_, _ = conn.Write(tt.input)      // The node may close the connection first.
				_, _ = io.Copy(io.Discard, conn) // until then, or until the deadline
				conn.Close()
			}
			time.Sleep(time.Second)
			Want(t, tt.name+": counted refusals", counted()-countedBefore, 2*tt.counted)
			log := s.Logs.String()[loggedBefore:]
			var logged string
			for _, line := range []string{unbound, header} {
				logged += strings.Repeat(line, strings.Count(log, line))
			}
			Want(t, tt.name+": logged", logged, tt.logged)
			Want(t, tt.name+": the log quotes the request", strings.Contains(log, "private"), false)
		}
	})
}
