package source

import (
	"bufio"
	"bytes"
	"encoding/binary"
)

// A block of a pcapng file has its type, its length, a body, and its length again.
const (
	minBlock       = 12
	minPacketBlock = 32
	maxPadding     = 4096 // zeros that a power failure can leave after a cut block

	sectionBlock        = 0x0a0d0d0a // Its body begins with byteOrderMagic.
	interfaceBlock      = 1
	enhancedPacketBlock = 6 // The usual types are 1 to 6.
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
	return &blockReader{file: file, in: bufio.NewReaderSize(file.In, maxPacket+maxPadding), order: binary.LittleEndian}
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
	b.unread = b.intactLength(false)
	cut := b.unread == 0 && b.isCut()
	skipped := 0
	for b.unread == 0 {
		_, err := b.in.Discard(1)
		switch {
		case err != nil && cut:
			b.file.Skip(skipMalformed)
			return err
		case err != nil:
			b.countDamage(skipped)
			return err
		}
		skipped++
		b.unread = b.intactLength(true)
	}
	b.countDamage(skipped)
	return nil
}

func (b *blockReader) countDamage(size int) {
	if size > 0 {
		b.file.Summary.Skipped[skipDamaged] += size
	}
}

// isCut reports whether the rest of the file is the start of one block. That is normal, because a
// capture can be interrupted or still running.
func (b *blockReader) isCut() bool {
	head, err := b.in.Peek(minBlock)
	if err != nil {
		return len(head) > 0
	}
	kind, length := b.order.Uint32(head), b.order.Uint32(head[4:])
	if kind == 0 || kind > enhancedPacketBlock || length > maxPacket {
		return false
	}
	rest, err := b.in.Peek(int(length) + maxPadding)
	return err != nil && len(bytes.TrimRight(rest, "\x00")) < int(length)
}

// intactLength returns the length of the block at the current position, or 0 if there is none.
// To avoid false matches during a search, it then accepts only the usual types.
func (b *blockReader) intactLength(searching bool) int {
	head, err := b.in.Peek(minBlock)
	if err != nil {
		return 0
	}
	order := b.order
	kind := order.Uint32(head)
	switch {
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
	if err != nil {
		return 0
	}
	// No packet can be read without these blocks, and pcapgo ignores their second length.
	essential := !searching && (kind == sectionBlock || kind == interfaceBlock)
	if !essential && order.Uint32(block[length-4:]) != length {
		return 0
	}
	const capturedLengthAt = 20
	if kind == enhancedPacketBlock && (length < minPacketBlock || order.Uint32(block[capturedLengthAt:]) > length-minPacketBlock) {
		return 0
	}
	b.order = order
	return len(block)
}
