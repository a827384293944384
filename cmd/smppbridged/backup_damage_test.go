package main

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

func TestBackupReportsADamagedStateFile(t *testing.T) {
	nodetest.InFakeTime(t, func(t *testing.T) {
		s := nodetest.StartSystem(t, func(o *node.Options) { o.HTTP.Listen = nodetest.FreeAddr(t) })
		s.Ask(http.MethodPost, "/v1/pause", "")
		c := s.Bind("test", smpp.Transceiver)
		for i := range 150 {
			c.MustSubmit(fmt.Sprint(13900000000+i), fmt.Sprint("private waiting ", i))
		}
		// A backup has the pages of the state file in the same places, without the free ones.
		intact, err := os.ReadFile(s.BackUp())
		nodetest.Want(t, "error", err, nil)
		size := os.Getpagesize()
		at := bytes.Index(intact, []byte("private waiting 20")) / size * size
		file, err := os.OpenFile(filepath.Join(s.Opts.DataDir, node.StateName), os.O_WRONLY, 0)
		nodetest.Want(t, "error", err, nil)
		defer file.Close()
		_, err = file.WriteAt(make([]byte, size), int64(at))
		nodetest.Want(t, "error", err, nil)

		code, body := s.Ask(http.MethodGet, "/v1/cluster/snapshot", "")
		_, err = file.WriteAt(intact[at:at+size], int64(at))
		nodetest.Want(t, "error", err, nil)
		nodetest.Want(t, "status", code, http.StatusInternalServerError)
		for _, want := range []string{"state.db: the file is damaged", "Damaged files", "recovery.md"} {
			nodetest.Want(t, want+" in the response", strings.Contains(body, want), true)
			nodetest.Want(t, want+" in the log", strings.Contains(s.Logs.String(), want), true)
		}
	})
}
