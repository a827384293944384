package adminapi

// DraftKeyBytes is the size of a draft's key, which is written in hexadecimal digits.
const DraftKeyBytes = 8

// A DraftPlace is a piece of a draft that an admin has turned into a variable, or into fixed text.
type DraftPlace struct {
	// Part counts the fixed texts and the variables of the unedited draft from 0. The fixed texts
	// have the even numbers.
	Part int `json:"part"`
	// The bytes From:To of the part become a variable. If both are 0, a variable becomes fixed text.
	From int `json:"from"`
	To   int `json:"to"`
}

// A DraftEdit is an edit of a draft for uploaded or collected texts. It has no words of the draft.
type DraftEdit struct {
	Draft string `json:"draft"` // the key that the console gives the unedited draft
	DraftPlace
}

// A DraftChange makes edits of one draft, or undoes them.
type DraftChange struct {
	Draft  string       `json:"draft"`
	Places []DraftPlace `json:"places"`
	Undo   bool         `json:"undo,omitempty"`
	// Collected means that the draft is for the texts of GET /v1/unmatched, and not for the upload.
	Collected bool `json:"collected,omitempty"`
}
