package upload

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/store"
)

// These spaces have one record for each edit of a draft, so two admins never overwrite each other. A
// record has positions, and no words. Older members delete each edit in editSpace that has no upload.
const (
	editSpace       = "upload-edits"
	sampleEditSpace = "sample-edits"
)

// A Source names the texts whose drafts are edited.
type Source struct {
	space  string
	prefix string // of the keys
}

// Source returns the source for the uploaded texts.
func (r Record) Source() Source { return Source{editSpace, r.id + "/"} }

// SampleOf returns the source for an account's collected texts.
func SampleOf(account string) Source { return Source{sampleEditSpace, fmt.Sprintf("%x/", account)} }

func (from Source) hasEdit(key string) bool { return strings.HasPrefix(key, from.prefix) }

// Edit stores or removes edits of a draft. Repeating it changes nothing.
func (s *Service) Edit(ctx context.Context, from Source, change adminapi.DraftChange) error {
	items := make([]store.PutItem, len(change.Places))
	for i, p := range change.Places {
		items[i] = store.PutItem{Space: from.space, Key: fmt.Sprintf("%s%s/%03d/%04d-%04d", from.prefix, change.Draft, p.Part, p.From, p.To)}
		if !change.Undo {
			items[i].Value, _ = json.Marshal(adminapi.DraftEdit{Draft: change.Draft, DraftPlace: p}) // This type always encodes.
		}
	}
	return s.commit(ctx, nil, items...)
}

// Edits returns the edits of a source's drafts, in the order of their places.
func (s *Service) Edits(from Source) (edits []adminapi.DraftEdit, _ error) {
	records, err := s.Store.Records(from.space, "", math.MaxInt)
	for _, stored := range records {
		if !from.hasEdit(stored.Key) {
			continue
		}
		var edit adminapi.DraftEdit
		if err := json.Unmarshal(stored.Value, &edit); err != nil {
			return nil, fmt.Errorf("read the edit of a draft: %w", err)
		}
		edits = append(edits, edit)
	}
	return edits, err
}

// expireSampleEdits removes the edits of collected drafts that are older than an upload can be.
func (s *Service) expireSampleEdits(ctx context.Context) error {
	edits, err := s.Store.Records(sampleEditSpace, "", math.MaxInt)
	cutoff := s.Cluster.Now().AddDate(0, 0, -adminapi.UploadDays)
	var items []store.PutItem
	for _, edit := range edits {
		if store.FromMillis(edit.At).Before(cutoff) {
			items = append(items, store.PutItem{Space: sampleEditSpace, Key: edit.Key})
		}
	}
	if items == nil {
		return err
	}
	return s.commit(ctx, nil, items...)
}

// deleteEdits removes the edits whose upload has no record.
func (s *Service) deleteEdits(ctx context.Context) error {
	edits, err := s.Store.Records(editSpace, "", math.MaxInt) // first, so that the uploads are at least as new
	if len(edits) == 0 {
		return err
	}
	uploads, err := s.records()
	if err != nil {
		return err
	}
	var items []store.PutItem
	for _, edit := range edits {
		if !slices.ContainsFunc(uploads, func(r Record) bool { return r.Source().hasEdit(edit.Key) }) {
			items = append(items, store.PutItem{Space: editSpace, Key: edit.Key})
		}
	}
	if items == nil {
		return nil
	}
	return s.commit(ctx, nil, items...)
}
