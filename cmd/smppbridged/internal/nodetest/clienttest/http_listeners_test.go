package clienttest

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/listen/httpserver"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
)

func TestIdleConnectionsMakeRoomOnEveryHTTPListener(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	t.Parallel()
	s := StartSystem(t, func(o *node.Options) { o.API.Listen = "127.0.0.1:0" })
	addrs := map[string]net.Addr{
		"api": s.APIAddr, "callback": s.CallbackAddr, "admin": s.HTTPAddr,
		"admin_socket": &net.UnixAddr{Net: "unix", Name: filepath.Join(s.Opts.DataDir, adminapi.SocketName)},
	}
	for name, limit := range map[string]int{"api": 5000, "callback": 1000, "admin": 1000, "admin_socket": 100} {
		Want(t, name+": options", node.HTTPListeners[name], httpserver.Options{MaxConnections: limit, Operators: strings.HasPrefix(name, "admin")})
		t.Run(name, func(t *testing.T) {
			request := "GET /healthz HTTP/1.1\r\nHost: localhost\r\n\r\n"
			if name == "callback" { // it closes the connection after a 404
				request = "POST /callback/" + CallbackSecret + "/smsreport HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\n\r\n[]"
			}
			// open leaves a connection idle after one request.
			open := func(awaitAnswer bool) net.Conn {
				conn, err := Dial(addrs[name].Network(), addrs[name].String())
				if err != nil {
					t.Fatal(err)
				}
				t.Cleanup(func() { conn.Close() })
				_, _ = io.WriteString(conn, request)
				if !awaitAnswer {
					return conn
				}
				if resp, err := http.ReadResponse(bufio.NewReader(conn), nil); err != nil || resp.Close {
					t.Fatalf("response = %v, error = %v; want one that keeps the connection", resp, err)
				}
				return conn
			}
			// On a busy machine, the connections become idle in any order.
			closed := make(chan struct{}, limit+1)
			for i := 0; i < cap(closed) && len(closed) == 0; i++ { // A low file limit lowers the limit.
				conn := open(i%50 == 0)
				go func() { _, _ = io.Copy(io.Discard, conn); closed <- struct{}{} }()
			}
			MustReceive(t, closed, "an idle connection is closed")
			open(true)
		})
	}
}
