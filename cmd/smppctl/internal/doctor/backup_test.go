package doctor

import (
	"testing"
	"time"

	"smppbridge/cmd/internal/adminapi"
)

func TestNoBackupIsANote(t *testing.T) {
	t.Parallel()
	for _, last := range []time.Time{{}, time.Unix(1e9, 0)} {
		d := doctor{backups: &adminapi.Backups{Last: last}}
		d.checkBackup()
		if len(d.findings) != 1 || d.findings[0].Result != OK || d.findings[0].IsNote != last.IsZero() {
			t.Errorf("last backup at %v: findings = %+v", last, d.findings)
		}
	}
}
