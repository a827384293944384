package adminapi

// AccountKey is the answer to POST and DELETE /v1/accounts/{id}/keys.
type AccountKey struct {
	SystemID string `json:"system_id"`
	// Key is the new signing key. It appears only in the response to the request that creates
	// it.
	Key string `json:"key,omitempty"`
}
