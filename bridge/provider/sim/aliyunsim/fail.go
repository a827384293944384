package aliyunsim

import (
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"time"
)

// slowPieces is the number of pieces in which FaultSlowBody sends a body.
const slowPieces = 8

// htmlError is the page that a load balancer returns when its backend does not answer.
const htmlError = "<html>\r\n<head><title>502 Bad Gateway</title></head>\r\n<body>\r\n" +
	"<center><h1>502 Bad Gateway</h1></center>\r\n<hr><center>Tengine</center>\r\n</body>\r\n</html>\r\n"

// FaultRedirect redirects the client to this login page.
const (
	loginPath = "/login"
	loginPage = "<html><body>Please log in to use this network.</body></html>\n"
)

// fail answers an API call with an injected fault.
func (s *Server) fail(w http.ResponseWriter, c *call, a *action, f callFault) {
	var out answer
	if f.executes() {
		out = s.execution(a, c)
	}
	if bad := f.refusal(); bad != nil {
		s.write(w, c, s.errorAnswer(bad, c))
		return
	}
	s.counters.answer(c.action, "fault_"+string(f.Kind))
	switch f.Kind {
	case FaultHang:
		if !s.wait(f.delay, c.r.Context().Done()) {
			closeConn(w)
			return
		}
		send(w, c, out, len(out.body))
	case FaultDrop:
		closeConn(w)
	case FaultReset:
		resetConn(w)
	case FaultBlackHole:
		s.hold(c.r.Context().Done())
		closeConn(w)
	case FaultRedirect:
		w.Header().Set("Location", loginPath)
		w.WriteHeader(http.StatusFound)
	case FaultHTML502:
		sendHTML(w, http.StatusBadGateway, htmlError)
	case FaultEmpty503:
		w.WriteHeader(http.StatusServiceUnavailable)
	case FaultSlowBody:
		s.sendSlowly(w, c, out, f.delay)
	case FaultIdleClose:
		s.sendAndClose(w, c, out, f.delay)
	case FaultTruncated:
		if out.body == nil {
			out = accepted(c.id, 0)
		}
		send(w, c, out, len(out.body)/2)
	case FaultGarbage:
		out = answer{status: http.StatusOK, body: []byte("upstream connect error or disconnect/reset before headers")}
		send(w, c, out, len(out.body))
	}
}

// executes reports whether the simulator executes the API call despite the fault.
func (f *callFault) executes() bool {
	switch f.Kind {
	case FaultHang, FaultSlowBody, FaultIdleClose:
		return true
	case FaultThrottle, FaultGateway, FaultBlackHole:
		return false
	}
	return f.Executed
}

// refusal returns the API error that the fault produces, or nil.
func (f *callFault) refusal() *apiError {
	switch f.Kind {
	case FaultError500:
		return gatewayError(http.StatusInternalServerError, "InternalError",
			"The request processing has failed due to some unknown error.")
	case FaultThrottle:
		code := f.Code
		if code == "" {
			code = "Throttling.User"
		}
		bad := throttled(code, f.Message)
		bad.rate = &rateState{limit: 1, left: time.Second}
		return bad
	case FaultBusiness:
		code, message := f.Code, f.Message
		if code == "" {
			code = "isp.SYSTEM_ERROR"
		}
		if message == "" {
			message = messageOf(code)
		}
		return businessError(code, message)
	case FaultGateway:
		status := f.Status
		if status == 0 {
			status = http.StatusForbidden
		}
		return gatewayError(status, f.Code, f.Message)
	}
	return nil
}

func sendHTML(w http.ResponseWriter, status int, page string) {
	w.Header().Set("Content-Type", "text/html")
	w.WriteHeader(status)
	_, _ = w.Write([]byte(page))
}

// send writes the first n bytes of the body, but sets Content-Length to the full size. If the
// caller does not write the rest, net/http closes the connection.
func send(w http.ResponseWriter, c *call, a answer, n int) {
	a.setHeader(w.Header(), c.id)
	w.Header().Set("Content-Length", fmt.Sprint(len(a.body)))
	w.WriteHeader(a.status)
	_, _ = w.Write(a.body[:n])
}

// sendSlowly writes the body in pieces over the duration d.
func (s *Server) sendSlowly(w http.ResponseWriter, c *call, a answer, d time.Duration) {
	flush := http.NewResponseController(w)
	send(w, c, a, 0)
	size := (len(a.body) + slowPieces - 1) / slowPieces
	for rest := a.body; len(rest) > 0; {
		n := min(size, len(rest))
		_, _ = w.Write(rest[:n])
		rest = rest[n:]
		if flush.Flush() != nil || !s.wait(d/slowPieces, c.r.Context().Done()) {
			return
		}
	}
}

// closeConn closes the connection of w without a response.
func closeConn(w http.ResponseWriter) {
	conn, _, err := http.NewResponseController(w).Hijack()
	if err != nil { // Some writers, such as httptest.ResponseRecorder, have no connection to close.
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	_ = conn.Close()
}

// resetConn closes the connection of w with a TCP reset.
func resetConn(w http.ResponseWriter) {
	conn, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	if secure, ok := conn.(*tls.Conn); ok { // Closing the TLS layer would announce an orderly end.
		conn = secure.NetConn()
	}
	defer func(outer net.Conn) { _ = outer.Close() }(conn)
	if tracked, ok := conn.(*endpointConn); ok {
		conn = tracked.Conn
	}
	if tcp, ok := conn.(*net.TCPConn); ok {
		_ = tcp.SetLinger(0)
	}
}

// sendAndClose sends a keep-alive response, but closes the connection after the delay d. It
// reads no further requests from that connection. This simulates a gateway whose idle timeout
// is shorter than the client's.
func (s *Server) sendAndClose(w http.ResponseWriter, c *call, a answer, d time.Duration) {
	conn, rw, err := http.NewResponseController(w).Hijack()
	if err != nil {
		send(w, c, a, len(a.body))
		return
	}
	defer func() { _ = conn.Close() }()
	h := http.Header{}
	a.setHeader(h, c.id)
	_, _ = fmt.Fprintf(rw, "HTTP/1.1 %d %s\r\nContent-Length: %d\r\n", a.status, http.StatusText(a.status), len(a.body))
	_ = h.Write(rw)
	_, _ = rw.WriteString("\r\n")
	_, _ = rw.Write(a.body)
	if rw.Flush() == nil {
		s.wait(d, nil)
	}
}
