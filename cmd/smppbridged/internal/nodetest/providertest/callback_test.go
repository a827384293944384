package providertest

import (
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
)

func spooled(s *System) int {
	s.T.Helper()
	files, err := os.ReadDir(s.SpoolConfig().Dir)
	if err != nil {
		s.T.Fatal(err)
	}
	return len(files)
}

// Alibaba Cloud checks the callback URL with GET, and pushes incoming SMS with POST. While the
// cluster has no majority, a node still answers the GET with 200. It answers the POST with 503,
// but saves the SMS in a spool directory. The node commits the SMS when the majority is back. A
// repeated push must not create a duplicate. Neither must a copy in another node's spool
// directory.
func TestCallbackWithoutLeader(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		const (
			path = "/callback/" + CallbackSecret + "/smsreport"
			up   = `[{"phone_number":"` + Phone + `","content":"` + IncomingText +
				`","dest_code":"1069","send_time":"2026-11-21 10:00:00","sequence_id":"7"}]`
		)
		f := StartThree(t, OwnsNumbers)
		returns, stays := f.Nodes[0], f.Nodes[1]
		f.Nodes[2].Stop()
		returns.Stop()
		stays.Eventually("the cluster has no leader", func() bool { return stays.Cluster.LeaderID() == "" })
		code, _ := Request(t, http.MethodGet, "http://"+stays.CallbackAddr.String()+path, "")
		Want(t, "status of the URL check", code, http.StatusOK)
		code, _ = Request(t, http.MethodPost, "http://"+stays.CallbackAddr.String()+path, up)
		Want(t, "status of the push", code, http.StatusServiceUnavailable)
		var encoded []byte
		stays.Eventually("the push is stored on disk", func() bool {
			files, _ := filepath.Glob(filepath.Join(stays.SpoolConfig().Dir, "*"))
			for _, file := range files {
				encoded, _ = os.ReadFile(file)
			}
			return len(encoded) > 0
		})

		returns.Start()
		stays.Eventually("the message is committed", func() bool { return stays.Store.Figures().Incoming == 1 })
		stays.Eventually("the other node stores a copy", func() bool {
			return stays.SpoolConfig().Copy(t.Context(), returns.Opts.NodeID, encoded) == nil
		})
		code, _ = returns.Push(path, up)
		Want(t, "status of the repeated push", code, http.StatusOK)
		stays.Eventually("the spools are empty", func() bool { return spooled(stays)+spooled(returns) == 0 })
		stays.Eventually("the node has applied all committed entries", func() bool { return stays.Cluster.Sync(t.Context()) == nil })
		Want(t, "incoming messages", int(stays.Store.Figures().Incoming), 1)
	})
}

// The setting callback.from lists the addresses that may post delivery reports. The node
// refuses other addresses, even if the URL has the right secret.
func TestCallbackFrom(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		for from, want := range map[string]int{"127.0.0.0/8": http.StatusOK, "192.0.2.0/24": http.StatusForbidden} {
			s := StartSystem(t, func(o *node.Options) { o.Callback.From = []string{from} })
			if got, _ := s.Push("/callback/"+CallbackSecret+"/smsreport", "[]"); got != want {
				t.Errorf("callback.from %s: status = %d, want %d", from, got, want)
			}
		}
	})
}
