package main

import (
	"errors"
	"net/http"

	"smppbridge/bridge"
	"smppbridge/bridge/accountkey"
	"smppbridge/bridge/policy"
	"smppbridge/cmd/internal/adminapi"
)

// handleKeys adds the admin endpoints that create and disable account keys. These keys sign
// webhooks and HTTP API requests.
func handleKeys(n *node, mux *http.ServeMux) {
	mux.HandleFunc("POST /v1/accounts/{id}/keys", n.started(func(w http.ResponseWriter, r *http.Request) {
		key, err := bridge.NewAccountKey(r.Context(), n.bridge, r.PathValue("id"))
		w.Header().Set("Cache-Control", "no-store")
		writeAnswerOrError(w, adminapi.AccountKey{SystemID: r.PathValue("id"), Key: key.Text()}, keyErrorCode(err), err)
	}))
	mux.HandleFunc("DELETE /v1/accounts/{id}/keys", n.started(func(w http.ResponseWriter, r *http.Request) {
		err := bridge.DisableAccountKeys(r.Context(), n.bridge, r.PathValue("id"))
		writeAnswerOrError(w, adminapi.AccountKey{SystemID: r.PathValue("id")}, keyErrorCode(err), err)
	}))
}

func keyErrorCode(err error) int {
	switch {
	case errors.Is(err, policy.ErrUnknownAccount):
		return http.StatusNotFound
	case errors.Is(err, accountkey.ErrConflict), errors.Is(err, bridge.ErrTooOld):
		return http.StatusConflict
	}
	return http.StatusServiceUnavailable
}
