package manualtest

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/internal/e2e/daemontest"
	"smppbridge/smpp"
)

var (
	shownPDU    = regexp.MustCompile(`(?m)^([<>]) (\w+)\n((?: .*\n)*)`)
	shownField  = regexp.MustCompile(`(?m)^ +(\w+) +(.*)`)
	receiptDate = regexp.MustCompile(`date:\d{10} `)
)

// TestSMPPExamples plays the dialogue of smpp.md against the demo node. cmd/internal/e2e/interop runs the section about Kannel.
func TestSMPPExamples(t *testing.T) {
	daemontest.SkipIfShort(t)
	daemontest.ClearEnvironment()
	simulator := daemontest.FreeAddr(t)
	pages := readFiles(t, ".md")
	dialogue := matches(codeBlock, pages["cmd/manual/en/smpp.md"])[0]
	node := daemontest.RunDev(t, "--sim", simulator, "--api", "")
	playDialogue(t, node.Addr("SMPP"), dialogue)

	resp, err := http.Get("http://" + simulator + "/sim/ledger")
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	ledger, err := io.ReadAll(resp.Body)
	if want := `{\"code\":\"715204\"}`; strings.Count(string(ledger), want) != 1 {
		t.Errorf("ledger = %s, error = %v; want %s once", ledger, err, want)
	}
}

// playDialogue sends the PDUs that are marked ">", and expects those marked "<".
func playDialogue(t *testing.T, addr, dialogue string) {
	conn, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	defer time.AfterFunc(2*time.Minute, func() { conn.Close() }).Stop()
	frames := smpp.NewReader(conn, smpp.MaxPDU)
	var last smpp.Header // of the node's latest PDU
	for i, m := range shownPDU.FindAllStringSubmatch(dialogue, -1) {
		fromClient, command, fields := m[1] == ">", m[2], map[string]string{}
		for _, field := range shownField.FindAllStringSubmatch(m[3], -1) {
			fields[field[1]] = field[2]
		}
		if fromClient {
			sequence := uint32(i + 1)
			if strings.HasSuffix(command, "_resp") {
				sequence = last.Sequence
			}
			if _, err := conn.Write(smpp.Append(nil, smpp.StatusOK, sequence, clientPDU(t, command, fields))); err != nil {
				t.Fatal(err)
			}
			continue
		}
		var body []byte
		if last, body, err = frames.Next(); err != nil || last.ID.String() != command {
			t.Fatalf("got %v, error = %v; want %s", last.ID, err, command)
		}
		got := fieldsOf(t, last, body)
		for name, want := range fields {
			visible := strings.TrimSuffix(got[name], " ") // A page cannot show the space after "text:".
			if receiptDate.ReplaceAllString(visible, "DATE") != receiptDate.ReplaceAllString(want, "DATE") {
				t.Fatalf("%s: %s = %q, want %q", command, name, got[name], want)
			}
		}
	}
}

func clientPDU(t *testing.T, command string, fields map[string]string) smpp.PDU {
	octet := func(name string) byte {
		n, err := strconv.ParseUint(fields[name], 0, 8)
		if err != nil {
			t.Fatalf("%s: %s: %v", command, name, err)
		}
		return byte(n)
	}
	switch command {
	case "bind_transceiver":
		return &smpp.Bind{
			Type: smpp.Transceiver, SystemID: fields["system_id"], Password: fields["password"],
			InterfaceVersion: octet("interface_version"),
		}
	case "submit_sm":
		text, err := smpp.EncodeText(octet("data_coding"), smpp.AlphabetGSM7, fields["short_message"])
		if err != nil {
			t.Fatal(err)
		}
		return &smpp.SubmitSM{
			SourceAddr: fields["source_addr"], DestinationAddr: fields["destination_addr"],
			RegisteredDelivery: octet("registered_delivery"), DataCoding: octet("data_coding"), ShortMessage: text,
		}
	case "deliver_sm_resp":
		return &smpp.DeliverSMResp{}
	}
	t.Fatalf("the test cannot send %s", command)
	return nil
}

// fieldsOf spells the fields of the node's PDU as the page does.
func fieldsOf(t *testing.T, h smpp.Header, body []byte) map[string]string {
	pdu, err := smpp.Decode(h, body)
	if err != nil {
		t.Fatalf("decode %v: %v", h.ID, err)
	}
	fields := map[string]string{"command_status": fmt.Sprint(uint32(h.Status))}
	switch p := pdu.(type) {
	case *smpp.SubmitSMResp:
		fields["message_id"] = p.MessageID
	case *smpp.DeliverSM:
		fields["source_addr"] = p.SourceAddr
		fields["destination_addr"] = p.DestinationAddr
		fields["esm_class"] = fmt.Sprintf("0x%02x", p.ESMClass)
		fields["short_message"] = p.ShortMessage
		for tag, value := range p.TLVs.All() {
			if len(value) == 1 {
				value = fmt.Sprint(value[0])
			}
			fields[tag.String()] = strings.TrimSuffix(value, "\x00")
		}
	}
	return fields
}
