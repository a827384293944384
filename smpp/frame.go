package smpp

import (
	"encoding/binary"
	"errors"
	"io"
	"sync/atomic"
)

// MaxPDU is the maximum size of an incoming PDU. It is enough for a message_payload of 64 KiB
// and all other fields.
const MaxPDU = 72 << 10

const (
	minReadBuffer = 2 << 10 // buffer size of an idle session
	// maxReadBuffer is the buffer size of a busy session. A longer PDU enlarges the buffer
	// temporarily.
	maxReadBuffer = 64 << 10
)

// ErrFrame means that a PDU's command_length is below the header size or above the Reader's
// limit. After Reader.Next returns this error, the stream cannot be read further.
var ErrFrame = errors.New("command_length out of range")

// A command_length of notSMPP or more means that the peer uses another protocol. For example,
// the first four bytes of a TLS hello or an HTTP request give such a value.
const notSMPP = 1 << 24

// A Reader reads PDUs from a byte stream. Its buffer grows under load and shrinks afterwards,
// so idle sessions use little memory.
type Reader struct {
	r         io.Reader
	max       uint32
	buf       []byte // buf[start:end] holds the bytes that Next has not yet returned
	start     int
	end       int
	last      int // number of bytes that the last read returned
	maxBuffer int // buffer size limit, which only a long PDU can exceed

	size atomic.Int64 // copy of len(buf) that other goroutines can read
}

// NewReader returns a Reader that accepts PDUs of up to max bytes.
func NewReader(r io.Reader, max int) *Reader {
	return &Reader{r: r, max: uint32(max), maxBuffer: maxReadBuffer}
}

// SetMax sets the maximum size of the PDUs that Next accepts.
func (r *Reader) SetMax(max int) { r.max = uint32(max) }

// Buffered returns the number of bytes that were read but not yet returned by Next.
func (r *Reader) Buffered() int { return r.end - r.start }

// setReadLimit limits how far the buffer grows under load.
func (r *Reader) setReadLimit(size int) { r.maxBuffer = min(size, maxReadBuffer) }

// extraBufferSize returns the number of bytes by which the buffer exceeds minReadBuffer. It may
// be called from any goroutine.
func (r *Reader) extraBufferSize() int { return max(0, int(r.size.Load())-minReadBuffer) }

// Next returns the next PDU's header and body. The body is valid until the next call.
//
// Next returns io.EOF if the stream ends between two PDUs, and io.ErrUnexpectedEOF if it ends
// inside a PDU. For an invalid length, it returns ErrFrame and the header fields read so far.
// Read errors are returned unchanged.
func (r *Reader) Next() (Header, []byte, error) {
	for {
		have := r.buf[r.start:r.end]
		if len(have) >= 4 {
			n := binary.BigEndian.Uint32(have)
			switch {
			case n < HeaderLen || n >= notSMPP:
				return Header{Length: n}, nil, ErrFrame
			case len(have) < HeaderLen:
				// Wait for the whole header, even if the PDU is too long. The error response needs
				// the sequence_number.
			case n > r.max:
				return parseHeader(have), nil, ErrFrame
			case uint32(len(have)) >= n:
				r.start += int(n)
				return parseHeader(have), have[HeaderLen:n:n], nil
			}
		}
		if err := r.fill(); err != nil {
			if err == io.EOF && len(have) > 0 {
				err = io.ErrUnexpectedEOF
			}
			return Header{}, nil, err
		}
	}
}

// fill appends the result of one read to the buffer.
func (r *Reader) fill() error {
	r.resize()
	n, err := r.r.Read(r.buf[r.end:])
	r.last = n
	r.end += n
	if n > 0 {
		return nil // the next read repeats any error
	}
	if err == nil {
		err = io.ErrNoProgress
	}
	return err
}

// resize moves the unread bytes to the front of the buffer. It doubles a full buffer and halves
// a mostly unused one.
func (r *Reader) resize() {
	unread := r.end - r.start
	size := len(r.buf)
	switch {
	case size == 0:
		size = minReadBuffer
	case unread == size, r.last > 0 && r.end == size && size < r.maxBuffer:
		size *= 2
	case unread == 0 && size > minReadBuffer && (r.last < size/8 || size > 2*r.maxBuffer):
		size /= 2
	}
	if size != len(r.buf) {
		buf := make([]byte, size)
		copy(buf, r.buf[r.start:r.end])
		r.buf = buf
		r.size.Store(int64(size))
	} else if r.start > 0 {
		copy(r.buf, r.buf[r.start:r.end])
	}
	r.start, r.end = 0, unread
}
