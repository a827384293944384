package httpserver

import (
	"io"
	"net/http"
	"time"
)

// LongBody lets a file arrive over any time. Only a client that stops sending is cut off.
// Use it only for a client that has been admitted.
func LongBody(w http.ResponseWriter, body io.ReadCloser) io.ReadCloser {
	return &longBody{ReadCloser: body, control: http.NewResponseController(w)}
}

type longBody struct {
	io.ReadCloser
	control *http.ResponseController
	err     error // After the end of the body, a deadline would cancel the request's context.
}

func (b *longBody) Read(p []byte) (n int, _ error) {
	if b.err == nil {
		_ = b.control.SetReadDeadline(time.Now().Add(operatorReadTimeout)) // A call within the node has no connection.
		n, b.err = b.ReadCloser.Read(p)
	}
	return n, b.err
}
