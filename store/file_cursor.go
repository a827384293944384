package store

import (
	"bytes"

	bolt "go.etcd.io/bbolt"
)

// A walker looks up keys in a bbolt bucket. If the keys are requested in ascending order, it
// usually just advances its cursor instead of searching the B-tree. After the bucket changes,
// the caller must set the field "placed" to false.
type walker struct {
	cursor *bolt.Cursor
	placed bool // whether the fields below are valid

	last       []byte // a copy of the key that was requested last
	key, value []byte // the first entry at or after w.last, or nil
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

// maxSteps lets a walker pass a few entries, as when a call has only the first of each phone's messages.
// So many steps cost much less than one search.
const maxSteps = 4

// advance moves the cursor forward by at most maxSteps entries. It reports whether the cursor is
// then on the first entry at or after key.
func (w *walker) advance(key []byte) bool {
	if !w.placed {
		return false
	}
	if w.reached(key) {
		return bytes.Compare(w.last, key) <= 0
	}
	for range maxSteps {
		w.key, w.value = w.cursor.Next()
		if w.reached(key) {
			return true
		}
	}
	return false
}

func (w *walker) reached(key []byte) bool { return w.key == nil || bytes.Compare(key, w.key) <= 0 }
