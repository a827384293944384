package clienttest

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
	"smppbridge/smpp/smpptest"
)

// A bystander is a healthy session that runs while other sessions send bad input.
type bystander struct {
	*Client
	s    *System
	sent int
}

// check submits a message on the healthy session and checks that the receipt arrives in time.
func (b *bystander) check(t *testing.T) {
	t.Helper()
	began := time.Now()
	id := b.MustSubmit(Phone, "private")
	b.sent++
	if r := b.Receipt(id); r.State != smpp.StateDelivered {
		t.Errorf("the healthy session got a receipt with the state %v, want delivered", r.State)
	}
	if took := time.Since(began); took > blockedAfter {
		t.Errorf("the healthy session waited too long for its receipt: %v", took)
	}
}

// blockedAfter is the longest time that a session may wait for the node. It is
// shorter than the node's timeouts (see NewSystem).
const blockedAfter = 20 * time.Second

// newBystander binds a healthy session. When the test ends, the provider must have sent one SMS
// for each submit of this session.
func newBystander(s *System) *bystander {
	b := &bystander{Client: s.Bind("test", smpp.Transceiver), s: s}
	s.T.Cleanup(func() { Want(s.T, "SMS sent", s.SMSCount(Phone), b.sent) })
	return b
}

// Each file in testdata/bad_input describes an SMPP exchange with invalid input. The node must
// respond with the command_status from the SMPP specification. A second, healthy session must
// keep working.
func TestBadInputGetsItsStatus(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		healthy := newBystander(s)
		files, err := filepath.Glob("testdata/bad_input/*.txt")
		if err != nil || len(files) < 20 {
			t.Fatalf("dialogue files = %d, error = %v; want at least 20 files", len(files), err)
		}
		for _, file := range files {
			Subtest(t, strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
				d, err := smpptest.ReadDialogue(file)
				if err != nil {
					t.Fatal(err)
				}
				e := DialESME(t, s.SMPPAddr.String())
				e.Timeout = blockedAfter
				d.Run(t, e, nil)
				e.Close()
				healthy.check(t)
			})
		}
		Want(t, "total SMS sent", len(s.Sim.Ledger()), healthy.sent)
		if strings.Contains(s.Logs.String(), "wrong-pw") {
			t.Error("the log reveals the password of a failed bind")
		}
	})
}

