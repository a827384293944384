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

// editSpace has one record for each edit of a draft, so two admins never overwrite each other. A key
// begins with the id of the upload. A record has positions, and no words.
const editSpace = "upload-edits"

// Edit stores or removes edits of a draft. Repeating it changes nothing.
func (s *Service) Edit(ctx context.Context, r *Record, change adminapi.DraftChange) error {
	items := make([]store.PutItem, len(change.Places))
	for i, p := range change.Places {
		items[i] = store.PutItem{Space: editSpace, Key: fmt.Sprintf("%s/%s/%03d/%04d-%04d", r.id, change.Draft, p.Part, p.From, p.To)}
		if !change.Undo {
			items[i].Value, _ = json.Marshal(adminapi.DraftEdit{Draft: change.Draft, DraftPlace: p}) // This type always encodes.
		}
	}
	return s.commit(ctx, nil, items...)
}

// Edits returns the edits of an upload's drafts, in the order of their places.
func (s *Service) Edits(r *Record) (edits []adminapi.DraftEdit, _ error) {
	records, err := s.Store.Records(editSpace, "", math.MaxInt)
	for _, stored := range records {
		if !r.hasEdit(stored.Key) {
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

func (r Record) hasEdit(key string) bool { return strings.HasPrefix(key, r.id+"/") }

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
		if !slices.ContainsFunc(uploads, func(r Record) bool { return r.hasEdit(edit.Key) }) {
			items = append(items, store.PutItem{Space: editSpace, Key: edit.Key})
		}
	}
	if items == nil {
		return nil
	}
	return s.commit(ctx, nil, items...)
}
