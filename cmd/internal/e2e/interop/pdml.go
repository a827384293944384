package main

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"strconv"
)

// A node is a protocol or a field in PDML, tshark's XML output.
type node struct {
	Name   string `xml:"name,attr"`
	Show   string `xml:"show,attr"`
	Value  string `xml:"value,attr"` // bytes in hexadecimal
	Fields []node `xml:"field"`
	Protos []node `xml:"proto"`
}

// walk visits n and its descendants.
func (n *node) walk(visit func(*node)) {
	visit(n)
	for i := range n.Fields {
		n.Fields[i].walk(visit)
	}
	for i := range n.Protos {
		n.Protos[i].walk(visit)
	}
}

// number parses a field's decimal or hexadecimal value. It returns -1 for other values.
func (n *node) number() int64 {
	v, err := strconv.ParseInt(n.Show, 0, 64)
	if err != nil {
		return -1
	}
	return v
}

// text returns a field's bytes without a final NUL.
func (n *node) text() string {
	b, err := hex.DecodeString(n.Value)
	if err != nil {
		return ""
	}
	return string(bytes.TrimSuffix(b, []byte{0}))
}

// dissect runs tshark on a capture.
//
// All unprivileged ports are decoded as SMPP. Otherwise tshark could mistake a client's random
// port for another protocol.
func dissect(ctx context.Context, tshark, file, port string) (*wire, error) {
	var said bytes.Buffer
	cmd := exec.CommandContext(ctx, tshark, "-r", file, "-d", "tcp.port==1024-65535,smpp", "-Y", "tcp", "-T", "pdml")
	cmd.Stderr = &said
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("tshark: %w: %s", err, bytes.TrimSpace(said.Bytes()))
	}
	return readPDML(bytes.NewReader(out), port)
}

// readPDML parses tshark's output. The last argument is the SMPP port of smppbridged.
func readPDML(r io.Reader, port string) (*wire, error) {
	d := xml.NewDecoder(printable{r})
	w := &wire{}
	for {
		token, err := d.Token()
		if errors.Is(err, io.EOF) {
			return w, nil
		}
		if err != nil {
			return nil, fmt.Errorf("tshark's PDML: %w", err)
		}
		start, ok := token.(xml.StartElement)
		if !ok || start.Name.Local != "packet" {
			continue
		}
		var packet node
		if err := d.DecodeElement(&packet, &start); err != nil {
			return nil, fmt.Errorf("tshark's PDML: %w", err)
		}
		w.add(&packet, port)
	}
}

// printable is a reader that replaces control characters and non-ASCII bytes with question
// marks. It is needed because tshark writes characters that the XML decoder rejects. No PDU
// data is lost, because node.Value has the same bytes in hexadecimal.
type printable struct{ r io.Reader }

func (p printable) Read(b []byte) (int, error) {
	n, err := p.r.Read(b)
	for i, c := range b[:n] {
		if c < ' ' && c != '\n' && c != '\t' && c != '\r' || c >= 0x7F {
			b[i] = '?'
		}
	}
	return n, err
}
