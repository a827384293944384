package infer

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"strings"
	"unicode/utf8"
)

const (
	maxSampleTexts = 100_000
	maxSampleBytes = 16 << 20
	// Texts with more than maxTextLength characters are counted, but not analysed.
	maxTextLength = 1000
)

// A Corpus collects the SMS texts from which templates are inferred. It keeps a bounded random
// sample in memory, and all texts in a temporary file or in the caller's slice.
type Corpus struct {
	file   *os.File // nil for the result of CorpusOf
	writer *bufio.Writer
	held   []string // the argument of CorpusOf
	texts  int

	random      *rand.Rand
	sample      []string
	sampleBytes int
	// capacity is the maximum number of texts in the sample. Add lowers it when the sample
	// exceeds maxSampleBytes.
	capacity int
}

// NewCorpus returns an empty corpus. The caller must close it.
func NewCorpus() (*Corpus, error) {
	file, err := os.CreateTemp("", "smppctl-texts-")
	if err != nil {
		return nil, fmt.Errorf("create a temporary file for the texts: %w", err)
	}
	// Remove the file now, so that no texts remain on disk after a crash. The open file stays
	// usable.
	if err := os.Remove(file.Name()); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return &Corpus{file: file, writer: bufio.NewWriterSize(file, 64<<10), random: rand.New(rand.NewPCG(1, 1)), capacity: maxSampleTexts}, nil
}

// CorpusOf returns a complete corpus that writes no file, and needs no Close.
func CorpusOf(texts []string) *Corpus {
	c := &Corpus{held: texts, random: rand.New(rand.NewPCG(1, 1)), capacity: maxSampleTexts}
	for _, text := range texts {
		c.offer(text)
	}
	return c
}

// Close releases the temporary file.
func (c *Corpus) Close() error { return c.file.Close() }

// Len returns the number of texts.
func (c *Corpus) Len() int { return c.texts }

// Add adds a text. If writing to the temporary file fails, Infer returns the error later.
func (c *Corpus) Add(text string) {
	text = UnmaskCode(text)
	c.writer.Write(binary.AppendUvarint(c.writer.AvailableBuffer(), uint64(len(text))))
	c.writer.WriteString(text)
	c.offer(text)
}

// offer counts a text, and gives it its chance of a place in the sample.
func (c *Corpus) offer(text string) {
	c.texts++
	at := len(c.sample)
	if at == c.capacity {
		at = c.random.IntN(c.texts) // reservoir sampling
	}
	if at >= c.capacity || !utf8.ValidString(text) || utf8.RuneCountInString(text) > maxTextLength {
		return
	}
	if at == len(c.sample) {
		c.sample = append(c.sample, "")
	}
	c.sampleBytes += len(text) - len(c.sample[at])
	c.sample[at] = strings.Clone(text)
	for c.sampleBytes > maxSampleBytes {
		at, c.capacity = c.random.IntN(len(c.sample)), len(c.sample)-1
		c.sampleBytes -= len(c.sample[at])
		c.sample[at], c.sample[c.capacity] = c.sample[c.capacity], ""
		c.sample = c.sample[:c.capacity]
	}
}

// replay passes all texts to the callback, in the order in which they were added.
func (c *Corpus) replay(visit func(text string)) error {
	if c.file == nil {
		for _, text := range c.held {
			visit(text)
		}
		return nil
	}
	if err := c.writer.Flush(); err != nil {
		return err
	}
	if _, err := c.file.Seek(0, io.SeekStart); err != nil {
		return err
	}
	in := bufio.NewReaderSize(c.file, 64<<10)
	var text []byte
	for range c.texts {
		size, err := binary.ReadUvarint(in)
		if err != nil {
			return err
		}
		text = append(text[:0], make([]byte, size)...)
		if _, err := io.ReadFull(in, text); err != nil {
			return err
		}
		visit(string(text))
	}
	return nil
}
