package nodetest

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ncruces/go-sqlite3"

	"smppbridge/cmd/internal/adminapi"
)

// Request sends an HTTP request and returns the status and body. The status is 0 if the request
// fails.
func Request(t *testing.T, method, url, body string) (int, string) {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	// Keep-alives are off, because idle connections would delay the node's shutdown.
	client := &http.Client{Transport: &http.Transport{DialContext: DialContext, DisableKeepAlives: true}}
	resp, err := client.Do(req)
	if err != nil {
		return 0, err.Error()
	}
	defer resp.Body.Close()
	got, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return resp.StatusCode, string(got)
}

// Ask sends a request to the admin listener. Unlike s.Admin, it also works while the node is
// starting.
func (s *System) Ask(method, path, body string) (int, string) {
	s.T.Helper()
	return Request(s.T, method, "http://"+s.Opts.HTTP.Listen+path, body)
}

// ClusterDoc returns the node's response to /v1/cluster.
func (s *System) ClusterDoc() (d adminapi.Cluster) {
	s.T.Helper()
	code, body := s.Ask(http.MethodGet, "/v1/cluster", "")
	if code != http.StatusOK {
		s.T.Fatalf("GET /v1/cluster = %d %s, want 200", code, body)
	}
	if err := json.Unmarshal([]byte(body), &d); err != nil {
		s.T.Fatal(err)
	}
	return d
}

// PostToAllMembers sends a POST request that the node forwards to all cluster members. The
// request is repeated until the node reaches every member.
func (s *System) PostToAllMembers(path string) {
	s.T.Helper()
	s.Eventually(path, func() bool {
		code, _ := s.Ask(http.MethodPost, path, "")
		return code == http.StatusOK
	})
}

// StorePause pauses all sending.
func (s *System) StorePause(query string) {
	s.T.Helper()
	code, body := s.Ask(http.MethodPost, "/v1/pause"+query, "")
	if code != http.StatusOK || !strings.Contains(body, `"stored": true`) {
		s.T.Fatalf("pause: response = %d %s, want a stored pause", code, body)
	}
}

// BackUp writes the node's snapshot to a file.
func (s *System) BackUp() string {
	s.T.Helper()
	code, body := s.Ask(http.MethodGet, "/v1/cluster/snapshot", "")
	Want(s.T, "status of the snapshot request", code, http.StatusOK)
	file := filepath.Join(s.T.TempDir(), "backup")
	Write(s.T, file, body)
	return file
}

// JournalColumn evaluates an SQL expression for each message in the journal (the message
// history). It joins the results with commas.
func (s *System) JournalColumn(expression string) string {
	s.T.Helper()
	s.Sync()
	err := s.Journal.Sync(s.T.Context())
	var values []string
	for _, d := range s.Journal.Days() {
		err = errors.Join(err, s.Journal.Read(s.T.Context(), d, func(conn *sqlite3.Conn) error {
			rows, _, err := conn.Prepare("SELECT " + expression + " FROM messages WHERE whole = 0 ORDER BY number")
			if err != nil {
				return err
			}
			for rows.Step() {
				values = append(values, rows.ColumnText(0))
			}
			return rows.Close()
		}))
	}
	if err != nil {
		s.T.Fatal(err)
	}
	return strings.Join(values, ",")
}
