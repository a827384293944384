package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
)

// A backup is a copy of the state file (a bbolt database), with zeros in place of its free pages
// and with two additions. bbolt ignores both, so a backup also opens as a state file.
//
//   - Each of bbolt's two meta pages has a label in its unused space. The label holds
//     backupMagic, the size of the database (8 bytes), the page size (4 bytes) and a CRC-32 of
//     these fields. So a backup is still recognized if it is truncated or one label is damaged.
//   - A list of checksums follows the database, with one CRC-32 for every backupBlock bytes.
//     The file ends with the CRC-32 of that list.
const (
	backupMagic = "smppbridge backup 1\n"
	backupBlock = 64 << 10
	labelOffset = 128 // offset in a meta page, beyond bbolt's 80 bytes
	labelSize   = len(backupMagic) + 8 + 4 + crc32.Size
)

// ErrNoChecksum is returned for a file without checksums. Such a file is a plain copy of a
// state file, or a backup from smppbridge's first release.
var ErrNoChecksum = errors.New("the backup has no checksum")

// A backupLabel describes the layout of a backup file.
type backupLabel struct{ stateSize, pageSize int64 }

func (l backupLabel) encode() []byte {
	b := binary.BigEndian.AppendUint64([]byte(backupMagic), uint64(l.stateSize))
	b = binary.BigEndian.AppendUint32(b, uint32(l.pageSize))
	return appendChecksum(b, b)
}

func (l backupLabel) offsets() []int64 { return []int64{labelOffset, l.pageSize + labelOffset} }

func (l backupLabel) fileSize() int64 {
	blocks := (l.stateSize + backupBlock - 1) / backupBlock
	return l.stateSize + (blocks+1)*crc32.Size
}

func appendChecksum(b, of []byte) []byte {
	return binary.BigEndian.AppendUint32(b, crc32.ChecksumIEEE(of))
}

// endsWithChecksum reports whether b ends with the checksum of its preceding bytes.
func endsWithChecksum(b []byte) bool {
	end := len(b) - crc32.Size
	return binary.BigEndian.Uint32(b[end:]) == crc32.ChecksumIEEE(b[:end])
}

// BackupSize returns how many bytes WriteBackup writes.
func (n *Snapshot) BackupSize() int64 { return backupLabel{stateSize: n.Size}.fileSize() }

// WriteBackup writes the snapshot with checksums, and without deleted data. It checks the
// structure of the file before its first write.
func (n *Snapshot) WriteBackup(w io.Writer) error {
	if n.file == nil {
		return fmt.Errorf("write backup: %w", ErrClosed)
	}
	used, err := n.walk()
	if err != nil {
		return markDamage(err)
	}
	b := &backupWriter{w: w, used: used, label: backupLabel{n.Size, int64(n.file.pageSize)}}
	if _, err := n.WriteTo(b); err != nil {
		return err
	}
	_, err = w.Write(appendChecksum(b.sums, b.sums))
	return err
}

// walk checks the snapshot's pages, and reports for each whether it is in use.
func (n *Snapshot) walk() (used []bool, err error) {
	root := binary.NativeEndian.Uint64(n.head[metaRootOffset:])
	freelist := binary.NativeEndian.Uint64(n.head[metaFreelistOffset:])
	n.pages.mu.RLock()
	defer n.pages.mu.RUnlock()
	return walkPages(n.pages.source, n.Size, int64(n.file.pageSize), root, freelist)
}

// A backupWriter copies a state file block by block. It clears the free pages, adds the labels
// and collects the checksums.
type backupWriter struct {
	w      io.Writer
	used   []bool // for each page
	label  backupLabel
	offset int64 // file offset of the current block
	block  []byte
	sums   []byte
}

func (b *backupWriter) Write(p []byte) (n int, err error) {
	for n < len(p) {
		part := min(len(p)-n, backupBlock-len(b.block))
		b.block = append(b.block, p[n:n+part]...)
		if len(b.block) == backupBlock || b.offset+int64(len(b.block)) == b.label.stateSize {
			if err := b.flush(); err != nil {
				return n, err // With a full count, io.CopyN would drop the error of the last block.
			}
		}
		n += part
	}
	return n, nil
}

