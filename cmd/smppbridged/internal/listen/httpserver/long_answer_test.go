package httpserver

import (
	"bufio"
	"io"
	"log/slog"
	"net"
	"net/http"
	"testing"
	"testing/synctest"
	"time"
)

func TestOnlyAStalledClientLosesALongAnswer(t *testing.T) {
	const size = 20 * pieceSize
	for name, c := range map[string]struct {
		work, pause time.Duration // the handler's time before it writes, and the client's after each piece
		deadline    time.Duration // the handler's own
		whole       bool
	}{
		"an hour of work":        {work: time.Hour, whole: true},
		"slow client":            {pause: 20 * time.Second, whole: true},
		"stalled client":         {pause: time.Minute},
		"the handler's deadline": {pause: 20 * time.Second, deadline: time.Minute},
	} {
		synctest.Test(t, func(t *testing.T) {
			srv := New(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				_, _ = io.Copy(io.Discard, r.Body)
				if c.deadline > 0 {
					_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(c.deadline))
				}
				if time.Sleep(c.work); r.Context().Err() == nil {
					_, _ = w.Write(make([]byte, size))
					time.Sleep(c.work) // the end of the answer is still in the buffer
				}
			}), Options{Name: "test", MaxConnections: 2, Operators: true, Log: slog.New(slog.DiscardHandler)})
			l := make(pipeListener)
			go srv.Serve(l)
			defer srv.Close()
			client, server := net.Pipe()
			l <- server
			go io.WriteString(client, "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n\r\na")
			resp, err := http.ReadResponse(bufio.NewReader(client), nil)
			var got, n int64
			for ; err == nil; got += n {
				n, err = io.CopyN(io.Discard, resp.Body, pieceSize)
				time.Sleep(c.pause)
			}
			if whole := got == size && err == io.EOF; whole != c.whole || !whole && got > size/2 {
				t.Errorf("%s: got %d of %d bytes and %v; want the whole answer: %v", name, got, size, err, c.whole)
			}
		})
	}
}
