package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"os"
	"runtime/debug"

	"golang.org/x/sys/unix"
)

// These constants describe version 2 of bbolt's file format, which is in the host's byte order.
const (
	// A page begins with its id (8 bytes), flags (2), the number of its elements (2) and the
	// number of further pages that belong to it (4).
	pageHeaderSize = 16
	branchPageFlag = 0x01
	leafPageFlag   = 0x02

	// An element of a branch page has the key's position (4 bytes) and size (4), and the child's
	// page id (8). An element of a leaf page has flags (4), the key's position (4), and the sizes
	// of the key (4) and of the value (4). Positions count from the element.
	pageElementSize = 16
	// The value of an element with this flag begins with the id of a bucket's root page (8 bytes)
	// and a counter (8). If the id is 0, the bucket's only page follows in the value.
	bucketElementFlag = 0x01
	bucketHeaderSize  = 16

	metaRootOffset     = pageHeaderSize + 16
	metaFreelistOffset = pageHeaderSize + 32
	noFreelist         = math.MaxUint64
)

// A pageWalker visits and checks the pages that a state file uses. bbolt offers neither service. It
// lists free pages only for its newest transaction. And when it opens a damaged file for writing, it
// panics in a goroutine of its own, where no caller can recover.
//
// The pages have no checksums, so the walker does not notice a changed value.
type pageWalker struct {
	data     []byte // the file
	pageSize uint64
	used     []bool // for each page, whether it was visited
}

// walkPages checks all pages below the root page, and reports for each page whether it is in use.
// The other pages are free, and may still hold deleted texts. The file must have at least size bytes.
func walkPages(file *os.File, size, pageSize int64, root, freelist uint64) (used []bool, err error) {
	// A system call for each page would slow the start down.
	data, err := unix.Mmap(int(file.Fd()), 0, int(size), unix.PROT_READ, unix.MAP_SHARED)
	if err != nil {
		return nil, os.NewSyscallError("mmap", err)
	}
	defer func() { err = errors.Join(err, unix.Munmap(data)) }()
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		switch p := recover().(type) {
		case nil:
		case interface{ Addr() uintptr }: // The kernel could not read a mapped page.
			err = &os.PathError{Op: "read", Path: file.Name(), Err: unix.EIO}
		default: // An element points outside its page.
			err = fmt.Errorf("%w: %v", errDamaged, p)
		}
	}()
	w := &pageWalker{data: data, pageSize: uint64(pageSize), used: make([]bool, size/pageSize)}
	w.used[0], w.used[1] = true, true // the meta pages
	if freelist != noFreelist {
		if _, err := w.take(freelist); err != nil {
			return nil, err
		}
	}
	return w.used, w.visit(root, nil, nil)
}

// visit checks a page and all pages below it. Their keys must be at least low, and less than high.
// A nil bound is no bound.
func (w *pageWalker) visit(id uint64, low, high []byte) error {
	page, err := w.take(id)
	if err != nil {
		return err
	}
	return w.visitElements(id, page, low, high)
}

// take returns a page together with the further pages that belong to it, and marks them as used.
func (w *pageWalker) take(id uint64) ([]byte, error) {
	if id >= uint64(len(w.used)) {
		return nil, fmt.Errorf("%w: page %d is outside the file", errDamaged, id)
	}
	page := w.data[id*w.pageSize:]
	pages := 1 + uint64(binary.NativeEndian.Uint32(page[12:]))
	if binary.NativeEndian.Uint64(page) != id || id+pages > uint64(len(w.used)) {
		return nil, fmt.Errorf("%w: page %d has a wrong header", errDamaged, id)
	}
	for i := id; i < id+pages; i++ {
		if w.used[i] {
			return nil, fmt.Errorf("%w: page %d is used twice", errDamaged, i)
		}
		w.used[i] = true
	}
	size := pages * w.pageSize
	return page[:size:size], nil
}

func (w *pageWalker) visitElements(id uint64, page, low, high []byte) error {
	count := int(binary.NativeEndian.Uint16(page[10:]))
	switch flags := binary.NativeEndian.Uint16(page[8:]); {
	case flags == leafPageFlag:
		return w.visitLeaf(id, page, count, low, high)
	case flags == branchPageFlag && count > 0:
		return w.visitBranch(id, page, count, low, high)
	}
	return fmt.Errorf("%w: page %d has a wrong header", errDamaged, id)
}

func (w *pageWalker) visitBranch(id uint64, page []byte, count int, low, high []byte) error {
	for i := range count {
		key, child := branchElement(page, i)
		next := high
		if i+1 < count {
			next, _ = branchElement(page, i+1)
		}
		if bytes.Compare(key, low) < 0 || !isBelow(key, next) {
			return errKeyOrder(id)
		}
		if err := w.visit(child, key, next); err != nil {
			return err
		}
	}
	return nil
}

func branchElement(page []byte, i int) (key []byte, child uint64) {
	order := binary.NativeEndian
	element := page[pageHeaderSize+i*pageElementSize:]
	return element[order.Uint32(element):][:order.Uint32(element[4:])], order.Uint64(element[8:])
}

func (w *pageWalker) visitLeaf(id uint64, page []byte, count int, low, high []byte) error {
	order := binary.NativeEndian
	var previous []byte
	for i := range count {
		element := page[pageHeaderSize+i*pageElementSize:]
		data, keySize := element[order.Uint32(element[4:]):], order.Uint32(element[8:])
		key, value := data[:keySize], data[keySize:][:order.Uint32(element[12:])]
		belowLow := i == 0 && bytes.Compare(key, low) < 0
		if belowLow || bytes.Compare(previous, key) >= 0 {
			return errKeyOrder(id)
		}
		previous = key
		if order.Uint32(element)&bucketElementFlag != 0 {
			if err := w.visitBucket(id, value); err != nil {
				return err
			}
		}
	}
	if !isBelow(previous, high) {
		return errKeyOrder(id)
	}
	return nil
}

// visitBucket checks the bucket that a value in the given page describes.
func (w *pageWalker) visitBucket(id uint64, value []byte) error {
	if root := binary.NativeEndian.Uint64(value); root != 0 {
		return w.visit(root, nil, nil)
	}
	return w.visitElements(id, value[bucketHeaderSize:len(value):len(value)], nil, nil)
}

func isBelow(key, high []byte) bool { return high == nil || bytes.Compare(key, high) < 0 }

func errKeyOrder(id uint64) error {
	return fmt.Errorf("%w: the keys of page %d are out of order", errDamaged, id)
}
