package httpserver

import (
	"net/http"
	"slices"
	"sync"
	"time"
)

// pieceSize is the number of bytes that a client must take within writeTimeout.
const pieceSize = 64 << 10

// allowLongAnswers lets h work and write for any time. Only a client that stops reading is cut off.
func allowLongAnswers(h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer := &longAnswer{ResponseWriter: w}
		defer answer.renew() // for the buffered end of the answer
		h.ServeHTTP(answer, r)
	})
}

// A longAnswer gives each piece of an answer its own deadline.
type longAnswer struct {
	http.ResponseWriter

	mu  sync.Mutex
	end time.Time // guarded by mu; the handler's own deadline, or zero
}

func (a *longAnswer) Write(b []byte) (written int, err error) {
	if len(b) == 0 {
		return a.ResponseWriter.Write(b)
	}
	for piece := range slices.Chunk(b, pieceSize) {
		a.renew()
		n, err := a.ResponseWriter.Write(piece)
		if written += n; err != nil {
			return written, err
		}
	}
	return written, nil
}

func (a *longAnswer) renew() {
	a.mu.Lock()
	defer a.mu.Unlock()
	deadline := time.Now().Add(writeTimeout)
	if !a.end.IsZero() && a.end.Before(deadline) {
		deadline = a.end
	}
	// On a closed connection, the next write reports the error.
	_ = http.NewResponseController(a.ResponseWriter).SetWriteDeadline(deadline)
}

// SetWriteDeadline sets a deadline for the whole answer. It can be called during a Write.
func (a *longAnswer) SetWriteDeadline(end time.Time) error {
	a.mu.Lock()
	a.end = end
	a.mu.Unlock()
	a.renew()
	return nil
}

// Unwrap serves http.ResponseController.
func (a *longAnswer) Unwrap() http.ResponseWriter { return a.ResponseWriter }
