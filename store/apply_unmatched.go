package store

import "smppbridge/store/errcode"

// unmatchedVersion is the cluster version from which Accept ends the texts without a template.
const unmatchedVersion = 9

// isUnmatched reports whether a whole message is accepted only so that its text is kept. It has
// neither a template nor parameters.
func (t *txn) isUnmatched(raw []byte, v *messageView) bool {
	const keptText = flagKeepText | hasTexts
	if v.flags&(keptText|hasSegment) != keptText || t.meta.clusterVersion < unmatchedVersion {
		return false
	}
	d := decoder{b: raw, off: v.texts}
	if params := d.octets(maxSubmitted); len(params) > 0 {
		return false
	}
	d.off = v.texts
	d.skipToTemplate(v.flags)
	return len(d.octets(maxString)) == 0
}

// endUnmatched lets such messages fail in the command that accepts them. So they wait neither for a
// schedule nor for a route, and no other message waits behind them. Their groups must be stored.
func (t *txn) endUnmatched(numbers []Number) {
	for _, n := range numbers {
		was, _ := t.status(n)
		t.final(n, &was, end{ending: EndRejected, err: errcode.Template})
	}
}
