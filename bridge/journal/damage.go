package journal

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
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
		f.forgetContent(d)
	}
}

// checkDay reads the whole file of day d. It returns sqlite3.CORRUPT unless the pages are sound,
// the indexes have all rows, and the rows add up to the tables of sums. The error omits SQLite's
// findings, which could contain personal data. The caller must close conn, whose cache grows.
func checkDay(conn *sqlite3.Conn, d Day) error {
	const counted = "(SELECT total(accepted), total(ended), total(delivered), total(segments), total(cost) FROM counts)"
	checks := [][2]string{
		{"pages and indexes", "SELECT integrity_check = 'ok' FROM pragma_integrity_check"},
		{"list of indexes", "SELECT count(*) = 2 FROM sqlite_schema WHERE name IN ('messages_phone', 'messages_err')"},
		{"rows", fmt.Sprintf(`SELECT %s = (SELECT total(1), total(ended <> 0), total(state = 'delivered'), total(segments), total(cost)
			FROM messages WHERE %s AND accepted BETWEEN %d AND %d)`, counted, CountedSQL, d.Start().UnixMilli(), d.End().UnixMilli()-1)},
	}
	has, err := hasMinutes(conn)
	if has {
		checks = append(checks, [2]string{"sums by minute", "SELECT total(messages) = 3 * (SELECT total(accepted) FROM counts) FROM minutes"})
	}
	if err = errors.Join(err, conn.Exec("PRAGMA cache_size = -8192")); err != nil {
		return err
	}
	for _, c := range checks {
		if sound, err := selectInt(conn, c[1]); err != nil {
			return asDamage(err)
		} else if sound == 0 {
			return fmt.Errorf("check the %s: %w", c[0], sqlite3.CORRUPT)
		}
	}
	return nil
}

// asDamage turns the error for a missing table or column into sqlite3.CORRUPT.
func asDamage(err error) error {
	if errors.Is(err, sqlite3.ERROR) {
		return fmt.Errorf("%w: %w", sqlite3.CORRUPT, err)
	}
	return err
}

// checksumFile reads the file of day d without any lock, in turns with other long reads. The stamp
// is empty if the file cannot be read, or may have been written meanwhile.
func checksumFile(ctx context.Context, j *Journal, d Day) (stamp string, sum uint32) {
	stamp = settledStamp(j.Path(d))
	f, err := os.Open(j.Path(d))
	if err != nil {
		return "", 0
	}
	defer f.Close()
	t := &turn{Context: ctx, processors: j.turns.processors}
	defer t.release()
	for buffer, n := make([]byte, 128<<10), 0; stamp != "" && err == nil && t.Err() == nil; {
		n, err = f.Read(buffer)
		sum = crc32.Update(sum, crc32.MakeTable(crc32.Castagnoli), buffer[:n])
	}
	if err != io.EOF || settledStamp(j.Path(d)) != stamp {
		return "", 0
	}
	return stamp, sum
}

// checkFile checks a day of the journal, and notes in its mark that the file was sound. A file that
// was not written since its last check only needs the same checksum. Other files get checkDay.
// Read records any damage.
func checkFile(ctx context.Context, j *Journal, d Day) error {
	stamp, sum := checksumFile(ctx, j, d)
	if was := j.progress.record.Load().Marks[d]; stamp != "" && stamp == was.Checked && was.Checksum != 0 {
		if sum != was.Checksum {
			return j.Read(ctx, d, func(*sqlite3.Conn) error {
				if fileStamp(j.Path(d)) != stamp {
					return nil // the next check reads the new file
				}
				return fmt.Errorf("the checksum has changed without a write: %w", sqlite3.CORRUPT)
			})
		}
		if _, damaged := j.damaged.Load(d); !damaged {
			return nil
		}
	}
	j.seen.Delete(d) // use no cached pages
	if err := j.readOnce(ctx, d, func(conn *sqlite3.Conn) error { return checkDay(conn, d) }); err != nil {
		return err
	}
	hold, err := j.Hold(ctx)
	if err != nil {
		return err
	}
	defer hold.Release()
	return j.readOnce(ctx, d, func(conn *sqlite3.Conn) error {
		if err := j.recordLoss(conn, d); err != nil {
			return err
		}
		if err, _ := j.damaged.Load(d); err == errLostRows {
			j.damaged.Delete(d)
		}
		mark, err := readMark(conn)
		if err != nil {
			return err
		}
		mark.Checked, mark.Checksum = stamp, sum
		j.progress.setMark(d, &mark)
		return j.progress.save(j.progress.get())
	})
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
// messages. A sound file that only lacks rows stays in use.
func setDamagedAside(ctx context.Context, j *Journal) error {
	for d, cause := range knownDamage(j) {
		if cause != errLostRows {
			continue
		}
		if err := checkFile(ctx, j, d); errors.Is(err, ErrNoDay) {
			j.damaged.Delete(d)
		} else if err != nil && !j.isDamage(d, err) {
			return err
		}
	}
	hold, err := j.Hold(ctx)
	if err != nil {
		return err
	}
	defer hold.Release()
	for d, cause := range knownDamage(j) {
		if cause == errLostRows {
			continue
		}
		j.losses.Add(1)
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

// salvage merges the rows that can still be read from the damaged file of day d. The gap stays,
// because nothing shows that these rows are complete and unchanged.
func salvage(ctx context.Context, j *Journal, d Day) error {
	for after := int64(0); ; {
		page := readDamaged(j.Path(d)+damagedSuffix, d, after)
		if len(page.Rows) > 0 {
			err := (&copyRun{j: j}).write(ctx, d, func(conn *sqlite3.Conn) error {
				return mergeRows(conn, &j.cfg, page.Rows, func(own, old *messageRow) bool { return dayAt(old.accepted) == d && !own.isOther(old) })
			})
			if err != nil {
				return err
			}
		}
		if page.Next <= after {
			return nil
		}
		after = page.Next
	}
}

// readDamaged returns a page of rows from a damaged file, up to the first error.
func readDamaged(path string, d Day, after int64) (page rowPage) {
	var err error
	defer wrapDayError(d, &err)
	if conn, err := openDayFile(path, "PRAGMA query_only = ON"); err == nil {
		defer closeConn(conn)
		_ = page.read(conn, after)
	}
	return page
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
