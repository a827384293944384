package admin

import (
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
)

func TestResponseThatCannotBeEncoded(t *testing.T) {
	tooLate := time.Date(10_000, 1, 1, 0, 0, 0, 0, time.UTC)
	var log strings.Builder
	server := &Server{Log: slog.New(slog.NewTextHandler(&log, nil)), Reached: func(adminapi.Stage) bool { return true }}
	get := func(err error) *httptest.ResponseRecorder {
		m := router{server: server, mux: http.NewServeMux()}
		spec := &adminapi.Spec{Pattern: "GET /time", Success: http.StatusOK, Audit: adminapi.Never}
		handle(m, adminapi.Operation[empty, time.Time]{Spec: spec}, func(request, empty) (time.Time, error) { return tooLate, err })
		w := httptest.NewRecorder()
		m.mux.ServeHTTP(w, httptest.NewRequest("GET", "/time", nil))
		return w
	}

	w := get(nil)
	if w.Code != http.StatusInternalServerError || !strings.Contains(w.Body.String(), "cannot be encoded") {
		t.Errorf("response = %d %s, want 500 and the cause", w.Code, w.Body)
	}
	var reason adminapi.Reason
	if err := json.Unmarshal(w.Body.Bytes(), &reason); err != nil {
		t.Fatal(err)
	}
	if chinese := wording.Languages()["zh"].APIError(w.Code, reason); !strings.Contains(chinese, "请求已执行") {
		t.Errorf("translation = %q, want it to say that the request was carried out", chinese)
	}
	for _, want := range []string{"level=ERROR", "GET /time", "year outside of range"} {
		if !strings.Contains(log.String(), want) {
			t.Errorf("log = %q, want %q", log.String(), want)
		}
	}

	w = get(adminapi.WithBody(adminapi.WithCause(http.StatusConflict, "failed", errors.New("it is too late")), tooLate))
	if w.Code != http.StatusConflict || !strings.Contains(w.Body.String(), "it is too late") {
		t.Errorf("refusal = %d %s, want 409 and its sentence", w.Code, w.Body)
	}
}
