package main

import (
	"net/http"
	"os"
	"path/filepath"
	"testing"
)

func (s *system) spooled() int {
	s.t.Helper()
	files, err := os.ReadDir(s.SpoolConfig().Dir)
	if err != nil {
		s.t.Fatal(err)
	}
	return len(files)
}

// Alibaba Cloud checks the callback URL with GET, and pushes incoming SMS with POST. While the
// cluster has no majority, a node still answers the GET with 200. It answers the POST with 503,
// but saves the SMS in a spool directory. The node commits the SMS when the majority is back. A
// repeated push must not create a duplicate. Neither must a copy in another node's spool
// directory.
func TestCallbackWithoutLeader(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		const (
			path = "/callback/" + callbackSecret + "/smsreport"
			up   = `[{"phone_number":"` + phone + `","content":"` + incomingText +
				`","dest_code":"1069","send_time":"2026-11-21 10:00:00","sequence_id":"7"}]`
		)
		f := startThree(t, ownsNumbers)
		returns, stays := f.nodes[0], f.nodes[1]
		f.nodes[2].stop()
		returns.stop()
		stays.eventually("the cluster has no leader", func() bool { return stays.Cluster.LeaderID() == "" })
		code, _ := request(t, http.MethodGet, "http://"+stays.CallbackAddr.String()+path, "")
		want(t, "status of the URL check", code, http.StatusOK)
		code, _ = request(t, http.MethodPost, "http://"+stays.CallbackAddr.String()+path, up)
		want(t, "status of the push", code, http.StatusServiceUnavailable)
		var encoded []byte
		stays.eventually("the push is stored on disk", func() bool {
			files, _ := filepath.Glob(filepath.Join(stays.SpoolConfig().Dir, "*"))
			for _, file := range files {
				encoded, _ = os.ReadFile(file)
			}
			return len(encoded) > 0
		})

		returns.start()
		stays.eventually("the message is committed", func() bool { return stays.Store.Figures().Incoming == 1 })
		stays.eventually("the other node stores a copy", func() bool {
			return stays.SpoolConfig().Copy(t.Context(), returns.opts.NodeID, encoded) == nil
		})
		code, _ = returns.push(path, up)
		want(t, "status of the repeated push", code, http.StatusOK)
		stays.eventually("the spools are empty", func() bool { return stays.spooled()+returns.spooled() == 0 })
		stays.eventually("the node has applied all committed entries", func() bool { return stays.Cluster.Sync(t.Context()) == nil })
		want(t, "incoming messages", int(stays.Store.Figures().Incoming), 1)
	})
}
