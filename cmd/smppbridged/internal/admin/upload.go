package admin

import (
	"errors"
	"io"
	"net/http"
	"strings"
	"sync"

	"smppbridge/bridge"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/onboard/export"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppbridged/internal/listen/httpserver"
	"smppbridge/cmd/smppbridged/internal/onboard/upload"
)

func (s *Server) putUpload(r request, _ empty) (out adminapi.Upload, err error) {
	id := r.PathValue("id")
	if s.accountNamed(id) == nil {
		return out, bridge.ErrNoAccount
	}
	content, err := s.readUpload(httpserver.LongBody(r.W, r.Body), export.Options{Name: r.Query("filename"), Column: r.Query("column"), Sheet: r.Query("sheet")})
	if err != nil {
		return out, wording.FromContext(r.Context()).WithTranslation(adminapi.WithCause(http.StatusBadRequest, "bad_upload", err))
	}
	switch err := s.Uploads.Put(r.Context(), id, content); {
	case errors.Is(err, upload.ErrNotStored):
		return out, adminapi.WithCause(http.StatusInsufficientStorage, "not_stored", err)
	case err != nil:
		return out, err
	}
	return s.describeUpload(r, false)
}

func (s *Server) readUpload(body io.Reader, o export.Options) (upload.Content, error) {
	s.uploading.Lock()
	defer s.uploading.Unlock()
	return upload.Read(unlockedReader{body, &s.uploading}, o)
}

// An unlockedReader releases a lock while it waits, so that a slow client delays no other.
type unlockedReader struct {
	in   io.Reader
	held *sync.Mutex
}

func (r unlockedReader) Read(p []byte) (int, error) {
	r.held.Unlock()
	defer r.held.Lock()
	return r.in.Read(p)
}

func (s *Server) uploads(r request, _ empty) (adminapi.Uploads, error) {
	accounts, err := s.Uploads.Accounts()
	return adminapi.Uploads{Accounts: own(r, accounts, func(id string) string { return id })}, err
}

func (s *Server) upload(r request, _ empty) (adminapi.Upload, error) {
	return s.describeUpload(r, r.Query("full") == "true")
}

func (s *Server) findUpload(r request) (*upload.Record, error) {
	record, err := s.Uploads.Find(r.Context(), r.PathValue("id"))
	if err == nil && record == nil {
		err = wording.Refuse(http.StatusNotFound, "no_upload")
	}
	return record, err
}

func (s *Server) describeUpload(r request, withTexts bool) (out adminapi.Upload, err error) {
	record, err := s.findUpload(r)
	if err != nil {
		return out, err
	}
	content, err := s.Uploads.Content(r.Context(), record)
	unavailable := errors.Is(err, upload.ErrNoCopy)
	if err != nil && !unavailable {
		return out, err
	}
	read := content.Summary
	out = adminapi.Upload{
		At: record.At, Expires: record.Expires, Policy: record.Policy, Unavailable: unavailable,
		File: content.Name, Format: read.Format, Encodings: read.Encodings,
		Sheet: read.Sheet, Sheets: read.Sheets, Column: read.Column, Header: read.Header,
		Total: read.Texts, Kept: len(content.Texts),
		SameSheets: read.SameSheets, UnreadSheets: read.UnreadSheets(), Masked: content.Masked, Unsearched: content.Unsearched,
	}
	delete(read.Skipped, export.SkipSheet) // Its note names a flag of smppctl, and Sheets tells more.
	for _, note := range read.Notes(wording.FromContext(r.Context())) {
		out.Notes = append(out.Notes, strings.TrimSpace(note))
	}
	for _, note := range read.Doubts(wording.FromContext(r.Context())) {
		out.Doubts = append(out.Doubts, strings.TrimSpace(note))
	}
	if out.Edits, err = s.Uploads.Edits(record.Source()); err != nil {
		return out, err
	}
	if withTexts {
		out.Texts, out.Counts = content.Texts, content.Counts
	}
	return out, nil
}

func (s *Server) deleteUpload(r request, _ empty) (empty, error) {
	if s.accountNamed(r.PathValue("id")) == nil {
		return empty{}, bridge.ErrNoAccount
	}
	return empty{}, s.Uploads.Delete(r.Context(), r.PathValue("id"))
}
