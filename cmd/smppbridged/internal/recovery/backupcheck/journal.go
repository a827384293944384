package backupcheck

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"slices"

	"smppbridge/bridge/journal"
	"smppbridge/cmd/internal/host/backupdir"
	"smppbridge/configs/i18n"
)

// A Day is a file of the journal's backup.
type Day struct {
	Path   string
	SHA256 string // empty if the inventory has none, as for a day that was deleted before the last backup
}

// ListDays returns the days of an inventory from "first" on. The newest comes first, because a
// backup that starts meanwhile replaces it.
func ListDays(inventoryFile string, first journal.Day) ([]Day, error) {
	raw, err := os.ReadFile(inventoryFile)
	if err != nil {
		return nil, err
	}
	var inventory struct {
		journal.Inventory
		Files map[journal.Day]struct {
			SHA256 string `json:"sha256"`
		} `json:"files"`
	}
	if err := json.Unmarshal(raw, &inventory); err != nil {
		return nil, err
	}
	slices.SortFunc(inventory.Days, func(a, b journal.DaySummary) int { return cmp.Compare(b.Day, a.Day) })
	var days []Day
	for _, s := range inventory.Days {
		if s.Day >= first {
			days = append(days, Day{backupdir.DayPath(filepath.Dir(inventoryFile), s.Day), inventory.Files[s.Day].SHA256})
		}
	}
	return days, nil
}

// Verify compares the file with its checksum. It avoids SQLite, which could write beside the file.
func (d Day) Verify(ctx context.Context, progress *Progress) error {
	file, err := os.Open(d.Path)
	if err != nil {
		return err
	}
	defer file.Close()
	hash := sha256.New()
	if _, err := io.Copy(hash, progress.Of(ctx, file)); err != nil {
		return err
	}
	if hex.EncodeToString(hash.Sum(nil)) != d.SHA256 {
		return i18n.Errorf("its checksum differs; if a backup was running, repeat the test")
	}
	return nil
}