// badSubmits lists submit_sm PDUs with one error each.
var badSubmits = []struct {
	name   string
	change func(*smpp.SubmitSM)
	want   smpp.Status
}{
	{"no number", to(""), smpp.StatusInvDstAdr},
	{"too few digits", to("1391234"), smpp.StatusInvDstAdr},
	{"too many digits", to("1391234567890123"), smpp.StatusInvDstAdr},
	{"not a mobile number", to("8601012345678"), smpp.StatusInvDstAdr},
	{"a digit missing", to("+861391234567"), smpp.StatusInvDstAdr},
	{"only a plus sign", to("+"), smpp.StatusInvDstAdr},
	{"a word", to("somebody"), smpp.StatusInvDstAdr},
	{"a letter", to("1391234567O"), smpp.StatusInvDstAdr},
	{"full-width digits", to("１３９"), smpp.StatusInvDstAdr},
	{"two numbers", to("13912345678,13912345"), smpp.StatusInvDstAdr},
	{"a number longer than the field", to("0000000000013912345678"), smpp.StatusInvDstAdr},
	{"a source longer than the field", func(m *smpp.SubmitSM) { m.SourceAddr = strings.Repeat("1", 21) }, smpp.StatusInvSrcAdr},
	{"a service_type longer than the field", func(m *smpp.SubmitSM) { m.ServiceType = "private" }, smpp.StatusInvSerTyp},

	{"data_coding binary", octets(0x04, "private"), smpp.StatusInvDCS},
	{"data_coding binary 2", octets(0x02, "private"), smpp.StatusInvDCS},
	{"invalid GBK", octets(0x0F, "private \xFF"), smpp.StatusInvDCS},
	{"data_coding class 1", octets(0xF5, "private"), smpp.StatusInvDCS},
	{"data_coding reserved", octets(0xFF, "private"), smpp.StatusInvDCS},
	{"half a character", octets(smpp.DataCodingUCS2, "\x62\x11\x62"), smpp.StatusInvMsgLen},
	{"half a surrogate pair", octets(smpp.DataCodingUCS2, "\xD8\x3D\x00A"), smpp.StatusInvDCS},
	{"invalid GSM character", octets(smpp.DataCodingDefault, "private \xE4"), smpp.StatusInvDCS},
	{"invalid ASCII", octets(smpp.DataCodingASCII, "private \xE4"), smpp.StatusInvDCS},

	{"validity of 8 octets", validity("tomorrow"), smpp.StatusInvExpiry},
	{"validity of 20 octets", validity("26010100000000000000"), smpp.StatusInvExpiry},
	{"validity in words", validity("tomorrow at noon"), smpp.StatusInvExpiry},
	{"validity in month 13", validity("301301000000000+"), smpp.StatusInvExpiry},
	{"validity on February 30", validity("300230000000000+"), smpp.StatusInvExpiry},
	{"validity at 24:00", validity("300101240000000+"), smpp.StatusInvExpiry},
	{"validity without a sign", validity("300101000000000X"), smpp.StatusInvExpiry},
	{"validity in the past", validity("200101000000000+"), smpp.StatusInvExpiry},
	{"validity of zero", validity("000000000000000R"), smpp.StatusInvExpiry},
	{"schedule in words", func(m *smpp.SubmitSM) { m.ScheduleDeliveryTime = "tomorrow at noon" }, smpp.StatusInvSched},
	{"schedule in month 13", func(m *smpp.SubmitSM) { m.ScheduleDeliveryTime = "301301000000000+" }, smpp.StatusInvSched},
	{"schedule after the validity", func(m *smpp.SubmitSM) {
		m.ScheduleDeliveryTime, m.ValidityPeriod = "000000010000000R", "000000001000000R"
	}, smpp.StatusInvExpiry},

	{"no text", octets(smpp.DataCodingDefault, ""), smpp.StatusInvDftMsgID},
	{"text in both short_message and message_payload", tlv(smpp.TagMessagePayload, "private"), smpp.StatusOptParNotAllwd},
	{"64 KiB of text", func(m *smpp.SubmitSM) {
		m.ShortMessage, m.TLVs = "", m.TLVs.With(smpp.TagMessagePayload, strings.Repeat("a", 65535))
	}, smpp.StatusInvMsgLen},
	{"a TLV longer than the PDU", func(m *smpp.SubmitSM) { m.TLVs = "\x04\x24\xff\xffprivate" }, smpp.StatusInvOptParStream},
	{"a header longer than the text", udh("\x50\x00\x03"), smpp.StatusInvEsmClass},
	{"UDHI without a header", func(m *smpp.SubmitSM) { m.ESMClass, m.ShortMessage = smpp.ESMClassUDHI, "" }, smpp.StatusInvEsmClass},
	{"part 3 of 2", udh("\x05\x00\x03\x01\x02\x03private"), smpp.StatusInvEsmClass},
	{"part 0", udh("\x05\x00\x03\x01\x02\x00private"), smpp.StatusInvEsmClass},
	{"sar_msg_ref_num without the other SAR TLVs", tlv(smpp.TagSARMsgRefNum, "\x00\x01"), smpp.StatusMissingOptParam},
}

func to(addr string) func(*smpp.SubmitSM) {
	return func(m *smpp.SubmitSM) { m.DestinationAddr = addr }
}

func octets(dataCoding byte, sm string) func(*smpp.SubmitSM) {
	return func(m *smpp.SubmitSM) { m.DataCoding, m.ShortMessage = dataCoding, sm }
}

