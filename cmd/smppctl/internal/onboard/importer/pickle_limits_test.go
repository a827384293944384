package importer

import (
	"errors"
	"runtime"
	"strings"
	"testing"
)

func TestDamagedStoreNeedsLittleMemory(t *testing.T) {
	const length = "\x00\x00\x00\x10\x00\x00\x00\x00" // 256 MiB
	bodies := []string{strings.Repeat("(", 1<<19), "\x95\x0a\x00\x00\x00\x00\x00\x00\x00X" + length}
	for _, opcode := range []string{"T", "X", "B", "\x8b", "\x8d", "\x8e", "\x95", "\x96"} {
		bodies = append(bodies, opcode+length)
	}
	for _, body := range bodies {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err := unpickle([]byte("\x80\x04" + body + "."))
		runtime.ReadMemStats(&after)
		if used := (after.TotalAlloc - before.TotalAlloc) >> 20; err == nil || used > 32 {
			t.Errorf("%.12q: error = %v, allocated = %d MiB; want an error and at most 32 MiB", body, err, used)
		}
	}
}

func TestLongNumberInStoreIsRefused(t *testing.T) {
	digits := strings.Repeat("1", 1<<16)
	for body, want := range map[string]error{
		"L" + digits + "L\n":            errLongNumber,
		"\x8b\x00\x00\x01\x00" + digits: errLongNumber,
		"L" + digits[:300] + "L\n":      nil,
		"V" + digits + "\n":             nil,
	} {
		if _, err := unpickle([]byte(body + ".")); !errors.Is(err, want) {
			t.Errorf("%.12q: error = %v, want %v", body, err, want)
		}
	}
}
