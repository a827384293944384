package journal

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/ncruces/go-sqlite3"
)

// isDamage reports whether err means that the SQLite file of day d is damaged or deleted. A
// temporary failure, such as a full disk, is not damage.
func (f *dayFiles) isDamage(d Day, err error) bool {
	if err == nil || !f.hasDay(d) {
		return false
	}
	_, statErr := os.Stat(f.Path(d))
	return errors.Is(err, sqlite3.CORRUPT) || errors.Is(err, sqlite3.NOTADB) || errors.Is(statErr, os.ErrNotExist)
}

// noteDamage marks the day as damaged if *err indicates damage. Functions that use a day file
// call noteDamage in a defer statement.
func (f *dayFiles) noteDamage(d Day, err *error) {
	if f.isDamage(d, *err) {
		f.damaged.Store(d, *err)
	}
}

// checkPages runs SQLite's integrity check on a file. The returned error omits SQLite's
// findings, which could contain personal data.
func checkPages(conn *sqlite3.Conn) error {
	sound, err := selectInt(conn, "SELECT quick_check = 'ok' FROM pragma_quick_check")
	if err == nil && sound == 0 {
		return fmt.Errorf("check the pages: %w", sqlite3.CORRUPT)
	}
	return err
}

// knownDamage returns the days whose files were found to be damaged during a read or a write.
func knownDamage(j *Journal) map[Day]error {
	for d, err := range j.Faults() {
		j.noteDamage(d, &err)
	}
	days := map[Day]error{}
	for d, err := range j.damaged.Range {
		days[d.(Day)] = err.(error)
	}
	return days
}

// setDamagedAside renames each damaged file. It records that the journal now lacks that day's
// messages.
func setDamagedAside(ctx context.Context, j *Journal) error {
	hold, err := j.Hold(ctx)
	if err != nil {
		return err
	}
	defer hold.Release()
	for d, cause := range knownDamage(j) {
		if err := hold.SetAside(d); err != nil {
			return err
		}
		j.damaged.Delete(d)
		j.log.ErrorContext(ctx, "journal day is damaged and was set aside", "file", j.Path(d)+damagedSuffix, "err", cause)
	}
	return nil
}

// daysSetAside lists the files that setDamagedAside has renamed, and returns their days.
func daysSetAside(j *Journal) []Day {
	days := []Day{}
	// The error is ignored here. The code in housekeeping.go reads the same directory and
	// reports any error.
	entries, _ := os.ReadDir(j.cfg.Dir)
	for _, e := range entries {
		name, isAside := strings.CutSuffix(e.Name(), ".db"+damagedSuffix)
		if d, err := ParseDay(name); isAside && err == nil {
			days = append(days, d)
		}
	}
	return days
}

// removeRepaired deletes each damaged file once the data for that day has been restored.
func removeRepaired(j *Journal) (err error) {
	for _, d := range daysSetAside(j) {
		if len(j.Missing(d.Start(), d.End())) == 0 {
			err = errors.Join(err, os.RemoveAll(j.Path(d)+damagedSuffix))
		}
	}
	return err
}
