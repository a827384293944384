package main

import (
	"net/http"

	"smppbridge/cmd/internal/adminapi"
)

// catalog serves the template catalog of each provider account. Any node can answer, because
// the catalogs are in the replicated state.
func (n *node) catalog(w http.ResponseWriter, _ *http.Request) {
	writeJSON(w, http.StatusOK, adminapi.Catalogs{Accounts: n.bridge.Catalogs()})
}
