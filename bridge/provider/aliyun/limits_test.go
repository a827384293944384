package aliyun

import (
	"encoding/base64"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"smppbridge/configs/testdata/memtest"
)

func TestPushMemory(t *testing.T) {
	const report = `{"phone_number":1,"out_id":1,"success":1}`
	for _, element := range []string{"0,", `{"To":1},`, `{"content":1},`, report + ","} {
		body := []byte(memtest.Fill(memtest.Size(maxPushBody), "[", element, report+"]"))
		memtest.Check(t, element, len(body), 12, func() {
			if d, ok := decodePush(body, time.Now); !ok || len(d.reports) == 0 {
				t.Errorf("%s: the last report is lost", element)
			}
		})
	}
}

// TestAnswerMemory uses the most elements that package httpcall lets through.
func TestAnswerMemory(t *testing.T) {
	body := []byte(`{"a":[` + strings.Repeat(`{"":0},`, 49_000) + "0]}")
	memtest.Check(t, "JSON", 4<<20, 10, func() {
		if jsonFields(body) == nil {
			t.Error("the answer is not decoded")
		}
	})
	body = []byte("<Error>" + strings.Repeat("<a>", 99_000))
	memtest.Check(t, "XML", 4<<20, 10, func() { xmlErrorFields(body) })
}

func TestQueueMemory(t *testing.T) {
	keys, err := newKeys("id", "secret", "")
	if err != nil {
		t.Fatal(err)
	}
	size := memtest.Size(maxMNSAnswer)
	for _, element := range []string{"<a>", "<Message/>", "<Message>" + strings.Repeat(" ", 64) + "</Message>"} {
		body := memtest.Fill(size, "<Messages>", element, "</Messages>")
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, body) }))
		client := queueClient{url: &url.URL{Scheme: "http", Host: server.Listener.Addr().String()}, client: server.Client(), now: time.Now}
		memtest.Check(t, element, maxMNSAnswer, 10, func() {
			if _, err := client.receive(t.Context(), keys); err == nil {
				t.Errorf("%s: the answer is accepted", element)
			}
		})
		server.Close()
	}
	message := base64.StdEncoding.EncodeToString([]byte(memtest.Fill(size/4*3, `{"a":[`, "0,", "0]}")))
	memtest.Check(t, "one message", size, 10, func() {
		if got := new(queueBatch).add(&queueReader{now: time.Now}, message); got != bodyBad {
			t.Errorf("kind = %v, want a bad message", got)
		}
	})
}

func TestKeyFileMemory(t *testing.T) {
	for _, element := range []string{"a\n", "a=\n", ","} {
		memtest.Check(t, element, maxKeyFile, 100, func() {
			if _, err := parseKeys(memtest.Fill(maxKeyFile, "", element, "")); err == nil {
				t.Errorf("%q: found a key", element)
			}
		})
	}
}
