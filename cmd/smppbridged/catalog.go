package main

import (
	"net/http"

	"smppbridge/cmd/internal/adminapi"
)

// catalog serves the list of templates that each provider account has. Any node can answer,
// because these lists are in the replicated state.
func (n *node) catalog(w http.ResponseWriter, _ *http.Request) {
	writeJSON(w, http.StatusOK, adminapi.Catalogs{Accounts: n.bridge.Catalogs()})
}
