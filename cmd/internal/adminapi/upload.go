package adminapi

import "time"

// These are the limits of [PutUpload].
const (
	MaxUploadBytes  = 128 << 20
	MaxUploadTexts  = 500_000
	UploadKeptTexts = 20_000
	UploadDays      = 35 // outlasts an audit of three weeks, and a second attempt
)

// Uploads names the accounts that have an [Upload].
type Uploads struct {
	Accounts []string `json:"accounts"`
}

// An Upload has texts from an account's old system.
type Upload struct {
	At      time.Time `json:"at"`
	Expires time.Time `json:"expires"`
	Policy  uint64    `json:"policy"` // the version that was in force at the upload
	// Unavailable means that no node that answers has the texts. The fields below are then empty.
	Unavailable bool `json:"unavailable,omitempty"`

	File      string   `json:"file,omitempty"`
	Format    string   `json:"format,omitempty"` // text, csv or xlsx
	Encodings []string `json:"encodings,omitempty"`
	Sheet     string   `json:"sheet,omitempty"`
	Sheets    []string `json:"sheets,omitempty"`
	// SameSheets were read too, because they have the header of Sheet. UnreadSheets may have more texts.
	SameSheets   []string `json:"same_sheets,omitempty"`
	UnreadSheets []string `json:"unread_sheets,omitempty"`
	Column       int      `json:"column,omitempty"` // counted from 1
	Header       []string `json:"header,omitempty"` // the names of all columns
	Notes        []string `json:"notes,omitempty"`  // what was joined or skipped, in the caller's language
	Doubts       []string `json:"doubts,omitempty"` // those of the notes that can mean missing or wrong texts

	Edits []DraftEdit `json:"edits,omitempty"` // of the drafts for these texts

	Total int      `json:"total"`           // number of texts in the file
	Kept  int      `json:"kept"`            // number of texts that were drawn from them
	Texts []string `json:"texts,omitempty"` // only with full=true; in random order
	// Counts has the number of the file's texts that each of Texts stands for, unless all are kept.
	// A text of a rare kind stands for fewer than one of a frequent kind.
	Counts []int `json:"counts,omitempty"`

	Masked     int `json:"masked,omitempty"`     // number of texts in which asterisks hide a value
	Unsearched int `json:"unsearched,omitempty"` // number of texts among which a rare kind can have been missed
}
