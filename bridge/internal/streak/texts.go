package streak

const (
	latestSubmits = 200
	// One run of refusals ends with a success. This many show that one of several wordings has changed.
	runsAsEvidence = 3
)

// RefusedText counts a submit that matches no template. The caller also calls Refused.
func (c *Counts) RefusedText(name string) {
	a := c.lock(name)
	defer a.mu.Unlock()
	a.addText(text, c.node.Now().UnixMilli(), true)
}

// RefusedLongText counts a joined text that matches no template. Its parts were accepted, so the
// client may never notice. Long texts have their own count, which many short ones cannot dilute.
func (c *Counts) RefusedLongText(name string) {
	now := c.node.Now()
	c.Refused(name, Submit, now)
	a := c.lock(name)
	defer a.mu.Unlock()
	a.addText(longText, now.UnixMilli(), true)
}

// DeliveredLongTexts counts joined texts that were delivered.
func (c *Counts) DeliveredLongTexts(name string, count int) {
	a, now := c.lock(name), c.node.Now().UnixMilli()
	defer a.mu.Unlock()
	for range count {
		a.addText(longText, now, false)
	}
}

func (a *account) addText(k Kind, at int64, refused bool) {
	w, size := &a.texts, latestSubmits
	if k == longText {
		w, size = &a.longTexts, latestMessages
	}
	if clean := w.add(refused, size); clean {
		w.failed, a.lastSuccess[k] = nil, at
	} else if refused {
		a.lastFailure[k] = at
	}
}
