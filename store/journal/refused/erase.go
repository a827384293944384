package refused

// Erase deletes this node's records of refused submits for the given phone numbers. The map
// gives a cutoff time in Unix ms for each number. Records after the cutoff are kept.
func (l *Log) Erase(until map[string]int64) error {
	return l.withFile(func() error {
		if err := l.write(); err != nil || l.file.conn == nil {
			return err
		}
		for phone, at := range until {
			if _, err := l.file.delete("phone = ? AND at <= ?", phone, at); err != nil {
				return err
			}
		}
		return l.file.conn.Exec("PRAGMA wal_checkpoint(TRUNCATE)")
	})
}
