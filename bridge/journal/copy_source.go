package journal

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/ncruces/go-sqlite3"

	"smppbridge/bridge/state"
)

// These constants name the types of requests between nodes. A response to subjectRows holds
// database rows with the columns in storedColumns. If you change those columns, give
// subjectRows a new value. Otherwise nodes of different versions would misread the rows.
const (
	subjectInventory = "journal.days"
	subjectRows      = "journal.rows1"
)

const (
	// rowPageBytes is the target size of a page. After base64 encoding, the response must still
	// be below 1 MiB.
	rowPageBytes  = 512 << 10
	memberTimeout = 20 * time.Second
	importTimeout = 5 * time.Second
)

// A copySource supplies the messages that are missing from this node's journal. The source is
// either a backup or the journal of another node.
type copySource interface {
	inventory(context.Context, copyRequest) (Inventory, error)
	rows(context.Context, copyRequest) (rowPage, error)
}

type copyRequest struct {
	// AtLeast is a Raft log entry. The queried node responds only after its journal includes
	// this entry.
	AtLeast Position `json:"at_least,omitzero"`
	Day     Day      `json:"day,omitzero"`
	After   int64    `json:"after,omitzero"` // the last message number of the previous page
}

// A rowPage holds consecutive rows from the database of one day. Each request says where its
// page starts, so the responding node keeps no state between pages.
type rowPage struct {
	Rows     []byte            `json:"rows"`
	Next     int64             `json:"next"`     // copyRequest.After for the next page, or 0 on the last page
	Imported map[string]uint64 `json:"imported"` // last entry written to the day's database, by Raft log ID
	Missing  []Gap             `json:"missing"`
}

// A memberSource queries the journal of another node.
type memberSource struct {
	cluster Peers
	node    string
}

func (m memberSource) inventory(ctx context.Context, r copyRequest) (Inventory, error) {
	return queryMember[Inventory](ctx, m, subjectInventory, r)
}

func (m memberSource) rows(ctx context.Context, r copyRequest) (rowPage, error) {
	return queryMember[rowPage](ctx, m, subjectRows, r)
}

func queryMember[T any](ctx context.Context, m memberSource, subject string, r copyRequest) (answer T, err error) {
	ctx, cancel := context.WithTimeout(ctx, memberTimeout)
	defer cancel()
	raw, err := json.Marshal(r)
	if err == nil {
		raw, err = m.cluster.Ask(ctx, m.node, subject, raw)
	}
	if err == nil {
		err = json.Unmarshal(raw, &answer)
	}
	return answer, err
}

// answerMembers registers the handlers for the requests that memberSource sends.
func answerMembers(j *Journal, cluster Peers) {
	handle := func(subject string, answer func(context.Context, copyRequest) (any, error)) {
		cluster.Answer(subject, func(ctx context.Context, _ string, raw []byte) ([]byte, error) {
			var r copyRequest
			if err := json.Unmarshal(raw, &r); err != nil {
				return nil, err
			}
			if err := importUpTo(ctx, j, r.AtLeast); err != nil {
				return nil, err
			}
			a, err := answer(ctx, r)
			if err != nil {
				return nil, err
			}
			return json.Marshal(a)
		})
	}
	handle(subjectInventory, func(ctx context.Context, _ copyRequest) (any, error) { return takeInventory(ctx, j) })
	handle(subjectRows, func(ctx context.Context, r copyRequest) (any, error) {
		page, err := readRowPage(ctx, j.dayFiles, r)
		page.Missing = j.Missing(r.Day.Start(), r.Day.End())
		return page, err
	})
}

// importUpTo waits until the node has applied the log entry p and imported it into the journal.
func importUpTo(ctx context.Context, j *Journal, p Position) error {
	ctx, cancel := context.WithTimeout(ctx, importTimeout)
	defer cancel()
	for wait := time.Duration(0); j.progress.get().Lineages[p.Lineage] < p.Index; wait += 20 * time.Millisecond {
		if !state.Sleep(ctx, wait) {
			return fmt.Errorf("wait for entry %d: %w", p.Index, ctx.Err())
		}
		if err := j.Sync(ctx); err != nil {
			return err
		}
	}
	return nil
}

func readRowPage(ctx context.Context, f *dayFiles, r copyRequest) (page rowPage, err error) {
	err = f.Read(ctx, r.Day, func(conn *sqlite3.Conn) error { return page.read(conn, r.After) })
	return page, err
}

func (page *rowPage) read(conn *sqlite3.Conn, after int64) error {
	query := fmt.Sprintf("SELECT %s FROM messages WHERE number > %d ORDER BY number", storedColumns, after)
	err := scanResult(conn, query, func(s *sqlite3.Stmt) bool {
		var row messageRow
		row.scan(s)
		if page.Rows = row.appendTo(page.Rows); len(page.Rows) >= rowPageBytes {
			page.Next = row.number
		}
		return page.Next == 0
	})
	if err == nil {
		page.Imported, err = readImported(conn)
	}
	return err
}

// appendTo appends the encoded row to b. An integer is a uvarint. A string is its length,
// followed by its bytes.
func (r *messageRow) appendTo(b []byte) []byte {
	for _, field := range r.fields() {
		switch field := field.(type) {
		case *int64:
			b = binary.AppendUvarint(b, uint64(*field))
		case *string:
			b = append(binary.AppendUvarint(b, uint64(len(*field))), *field...)
		case *[]byte:
			b = append(binary.AppendUvarint(b, uint64(len(*field))), *field...)
		}
	}
	return b
}

// decode reverses appendTo, and returns the rest of b.
func (r *messageRow) decode(b []byte) ([]byte, error) {
	for _, field := range r.fields() {
		n, size := binary.Uvarint(b)
		if _, isNumber := field.(*int64); size <= 0 || !isNumber && n > uint64(len(b)-size) {
			return nil, errors.New("a copied row is incomplete")
		}
		b = b[size:]
		switch field := field.(type) {
		case *int64:
			*field = int64(n)
		case *string:
			*field, b = string(b[:n]), b[n:]
		case *[]byte:
			*field, b = b[:n:n], b[n:]
		}
	}
	return b, nil
}
