package main

import (
	"bufio"
	"context"
	"encoding/binary"
	"io"
	"log/slog"
	"net"
	"syscall"
	"testing"
	"time"

	"smppbridge/cmd/internal/cmpp"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

// BenchmarkAccept measures the durable accepts of one connection with 256 unanswered submits.
// Nothing is sent. cpu-ns/op is the processor time of node and client together.
func BenchmarkAccept(b *testing.B) {
	const text = "your code is 471153"
	b.Run("SMPP", func(b *testing.B) {
		conn, err := net.Dial("tcp", startPausedNode(b).SMPPAddr.String())
		benchMust(b, err)
		_, err = conn.Write(smpp.Append(nil, 0, 1, &smpp.Bind{Type: smpp.Transmitter, SystemID: "test", Password: "secret", InterfaceVersion: 0x34}))
		benchMust(b, err)
		_, _, err = smpp.NewReader(conn, smpp.MaxPDU).Next()
		benchMust(b, err)
		measureAccepts(b, conn, smpp.Append(nil, 0, 0, &smpp.SubmitSM{DestinationAddr: nodetest.Phone, ShortMessage: text, RegisteredDelivery: 1}), 12, 27, 11)
	})
	b.Run("CMPP", func(b *testing.B) {
		conn, err := net.Dial("tcp", startPausedNode(b).CMPPAddr.String())
		benchMust(b, err)
		benchMust(b, cmpp.NewClient(conn, cmpp.V3).Login(devCMPPAccount, "secret"))
		submit := &cmpp.Submit{Registered: 1, Source: "10690000", Numbers: []string{nodetest.Phone}, Text: text}
		measureAccepts(b, conn, cmpp.Append(nil, cmpp.V3, cmpp.Header{Command: cmpp.SubmitID}, submit), 8, 24, 23)
	})
}

func startPausedNode(b *testing.B) *node.Node {
	const anyPort = "127.0.0.1:0"
	log := slog.New(slog.DiscardHandler)
	sim, err := startSimulator(b.Context(), anyPort, devFlags{}, log)
	benchMust(b, err)
	b.Cleanup(sim.stop)
	opts, err := devOptions(devFlags{smpp: anyPort, cmpp: anyPort, http: anyPort, callback: anyPort, cluster: anyPort, data: b.TempDir(), paused: true}, sim.addr)
	benchMust(b, err)
	opts.Log = log
	n, err := node.Start(context.WithoutCancel(b.Context()), opts)
	benchMust(b, err)
	b.Cleanup(func() { benchMust(b, n.Wait(b.Context())) })
	devCMPPHelp(b.Context(), n)
	return n
}

// measureAccepts repeats a submit. The numbers are the offset of its sequence number, the size of
// a response, and the offset of the last octet of the response's status.
func measureAccepts(b *testing.B, conn net.Conn, submit []byte, seqAt, size, statusAt int) {
	defer conn.Close()
	cpu := func() time.Duration {
		var u syscall.Rusage
		benchMust(b, syscall.Getrusage(syscall.RUSAGE_SELF, &u))
		return time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}
	const window = 256
	in, out, resp, before := bufio.NewReader(conn), bufio.NewWriterSize(conn, 64<<10), make([]byte, size), cpu()
	b.ResetTimer()
	for sent, answered := 0, 0; answered < b.N; answered++ {
		if in.Buffered() < size {
			for ; sent < min(b.N, answered+window); sent++ {
				binary.BigEndian.PutUint32(submit[seqAt:], uint32(sent+1))
				_, _ = out.Write(submit) // Flush returns the error.
			}
			benchMust(b, out.Flush())
		}
		if _, err := io.ReadFull(in, resp); err != nil || resp[statusAt] != 0 {
			b.Fatalf("response = %x, error = %v", resp, err)
		}
	}
	b.StopTimer()
	b.ReportMetric(float64(cpu()-before)/float64(b.N), "cpu-ns/op")
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "accepts/s")
}
