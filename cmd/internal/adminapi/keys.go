package adminapi

// AccountKey is the answer to POST and DELETE /v1/accounts/{id}/keys.
type AccountKey struct {
	SystemID string `json:"system_id"`
	// Key is the new signing key. It appears only in the response to the request that creates
	// it.
	Key string `json:"key,omitempty"`
}

// CMPPSecret is the body of PUT /v1/accounts/{id}/cmpp-secret.
type CMPPSecret struct {
	// Secret has up to 64 octets. If it is empty, the node creates a secret and returns it as the
	// answer's key.
	Secret string `json:"secret,omitempty"`
	// Now ends the earlier secrets at once. Otherwise they stay valid for 24 hours.
	Now bool `json:"now,omitempty"`
	// Base is optional. If it differs from the secret_version of the account's settings, the request
	// is refused.
	Base *int64 `json:"base,omitempty"`
}
