package journal

import (
	"context"
	"encoding/json"

	"github.com/ncruces/go-sqlite3"
)

// ErasedPhone replaces the phone number in an erased row.
const ErasedPhone = "erased"

// erasable is the SQL condition for the rows to erase. Its parameter is the map passed to
// Journal.Erase, encoded as JSON.
const erasable = `number IN (SELECT number FROM json_each(?) AS p CROSS JOIN messages ON phone = p.key AND accepted <= p.value)`

// Erase removes personal data from the messages of day d. The map gives a cutoff time in Unix
// ms for each phone number. Messages accepted after the cutoff are not changed. The number's
// other messages lose their phone number, text and event history. The remaining columns stay,
// so that statistics and bills do not change.
func (j *Journal) Erase(ctx context.Context, d Day, until map[string]int64) error {
	object, err := json.Marshal(until)
	if err != nil {
		return err
	}
	hold, err := j.Hold(ctx)
	if err != nil {
		return err
	}
	defer hold.Release()
	phones, found := string(object), false
	err = j.Read(ctx, d, func(conn *sqlite3.Conn) error {
		return condition{}.and(erasable, phones).each(conn, "1 FROM messages", "", func(*sqlite3.Stmt) bool { found = true; return false })
	})
	if err != nil || !found {
		return err
	}
	return j.writeDay(d, func(conn *sqlite3.Conn) error { return eraseRows(conn, phones) })
}

func eraseRows(conn *sqlite3.Conn, phones string) error {
	if err := conn.Exec("PRAGMA secure_delete = ON"); err != nil {
		return err
	}
	s, _, err := conn.Prepare("UPDATE messages SET phone = '" + ErasedPhone + "', text = '', steps = '' WHERE " + erasable)
	if err != nil {
		return err
	}
	if err := s.BindText(1, phones); err != nil {
		return err
	}
	if err := s.Exec(); err != nil {
		return err
	}
	// The file's free space may still hold old copies of the rows, so VACUUM rebuilds the file.
	// VACUUM cannot run within a transaction. It uses a temporary file, because the data of a
	// busy day does not fit into memory.
	return conn.Exec("COMMIT; PRAGMA temp_store = FILE; VACUUM; PRAGMA wal_checkpoint(TRUNCATE); BEGIN")
}
