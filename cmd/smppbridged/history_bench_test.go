package main

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/store"
)

// BenchmarkHistory measures what the age of a node adds to the lookup of its newest message: the
// whole page in the console, and the request of "smppctl where".
func BenchmarkHistory(b *testing.B) {
	for _, days := range []int{1, 365} {
		b.Run(fmt.Sprint("days=", days), func(b *testing.B) {
			files, id := generateHistory(b, days)
			n := startConsoleBenchNode(b, 5, files)
			for _, request := range [][2]string{{"page", "/messages/" + id}, {"where", "/v1/messages/" + id + "?explain=true"}} {
				b.Run(request[0], func(b *testing.B) {
					load := func() { loadConsolePage(b, n.AdminHandler(), request[1]) }
					load()
					cpu := processorTime(b, func() {
						for b.Loop() {
							load()
						}
					})
					b.ReportMetric(cpu.Seconds()*1000/float64(b.N), "cpu-ms/op")
				})
			}
			if kept := len(n.Journal.Days()); kept != days {
				b.Errorf("days in the journal = %d, want %d", kept, days)
			}
		})
	}
}

// generateHistory returns the day files of a small site up to today, and its last message_id.
func generateHistory(b *testing.B, days int) (files []string, lastID string) {
	const daily = 200
	j, err := journal.Open(journal.Config{Dir: b.TempDir()})
	benchMust(b, err)
	random, today := rand.New(rand.NewPCG(1, 2)), journal.DayOf(time.Now())
	var number uint64
	for day := today - journal.Day(days-1); day <= today; day++ {
		batch := store.StepBatch{Lineage: store.Lineage{1}, Previous: store.Lineage{1}, First: number + 1}
		for range daily {
			number++
			addGeneratedMessage(&batch, random, *consoleAccounts, number, day.Start())
		}
		batch.Last = number
		benchMust(b, j.Append(&batch))
		files = append(files, j.Path(day))
	}
	benchMust(b, j.Sync(b.Context()))
	benchMust(b, j.Close())
	return files, store.Number(number).String()
}
