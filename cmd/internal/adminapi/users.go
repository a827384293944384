package adminapi

import "time"

// SocketName is the name of the admin socket in a node's data directory.
const SocketName = "admin.sock"

// LoginRequest is the body of POST /v1/login.
type LoginRequest struct {
	Name     string `json:"name"`
	Password string `json:"password"`
}

// Login is the response to POST /v1/login.
type Login struct {
	Name    string    `json:"name"`
	Role    string    `json:"role"`
	Token   string    `json:"token"`
	Expires time.Time `json:"expires"`

	Accounts []string `json:"accounts,omitempty"` // see [User]
}

// PasswordRequest is the body of POST /v1/password. The response is an empty JSON object.
type PasswordRequest struct {
	Old string `json:"old"`
	New string `json:"new"`
}

// UserRequest is the body of POST /v1/users, which adds a user. The response is a [User].
type UserRequest struct {
	Name    string `json:"name"`
	Role    string `json:"role"`
	Token   bool   `json:"token,omitempty"`   // create an access token instead of a password
	Expires string `json:"expires,omitempty"` // lifetime of the token, such as 2160h (default: one year)

	Accounts []string `json:"accounts,omitzero"` // see [User]; an empty list is refused
}

// UserChange is the body of POST /v1/users/{name}. The response is a [User].
type UserChange struct {
	Role     string `json:"role,omitempty"`     // new role (empty for no change)
	Password bool   `json:"password,omitempty"` // create a new random password
	Token    bool   `json:"token,omitempty"`    // create a new token
	Expires  string `json:"expires,omitempty"`  // lifetime of the token, such as 2160h (default: one year)

	// Accounts replaces the user's list of accounts, and AllAccounts removes it. Without both, the
	// list stays. An empty list is refused.
	Accounts    []string `json:"accounts,omitzero"`
	AllAccounts bool     `json:"all_accounts,omitempty"`

	// Base is optional. If it differs from the user's password_version, the request is refused.
	Base string `json:"base,omitempty"`
	// WasRole is optional. If it differs from the user's role, the request is refused.
	WasRole string `json:"was_role,omitempty"`
}

// A User is a person or script with access to the admin listener.
type User struct {
	Name    string    `json:"name"`
	Role    string    `json:"role"`
	Token   bool      `json:"token"`            // whether the user has a token instead of a password
	Expires time.Time `json:"expires,omitzero"` // expiry time of the newest token
	// Accounts limits the user to these accounts. It is absent for a user who sees all accounts.
	Accounts []string `json:"accounts,omitempty"`
	// PasswordVersion is an opaque value that changes with the password or the token.
	PasswordVersion string `json:"password_version,omitempty"`
	// Secret is a newly created password or token. Later responses do not include it.
	Secret string `json:"secret,omitempty"`
	// IsFirstLimited is true in the response to the change after which /metrics needs a token.
	IsFirstLimited bool `json:"first_limited,omitempty"`
}

// Users is the response to GET /v1/users. DELETE /v1/users/{name} and DELETE /v1/users?all=true
// respond with the remaining users.
type Users struct {
	Users []User `json:"users"`
}