func (b *backupWriter) flush() (err error) {
	for at, step := int64(0), min(b.label.pageSize, backupBlock); at < int64(len(b.block)); at += step {
		if !b.used[(b.offset+at)/b.label.pageSize] {
			clear(b.block[at : at+step])
		}
	}
	for _, at := range b.label.offsets() {
		if at -= b.offset; at >= 0 && at < int64(len(b.block)) {
			copy(b.block[at:], b.label.encode())
		}
	}
	b.sums = appendChecksum(b.sums, b.block)
	_, err = b.w.Write(b.block)
	b.offset, b.block = b.offset+int64(len(b.block)), b.block[:0]
	return err
}

// CheckBackup verifies the checksums of a backup. The argument "size" is the file's size in
// bytes. For a damaged backup, the error names the first damaged byte range. For a file without
// checksums, the error is ErrNoChecksum.
func CheckBackup(r io.ReaderAt, size int64) error {
	l, err := readLabel(r)
	if err != nil {
		return err
	}
	return l.check(r, size)
}

// UnpackBackup converts the backup at path into a plain state file for RestoreFile. It first
// verifies the checksums, as CheckBackup does. If the error is ErrNoChecksum, the file is
// unchanged.
func UnpackBackup(path string) (err error) {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	size, err := f.Seek(0, io.SeekEnd)
	if err != nil {
		return err
	}
	if size < int64(labelOffset+labelSize) {
		return fmt.Errorf("the backup is cut short: it ends after %d bytes", size)
	}
	l, err := readLabel(f)
	if err != nil {
		return err
	}
	if err := l.check(f, size); err != nil {
		return err
	}
	for _, at := range l.offsets() {
		if _, err := f.WriteAt(make([]byte, labelSize), at); err != nil {
			return err
		}
	}
	return f.Truncate(l.stateSize)
}

// readLabel returns the first valid label. A plain state file has zeros in place of the first
// label. For such a file, readLabel returns ErrNoChecksum.
func readLabel(r io.ReaderAt) (backupLabel, error) {
	missing := ErrNoChecksum
	for _, at := range (backupLabel{pageSize: int64(os.Getpagesize())}).offsets() {
		b := make([]byte, labelSize)
		if _, err := r.ReadAt(b, at); err != nil && !errors.Is(err, io.EOF) {
			return backupLabel{}, err
		}
		if rest, ok := bytes.CutPrefix(b, []byte(backupMagic)); ok && endsWithChecksum(b) {
			l := backupLabel{int64(binary.BigEndian.Uint64(rest)), int64(binary.BigEndian.Uint32(rest[8:]))}
			if l.stateSize > 0 {
				return l, nil
			}
		}
		if at == labelOffset && !bytes.Equal(b, make([]byte, labelSize)) {
			missing = fmt.Errorf("the file is not a backup, or is damaged within bytes %d to %d", at, at+int64(labelSize)-1)
		}
	}
	return backupLabel{}, missing
}

func (l backupLabel) check(r io.ReaderAt, size int64) error {
	switch want := l.fileSize(); {
	case size < want:
		return fmt.Errorf("the backup is cut short: it ends after %d bytes of %d", size, want)
	case size > want:
		return fmt.Errorf("the backup is too long: it has %d bytes and should end after %d", size, want)
	}
	sums := make([]byte, size-l.stateSize)
	if _, err := r.ReadAt(sums, l.stateSize); err != nil {
		return fmt.Errorf("read the backup's checksums: %w", err)
	}
	if !endsWithChecksum(sums) {
		return fmt.Errorf("the backup is damaged within bytes %d to %d, which hold its checksums", l.stateSize, size-1)
	}
	block := make([]byte, backupBlock)
	for at := int64(0); at < l.stateSize; at, sums = at+backupBlock, sums[crc32.Size:] {
		block = block[:min(backupBlock, l.stateSize-at)]
		if _, err := r.ReadAt(block, at); err != nil {
			return fmt.Errorf("read the backup at byte %d: %w", at, err)
		}
		if crc32.ChecksumIEEE(block) != binary.BigEndian.Uint32(sums) {
			return fmt.Errorf("the backup is damaged within bytes %d to %d: their checksum differs", at, at+int64(len(block))-1)
		}
	}
	return nil
}