func validity(s string) func(*smpp.SubmitSM) {
	return func(m *smpp.SubmitSM) { m.ValidityPeriod = s }
}

func tlv(tag smpp.Tag, value string) func(*smpp.SubmitSM) {
	return func(m *smpp.SubmitSM) { m.TLVs = m.TLVs.With(tag, value) }
}

// An invalid submit_sm gets an error status and no message_id, and never reaches the provider.
// Both the sender's session and other sessions keep working.
func TestBadSubmitEndsNoSession(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		healthy := newBystander(s)
		c := s.Bind("test", smpp.Transmitter)
		good := 0
		for _, tt := range badSubmits {
			Subtest(t, tt.name, func(t *testing.T) {
				st, id := c.Submit("13812345678", "private", tt.change)
				Want(t, "status", st, tt.want)
				Want(t, "message_id", id, "")
				c.MustSubmit("13700000000", "private") // The session still works.
				good++
			})
		}
		healthy.check(t)
		s.Eventually("the valid messages are sent", func() bool { return s.SMSCount("13700000000") == good })
		Want(t, "invalid messages sent", s.SMSCount("13812345678"), 0)
		Want(t, "total SMS sent", len(s.Sim.Ledger()), good+healthy.sent)
	})
}

// Several connections send random bytes or damaged PDUs. A healthy session may become slower,
// but must keep working. Afterwards, only the healthy connection and its bind may remain.
func TestNoiseBesideTraffic(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		healthy := newBystander(s)
		seed := rand.Uint64()
		t.Logf("seed %d", seed)
		var noise sync.WaitGroup
		for n := range uint64(8) {
			random := rand.New(rand.NewPCG(seed, n))
			noise.Go(func() {
				for range 40 {
					if err := makeNoise(s.SMPPAddr.String(), random); err != nil {
						t.Error(err)
						return
					}
				}
			})
		}
		for range 30 {
			healthy.check(t)
		}
		noise.Wait()
		healthy.check(t)
		s.Eventually("the connections that sent random data are closed", func() bool {
			n, err := testutil.GatherAndCount(s.Registry, "smppbridge_smpp_connections")
			return err == nil && n == 1 && s.Gauge("smppbridge_smpp_connections") == 1 && len(s.Store.AllBinds()) == 1
		})
	})
}

// makeNoise opens one connection. It sends either random bytes or a series of PDUs with a few
// damaged bytes.
func makeNoise(addr string, random *rand.Rand) error {
	conn, err := Dial("tcp", addr)
	if err != nil {
		return fmt.Errorf("connect to the node: %w", err)
	}
	defer conn.Close()
	var b []byte
	if random.IntN(3) == 0 {
		b = make([]byte, random.IntN(4096))
		for i := range b {
			b[i] = byte(random.Uint32())
		}
	} else {
		b = smpp.Append(b, 0, 1, &smpp.Bind{Type: smpp.Transceiver, SystemID: "narrow", Password: Password, InterfaceVersion: 0x34})
		for seq := range uint32(5) {
			b = smpp.Append(b, 0, 2+seq, &smpp.SubmitSM{DestinationAddr: "13500000000", ShortMessage: "private noise"})
		}
		// Damage only the bytes after the system_id. Without its terminating NUL, the system_id
		// would include the password, and the node would log both.
		for range 1 + random.IntN(5) {
			b[23+random.IntN(len(b)-23)] = byte(random.Uint32())
		}
		b = b[:len(b)-random.IntN(len(b))]
	}
	// Errors are ignored, because the node may close the connection at any time.
	_, _ = conn.Write(b)
	if random.IntN(2) == 0 {
		_ = conn.SetReadDeadline(time.Now().Add(20 * time.Millisecond))
		_, _ = conn.Read(make([]byte, 512))
	}
	return nil
}

func udh(sm string) func(*smpp.SubmitSM) {
	return func(m *smpp.SubmitSM) { m.ESMClass, m.ShortMessage = smpp.ESMClassUDHI, sm }
}
