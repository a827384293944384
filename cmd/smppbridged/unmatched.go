package main

import (
	"net/http"
	"path/filepath"

	"smppbridge/bridge/unmatched"
	"smppbridge/cmd/internal/adminapi"
)

func newUnmatchedRecorder(n *node) *unmatched.Recorder {
	return unmatched.New(unmatched.Options{Dir: filepath.Join(n.opts.DataDir, "unmatched"), Nodes: n.allNodes(), Log: n.log, Now: n.cluster.Now})
}

// serveUnmatched returns a handler that lists samples of unmatched texts. An unmatched text is
// a submitted text that fits no template. Operators use the samples to write the missing
// templates.
func serveUnmatched(n *node) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		texts, unanswered, err := n.unmatched.Collect(r.Context(), r.URL.Query().Get("account"))
		w.Header().Set("Cache-Control", "no-store")
		writeAnswerOrError(w, adminapi.UnmatchedTexts{Texts: texts, Unanswered: unanswered}, http.StatusNotFound, err)
	}
}
