package admin

import (
	"encoding/hex"
	"net/http"

	"smppbridge/bridge"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppbridged/internal/onboard/upload"
)

// maxDraftEdits limits the edits of one upload or sample, because each node holds them in memory.
const maxDraftEdits = 1000

func (s *Server) editDraft(r request, change adminapi.DraftChange) (empty, error) {
	key, err := hex.DecodeString(change.Draft)
	if err != nil || len(key) != adminapi.DraftKeyBytes || len(change.Places) == 0 {
		return empty{}, wording.Refuse(http.StatusBadRequest, "draft_missing")
	}
	source, err := s.findSource(r, change.Collected)
	if err != nil {
		return empty{}, err
	}
	made, err := s.Uploads.Edits(source)
	if err != nil {
		return empty{}, err
	}
	if !change.Undo && len(made)+len(change.Places) > maxDraftEdits {
		return empty{}, wording.Refuse(http.StatusConflict, "many_draft_edits", maxDraftEdits)
	}
	return empty{}, s.Uploads.Edit(r.Context(), source, change)
}

func (s *Server) findSource(r request, collected bool) (none upload.Source, _ error) {
	if id := r.PathValue("id"); collected {
		if s.accountNamed(id) == nil {
			return none, bridge.ErrNoAccount
		}
		return upload.SampleOf(id), nil
	}
	record, err := s.findUpload(r)
	if err != nil {
		return none, err
	}
	return record.Source(), nil
}
