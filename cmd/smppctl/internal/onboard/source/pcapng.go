package source

import (
	"bufio"
	"encoding/binary"
)

// A block of a pcapng file has its type, its length, a body, and its length again.
const (
	minBlock = 12

	sectionBlock        = 0x0a0d0d0a // Its body begins with byteOrderMagic.
	enhancedPacketBlock = 6          // The usual types are 1 to 6.
	byteOrderMagic      = 0x1a2b3c4d
)

// A blockReader passes on the intact blocks of a pcapng file, and counts the bytes between them.
// Package pcapgo trusts each length, so one wrong length would hide the rest of the file.
type blockReader struct {
	file   *reader
	in     *bufio.Reader
	order  binary.ByteOrder
	unread int // bytes of the current block
}

func newBlockReader(file *reader) *blockReader {
	return &blockReader{file: file, in: bufio.NewReaderSize(file.In, maxPacket), order: binary.LittleEndian}
}

func (b *blockReader) Read(p []byte) (int, error) {
	if b.unread == 0 {
		if err := b.findBlock(); err != nil {
			return 0, err
		}
	}
	n, err := b.in.Read(p[:min(len(p), b.unread)])
	b.unread -= n
	return n, err
}

// findBlock advances to the next intact block.
func (b *blockReader) findBlock() error {
	for skipped := 0; ; skipped++ {
		b.unread = b.intactLength(skipped > 0)
		if b.unread > 0 {
			b.countDamage(skipped)
			return nil
		}
		if _, err := b.in.Discard(1); err != nil {
			b.countEnd(skipped)
			return err
		}
	}
}

// countEnd reports the bytes after the last intact block. A few are normal, because a capture can be
// interrupted or still running.
func (b *blockReader) countEnd(bytes int) {
	followsDamage := b.file.Summary.Skipped[skipDamaged] > 0
	switch {
	case bytes > maxPDU, followsDamage:
		b.countDamage(bytes)
	case bytes > 0:
		b.file.Skip(skipMalformed)
	}
}

func (b *blockReader) countDamage(bytes int) {
	if bytes > 0 {
		b.file.Summary.Skipped[skipDamaged] += bytes
	}
}

// intactLength returns the length of the block at the current position, or 0 if there is none.
// To avoid false matches during a search, it then accepts only the usual types.
func (b *blockReader) intactLength(searching bool) int {
	head, err := b.in.Peek(minBlock)
	if err != nil {
		return 0
	}
	order := b.order
	switch kind := order.Uint32(head); {
	case kind == sectionBlock && binary.BigEndian.Uint32(head[8:]) == byteOrderMagic:
		order = binary.BigEndian
	case kind == sectionBlock:
		order = binary.LittleEndian
	case kind == 0, searching && kind > enhancedPacketBlock:
		return 0
	}
	length := order.Uint32(head[4:])
	if length < minBlock || length > maxPacket {
		return 0
	}
	block, err := b.in.Peek(int(length))
	if err != nil || order.Uint32(block[length-4:]) != length {
		return 0
	}
	b.order = order
	return len(block)
}
