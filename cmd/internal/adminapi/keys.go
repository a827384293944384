package adminapi

// AccountKey is the answer to POST and DELETE /v1/accounts/{id}/keys.
type AccountKey struct {
	SystemID string `json:"system_id"`
	Key      string `json:"key,omitempty"` // the new signing key; it is returned only once, when it is created
}
