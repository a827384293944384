package admin

import (
	"encoding/hex"
	"net/http"

	"smppbridge/cmd/internal/adminapi"
)

// maxDraftEdits limits the edits of one upload, because each node holds them in memory.
const maxDraftEdits = 1000

func (s *Server) editDraft(r request, change adminapi.DraftChange) (empty, error) {
	key, err := hex.DecodeString(change.Draft)
	if err != nil || len(key) != adminapi.DraftKeyBytes || len(change.Places) == 0 {
		return empty{}, adminapi.Refuse(http.StatusBadRequest, "the request needs the key of a draft, and at least one place")
	}
	record, err := s.findUpload(r)
	if err != nil {
		return empty{}, err
	}
	made, err := s.Uploads.Edits(record)
	if err != nil {
		return empty{}, err
	}
	if !change.Undo && len(made)+len(change.Places) > maxDraftEdits {
		return empty{}, adminapi.Refuse(http.StatusConflict, "the drafts of an upload can have at most %d edits", maxDraftEdits)
	}
	return empty{}, s.Uploads.Edit(r.Context(), record, change)
}
