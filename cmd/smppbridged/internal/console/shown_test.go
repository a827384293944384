package console

import (
	"net/url"
	"slices"
	"testing"
	"time"
)

func TestOptOutSharedByManyAccountsFitsIntoAForm(t *testing.T) {
	shared := ongoing{Since: time.UnixMilli(1_800_000_000_123)}
	p := panel{Hidden: map[string]string{}}
	p.shows(slices.Repeat([]ongoing{shared}, 3000))
	if size := len(url.QueryEscape(p.Hidden["shown"])); size == 0 || size > maxFormBytes {
		t.Errorf("the field has %d bytes, want 1 to %d", size, maxFormBytes)
	}
}
