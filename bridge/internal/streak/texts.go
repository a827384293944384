package streak

import (
	"errors"
	"hash/crc32"
	"slices"
)

const (
	latestSubmits = 200
	// One run of refusals ends with a success. This many show that one of several wordings has changed.
	runsAsEvidence = 3
)

// A textWindow counts a refused message once, however often its client or the dispatcher tries it.
type textWindow struct {
	window
	hashes []uint32 // of the phone and text of the latest failures
}

// A TextError is a refusal that knows its text.
type TextError interface {
	error
	RefusedText() string
}

// RefusedText counts a submit that matches no template. The caller also calls Refused.
func (c *Counts) RefusedText(name, phone string, err error) {
	var content string
	if e, ok := errors.AsType[TextError](err); ok {
		content = e.RefusedText()
	}
	c.countText(name, text, phone, content)
}

// RefusedLongText counts a joined text that matches no template. Its parts were accepted, so the
// client may never notice. Long texts have their own count, which many short ones cannot dilute.
func (c *Counts) RefusedLongText(name, phone, joined string) {
	if c.countText(name, longText, phone, joined) {
		c.Refused(name, Submit, c.node.Now())
	}
}

// countText counts a refused text unless it is a repeat. Named parameters have no text, and always count.
func (c *Counts) countText(name string, k Kind, phone, content string) (counted bool) {
	hash := crc32.ChecksumIEEE([]byte(phone + " " + content))
	a := c.lock(name)
	defer a.mu.Unlock()
	w, _ := a.windowOf(k)
	w.hashes = w.hashes[len(w.hashes)-len(w.failed):]
	if content != "" && slices.Contains(w.hashes, hash) {
		return false
	}
	w.hashes = append(w.hashes, hash)
	a.addText(k, c.node.Now().UnixMilli(), true)
	return true
}

// DeliveredLongTexts counts joined texts that were delivered.
func (c *Counts) DeliveredLongTexts(name string, count int) {
	a, now := c.lock(name), c.node.Now().UnixMilli()
	defer a.mu.Unlock()
	for range count {
		a.addText(longText, now, false)
	}
}

func (a *account) windowOf(k Kind) (w *textWindow, size int) {
	if k == longText {
		return &a.longTexts, latestMessages
	}
	return &a.texts, latestSubmits
}

func (a *account) addText(k Kind, at int64, refused bool) {
	w, size := a.windowOf(k)
	if clean := w.add(refused, size); clean {
		w.failed, a.lastSuccess[k] = nil, at
	} else if refused {
		a.lastFailure[k] = at
	}
}
