package wording

import "smppbridge/cmd/internal/adminapi"

// LastBackup returns the line about backups for Overview, the doctor and the daily post. It is
// neutral, because a site may have backups that the cluster does not know.
func (l *Language) LastBackup(known adminapi.Backups) string {
	if known.Last.IsZero() {
		return l.Text("backups.none")
	}
	return l.Text("backups.last", FormatTime(known.Last, "2006-01-02 15:04"))
}
