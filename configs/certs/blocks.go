package certs

import (
	"cmp"
	"encoding/pem"
	"regexp"
	"strings"
)

var (
	// joinedLine matches an END line that lacks its line break, as when cat has joined two files.
	joinedLine = regexp.MustCompile(`^(-----END [^-]+-----)[ \t]*([^\s-].*|-----BEGIN .*)$`)
	// marker also matches a BEGIN or END line that is damaged or commented out, but no heading
	// such as "--- BEGIN server certificate ---".
	marker      = regexp.MustCompile(`-----(BEGIN|END) |-- ?(BEGIN|END) CERTIFICATE ?-`)
	commentLine = regexp.MustCompile(`^\s*(#|;|//|/?\*|<!--|-- |%|(?i:rem)\s)`)
)

// A block is a PEM block with its place in the file.
type block struct {
	*pem.Block     // nil if the block is damaged
	line       int // where the block begins, or where it ends if it has no BEGIN line
}

// scanBlocks returns all blocks of a PEM file that are not commented out. Unlike pem.Decode, it
// also returns the damaged ones.
func scanBlocks(content []byte) []block {
	var s blockScanner
	for line := range strings.Lines(string(content)) {
		s.line++
		line = strings.TrimRight(line, "\r\n")
		if parts := joinedLine.FindStringSubmatch(line); parts != nil {
			s.read(parts[1])
			line = parts[2]
		}
		s.read(line)
	}
	s.finish()
	return s.blocks
}

type blockScanner struct {
	blocks    []block
	line      int             // the number of the current line
	begun     int             // the number of the open block's BEGIN line, or 0
	text      strings.Builder // the lines of the open block
	commented bool            // the last marker was a BEGIN line in a comment
}

func (s *blockScanner) read(line string) {
	var kind string
	if m := marker.FindStringSubmatch(line); m != nil {
		kind = cmp.Or(m[1], m[2])
	}
	if kind == "BEGIN" {
		s.finish()
		s.commented = commentLine.MatchString(line)
		if !s.commented {
			s.begun = s.line
		}
	}
	if s.begun != 0 {
		s.text.WriteString(line + "\n")
	}
	if kind == "END" {
		lacksBegin := s.begun == 0 && !s.commented && !commentLine.MatchString(line)
		if lacksBegin {
			s.blocks = append(s.blocks, block{line: s.line})
		}
		s.finish()
		s.commented = false
	}
}

// finish decodes the open block, if there is one.
func (s *blockScanner) finish() {
	if s.begun == 0 {
		return
	}
	decoded, _ := pem.Decode([]byte(s.text.String()))
	s.blocks = append(s.blocks, block{decoded, s.begun})
	s.begun = 0
	s.text.Reset()
}
