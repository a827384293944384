package adminapi

// DrainRequest is the body of POST /v1/drain.
type DrainRequest struct {
	GraceMS int64 `json:"grace_ms"` // delay between reporting "not ready" on /readyz and disconnecting the clients
	Force   bool  `json:"force"`    // drain even the last ready node
}

// Drain is the response to GET /v1/drain, POST /v1/drain and POST /v1/undrain.
type Drain struct {
	Node     string `json:"node"`
	Draining bool   `json:"draining"`
	Empty    bool   `json:"empty"` // the drain is complete, so the node can be stopped safely
	Leader   bool   `json:"leader"`
	SMPP     int    `json:"smpp_connections"`
	HTTP     int    `json:"http_connections"`
	Problem  string `json:"problem,omitempty"` // why the leadership cannot be handed over
}

// Readiness is an element of the response to GET /v1/cluster/readiness.
type Readiness struct {
	Node    string `json:"node"`
	Ready   string `json:"ready"` // "ready", or the reason why the member is not ready
	Applied uint64 `json:"applied"`

	// These fields are absent for a member that does not answer.
	Version  string `json:"version,omitempty"`   // of the program
	DiskFree int64  `json:"disk_free,omitempty"` // bytes in the data directory
	// Unheard lists the members that have not answered this member lately.
	Unheard []string `json:"unheard,omitempty"`
	// Unreachable lists the voters that run, but that this member has been unable to connect to for
	// some seconds.
	Unreachable []string `json:"unreachable,omitempty"`
}
