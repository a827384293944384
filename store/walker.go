package store

import (
	"bytes"

	bolt "go.etcd.io/bbolt"
)

// A walker reads the keys of a bucket. It avoids most searches of the B-tree if the keys are
// read in ascending order. After a change of the bucket, placed must be set to false.
type walker struct {
	cursor *bolt.Cursor
	placed bool // the fields below are valid

	last       []byte // a copy of the key that was requested last
	key, value []byte // the first entry at or after last; nil at the end of the bucket
}

// get returns the value of a key, or nil.
func (w *walker) get(key []byte) []byte {
	value, _ := w.find(key)
	return value
}

// find returns the value of a key and reports whether the key exists.
func (w *walker) find(key []byte) (value []byte, ok bool) {
	if !w.advance(key) {
		w.key, w.value = w.cursor.Seek(key)
	}
	w.last, w.placed = append(w.last[:0], key...), true
	if w.key == nil || !bytes.Equal(w.key, key) {
		return nil, false
	}
	return w.value, true
}

// advance moves the cursor forward by at most one entry. It reports whether the cursor is then
// on the first entry at or after key.
func (w *walker) advance(key []byte) bool {
	if !w.placed {
		return false
	}
	if w.reached(key) {
		return bytes.Compare(w.last, key) <= 0
	}
	w.key, w.value = w.cursor.Next()
	return w.reached(key)
}

func (w *walker) reached(key []byte) bool { return w.key == nil || bytes.Compare(key, w.key) <= 0 }
