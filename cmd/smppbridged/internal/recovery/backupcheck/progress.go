package backupcheck

import (
	"context"
	"io"
	"os"
	"time"
)

const progressInterval = 3 * time.Second

// A Progress regularly reports how much of a backup has been read.
type Progress struct {
	report   func(file string, mebibytes int64)
	bytes    int64
	reported time.Time
}

// NewProgress returns a Progress that calls report with the current file, and the total of all files.
func NewProgress(report func(file string, mebibytes int64)) *Progress {
	return &Progress{report: report, reported: time.Now()}
}

// Of returns a reader whose bytes count as progress. It fails once ctx has ended.
func (p *Progress) Of(ctx context.Context, file *os.File) io.Reader {
	return readerFunc(func(b []byte) (int, error) {
		if err := ctx.Err(); err != nil {
			return 0, err
		}
		n, err := file.Read(b)
		p.bytes += int64(n)
		if time.Since(p.reported) >= progressInterval {
			p.reported = time.Now()
			p.report(file.Name(), p.bytes>>20)
		}
		return n, err
	})
}

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(b []byte) (int, error) { return f(b) }
