package main

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// frame returns an Ethernet frame with a TCP segment from port 44818 to port 2775. The source
// port is a deliberate difficulty: by default, tshark associates it with another protocol.
func frame(seq uint32, payload []byte) []byte {
	b := make([]byte, 12, 66+len(payload))
	b = append(b, 0x08, 0x00, 0x45, 0x00) // EtherType IPv4, then the start of the IP header
	b = binary.BigEndian.AppendUint16(b, uint16(40+len(payload)))
	b = append(b, 0, 1, 0x40, 0, 64, 6, 0, 0, 127, 0, 0, 1, 127, 0, 0, 1)
	b = binary.BigEndian.AppendUint16(b, 44818)
	b = binary.BigEndian.AppendUint16(b, 2775)
	b = binary.BigEndian.AppendUint32(b, seq)
	b = append(b, 0, 0, 0, 1, 0x50, 0x18, 0xFF, 0xFF, 0, 0, 0, 0)
	return append(b, payload...)
}

// pcap returns a capture file with one TCP segment per payload. If two consecutive payloads are
// equal, the second becomes a TCP retransmission.
func pcap(payloads ...[]byte) []byte {
	b := binary.LittleEndian.AppendUint32(nil, 0xA1B2C3D4)
	b = append(b, 2, 0, 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 4, 0, 1, 0, 0, 0)
	seq := uint32(1)
	for i, p := range payloads {
		if i > 0 && bytes.Equal(p, payloads[i-1]) {
			seq -= uint32(len(p))
		}
		f := frame(seq, p)
		seq += uint32(len(p))
		b = append(b, 1, 0, 0, 0, 0, 0, 0, 0)
		b = binary.LittleEndian.AppendUint32(b, uint32(len(f)))
		b = binary.LittleEndian.AppendUint32(b, uint32(len(f)))
		b = append(b, f...)
	}
	return b
}

// submit returns a submit_sm as Kannel would send it. The field sm_length is n, but
// short_message always has 5 octets.
func submit(n byte) []byte {
	body := "\x00\x00\x011069\x00\x01\x0113900010001\x00\x03\x00\x00\x00\x00\x01\x00\x00\x00" + string(rune(n)) + "he\x00lo"
	b := binary.BigEndian.AppendUint32(nil, uint32(16+len(body)))
	b = append(b, 0, 0, 0, 4, 0, 0, 0, 0, 0, 0, 0, 7)
	return append(b, body...)
}

// TestDissect runs tshark on valid and broken captures.
func TestDissect(t *testing.T) {
	tshark, err := exec.LookPath("tshark")
	if err != nil {
		t.Skip("tshark is not installed")
	}
	good := submit(5)
	tests := []struct {
		name     string
		segments [][]byte
		pdus     int
		sound    bool
	}{
		{"one PDU", [][]byte{good}, 1, true},
		{"two in a segment", [][]byte{append(submit(5), good...)}, 2, true},
		{"one in two segments", [][]byte{good[:20], good[20:]}, 1, true},
		{"one PDU, repeated by TCP", [][]byte{good, good, good[:20], good[20:]}, 2, true},
		{"short_message past the end", [][]byte{submit(50)}, 1, false},
		{"no SMPP", [][]byte{[]byte("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n")}, 0, false},
		{"half a PDU at the end", [][]byte{good, good[:20]}, 1, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "x.pcap")
			if err := os.WriteFile(file, pcap(tt.segments...), 0o600); err != nil {
				t.Fatal(err)
			}
			w, err := dissect(t.Context(), tshark, file, "2775")
			if err != nil {
				t.Fatal(err)
			}
			if len(w.pdus) != tt.pdus {
				t.Errorf("%d PDUs, want %d", len(w.pdus), tt.pdus)
			}
			for _, p := range w.pdus {
				if p.command() != submitSM || p.ours || p.text("smpp.destination_addr") != "13900010001" {
					t.Errorf("command = %#x, sent by the daemon = %t, destination = %q; want the client's submit_sm to 13900010001", p.command(), p.ours, p.text("smpp.destination_addr"))
				}
			}
			if err := w.checkOctets(); (err == nil && len(w.faults) == 0) != tt.sound {
				t.Errorf("checkOctets = %v, tshark problems = %q; want a valid capture: %t", err, w.faults, tt.sound)
			}
		})
	}
}

// TestReadPDML reads recorded output of tshark 4.0. The output includes control characters, a
// malformed PDU, and a segment with two PDUs.
func TestReadPDML(t *testing.T) {
	for _, tt := range []struct {
		file           string
		pdus, complain int
	}{{"testdata/two.pdml", 2, 0}, {"testdata/malformed.pdml", 1, 2}} {
		f, err := os.Open(tt.file)
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		w, err := readPDML(f, "2775")
		if err != nil {
			t.Fatalf("%s: %v", tt.file, err)
		}
		if len(w.pdus) != tt.pdus || len(w.faults) != tt.complain {
			t.Errorf("%s: PDUs = %d, tshark problems = %q; want %d PDUs and %d problems", tt.file, len(w.pdus), w.faults, tt.pdus, tt.complain)
		}
		if to := w.pdus[0].text("smpp.destination_addr"); to != "13900010001" {
			t.Errorf("%s: destination_addr = %q, want 13900010001", tt.file, to)
		}
	}
}

// The printable reader replaces each byte that XML forbids with one question mark.
func TestPrintable(t *testing.T) {
	got := make([]byte, 10)
	n, err := printable{strings.NewReader("a\x00\x1b\tb\xe9\n")}.Read(got)
	if err != nil || string(got[:n]) != "a??\tb?\n" {
		t.Errorf("Read = %s, %v; want a question mark for each forbidden byte", hex.EncodeToString(got[:n]), err)
	}
}
