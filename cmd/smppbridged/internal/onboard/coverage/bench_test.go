package coverage

import (
	"fmt"
	"math/rand/v2"
	"os"
	"runtime"
	"runtime/metrics"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/feature/catalog"
	"smppbridge/cmd/internal/onboard/textgen"
)

// BenchmarkFullSample sorts samples of the largest size, for a cloud account with 1,000 other
// templates. Run it with "-cpu 1".
func BenchmarkFullSample(b *testing.B) {
	file, err := os.ReadFile("../../../../internal/onboard/infer/testdata/templates.txt")
	if err != nil {
		b.Fatal(err)
	}
	wordings, random := textgen.Lines(string(file)), rand.New(rand.NewPCG(1, 1))
	prose := func(n int) string {
		var text strings.Builder
		for i := range n {
			if text.WriteRune(0x4E00 + random.Int32N(500)); i%12 == 11 {
				text.WriteString("，")
			}
		}
		return text.String()
	}
	var long, others, chatter []string
	for i := range 30 {
		long = append(long, wordings[i]+prose(100))
	}
	for i := range 1000 {
		others = append(others, fmt.Sprintf("SMS_%d passed %s${a}%s", i, prose(10), prose(20)))
	}
	for range 20_000 {
		chatter = append(chatter, prose(120))
	}
	generate := func(wordings []string) []string {
		g, err := textgen.New(wordings, 1)
		if err != nil {
			b.Fatal(err)
		}
		return g.Strings(textgen.Options{Count: 20_000, Chatter: textgen.UsualChatter})
	}
	doc, catalogs := parsePolicy(b), []catalog.Status{cloudAccount("first", others...)}
	for _, sample := range []struct {
		name  string
		texts []string
	}{{"short", generate(wordings)}, {"long", generate(long)}, {"chatter", chatter}} {
		b.Run(sample.name, func(b *testing.B) {
			growth := watchMemory()
			for b.Loop() {
				r, err := Find(doc, "his", catalogs, sample.texts, nil)
				if err != nil {
					b.Fatal(err)
				}
				b.ReportMetric(float64(r.Texts), "texts-read")
			}
			b.ReportMetric(growth()/1e6, "MB-more")
		})
	}
}

// watchMemory returns a function that ends the watch, and tells by how many bytes the heap has
// grown at most.
func watchMemory() func() float64 {
	heap := func() uint64 {
		sample := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
		metrics.Read(sample)
		return sample[0].Value.Uint64()
	}
	runtime.GC()
	before, stop, peak := heap(), make(chan struct{}), make(chan uint64)
	go func() {
		for most := before; ; most = max(most, heap()) {
			select {
			case <-stop:
				peak <- most
				return
			case <-time.After(5 * time.Millisecond):
			}
		}
	}()
	return func() float64 {
		close(stop)
		return float64(<-peak - before)
	}
}
