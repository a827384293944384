package clienttest

import (
	"encoding/json"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
	"smppbridge/smpp/smpptrace"
)

// trace sends an admin API request about a PDU trace. It returns the response both decoded and
// as text.
func trace(s *System, method, path, body string, want int) (st smpptrace.Status, text string) {
	s.T.Helper()
	code, text := Request(s.T, method, "http://"+s.HTTPAddr.String()+path, body)
	if code != want {
		s.T.Fatalf("%s %s: response = %d %.200s, want status %d", method, path, code, text, want)
	}
	if strings.HasPrefix(text, "{") {
		if err := json.Unmarshal([]byte(text), &st); err != nil {
			s.T.Fatal(err)
		}
	}
	return st, text
}

// A trace captures an account's PDUs in a file with mode 0600. Private data must be masked in
// that file, in the log and in the HTTP responses.
func TestTraceOfAnAccount(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := s.Bind("test", smpp.Transceiver)
		trace(s, http.MethodGet, "/v1/trace", "", http.StatusNotFound)
		trace(s, http.MethodDelete, "/v1/trace", "", http.StatusNotFound)
		trace(s, http.MethodGet, "/v1/trace/file", "", http.StatusNotFound)
		st, _ := trace(s, http.MethodPost, "/v1/trace", `{"system_id":"test","number":"+86`+Phone+`"}`, http.StatusAccepted)
		if !st.Running || st.Unmasked || st.Until.Sub(st.Started) != smpptrace.DefaultTime || strings.Contains(st.Number, Phone[3:7]) {
			t.Errorf("unexpected status of the new trace: %+v", st)
		}
		again, body := trace(s, http.MethodPost, "/v1/trace", `{"system_id":"otp"}`, http.StatusConflict)
		if again.SystemID != "test" || !strings.Contains(body, smpptrace.ErrBusy.Error()) {
			t.Errorf("response to a second trace = %s, want ErrBusy and the first trace's status", body)
		}
		trace(s, http.MethodGet, "/v1/trace/file", "", http.StatusConflict)

		id := c.MustSubmit(Phone, "private Grüße")
		c.MustSubmit("13700000000", "private")
		c.Receipt(id)
		s.Eventually("the trace contains the deliver_sm_resp", func() bool {
			st, _ := trace(s, http.MethodGet, "/v1/trace", "", http.StatusOK)
			return st.PDUs == 4
		})
		trace(s, http.MethodDelete, "/v1/trace?file=trace-other.pcap", "", http.StatusOK)
		if st, _ := trace(s, http.MethodGet, "/v1/trace", "", http.StatusOK); !st.Running {
			t.Error("the trace stopped, although the stop request named a different trace file")
		}
		st, _ = trace(s, http.MethodDelete, "/v1/trace?file="+st.File, "", http.StatusOK)
		if st.Running || st.Reason != smpptrace.EndedStopped || st.PDUs != 4 || st.Dropped != 0 {
			t.Errorf("status of the stopped trace = %+v, want 4 PDUs and none dropped", st)
		}
		_, file := trace(s, http.MethodGet, "/v1/trace/file", "", http.StatusOK)
		if int64(len(file)) != st.Octets || !strings.Contains(file, id) {
			t.Errorf("file size = %d, want %d; the file must also contain the message_id", len(file), st.Octets)
		}
		// Masking hides four digits of the phone number. The same four digits could appear by
		// chance in a receipt's timestamp. The test therefore searches for six digits, phone[2:8].
		for _, secret := range []string{Phone, Phone[2:8], "private", Password} {
			if strings.Contains(file, secret) {
				t.Error("the trace file contains private data")
			}
		}
		path := filepath.Join(s.Opts.DataDir, "traces", st.File)
		if info, err := os.Stat(path); err != nil || info.Mode() != 0o600 {
			t.Errorf("Stat of the trace file = %v, %v; want mode 0600", info, err)
		}
		if got := strings.Count(s.Logs.String(), `msg="pdu traced"`); got != 4 {
			t.Errorf("logged PDUs = %d, want 4", got)
		}
		for _, name := range []string{"..%2Fstate.db", "state.db", "trace-x.pcap", "trace-%2F..%2F..%2Fstate.db.pcap"} {
			trace(s, http.MethodGet, "/v1/trace/file?file="+name, "", http.StatusNotFound)
		}
		resp, err := http.Get("http://" + s.HTTPAddr.String() + "/v1/trace/file?file=" + st.File)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		http.DefaultClient.CloseIdleConnections()
		_, _ = io.Copy(io.Discard, resp.Body)
		if got := resp.Header.Get("Content-Disposition"); !strings.Contains(got, st.File) {
			t.Errorf("Content-Disposition = %q, want the file name", got)
		}
	})
}

// Invalid trace requests are refused. The errors must not quote the request body, which may
// hold private data.
func TestTraceRequests(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		for name, body := range map[string]string{
			"nothing": "", "no JSON": "private", "no filter": "{}", "unknown key": `{"system_id":"test","private":1}`,
			"two digits": `{"number":"12"}`, "no number": `{"number":"private"}`, "too long": `{"system_id":"test","seconds":601}`,
			"negative": `{"system_id":"test","seconds":-1}`, "huge": `{"system_id":"test","seconds":9223372036854775807}`,
			"very negative": `{"system_id":"test","seconds":-9223372036854775808}`,
		} {
			if _, text := trace(s, http.MethodPost, "/v1/trace", body, http.StatusBadRequest); strings.Contains(text, "private") {
				t.Errorf("%s: the response quotes the request: %s", name, text)
			}
		}
		trace(s, http.MethodGet, "/v1/trace", "", http.StatusNotFound)
	})
}

// An unmasked trace writes private data to the trace file. The node logs a warning when such a
// trace starts. The log itself must still contain no SMS texts or phone numbers.
func TestUnmaskedTraceIsWarnedOf(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		st, _ := trace(s, http.MethodPost, "/v1/trace", `{"system_id":"test","seconds":600,"unmasked":true}`, http.StatusAccepted)
		c := s.Bind("test", smpp.Transceiver)
		c.MustSubmit(Phone, "private")
		logs := s.Logs.String()
		if i := strings.Index(logs, `msg="trace started"`); i < 0 || !strings.Contains(logs[:i][strings.LastIndexByte(logs[:i], '\n')+1:], "level=WARN") {
			t.Error("the node logged no warning when the trace started")
		}
		s.HangUp()
		s.Stop() // Stopping the node ends the trace.
		file, err := os.ReadFile(filepath.Join(s.Opts.DataDir, "traces", st.File))
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(string(file), Phone) || strings.Contains(string(file), Password) {
			t.Error("the trace file must contain the phone number, and must not contain the password")
		}
		if !strings.Contains(string(file), string(smpptrace.EndedStopped)) {
			t.Error("the trace file does not say why the trace ended")
		}
	})
}
