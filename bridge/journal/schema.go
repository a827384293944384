package journal

import "time"

// schema creates the tables of a day file, the SQLite database with one day's messages. Times
// are in Unix ms, and no value is NULL.
const schema = `
CREATE TABLE messages (
  number        INTEGER PRIMARY KEY,
  accepted      INTEGER NOT NULL,
  ended         INTEGER NOT NULL DEFAULT 0,  -- 0 until the message is final
  system_id     TEXT    NOT NULL DEFAULT '',
  phone         TEXT    NOT NULL DEFAULT '',
  template_code TEXT    NOT NULL DEFAULT '',
  sign_name     TEXT    NOT NULL DEFAULT '',
  class         TEXT    NOT NULL DEFAULT '',
  route         TEXT    NOT NULL DEFAULT '', -- route of the last API call
  state         TEXT    NOT NULL DEFAULT '', -- waiting, sent, delivered, failed or unknown
  ending        INTEGER NOT NULL DEFAULT 0,  -- message_state of SMPP 3.4, 5.2.28
  err           TEXT    NOT NULL DEFAULT '',
  code          TEXT    NOT NULL DEFAULT '',
  segments      INTEGER NOT NULL DEFAULT 0,  -- SMS segments that the provider accepted
  cost          INTEGER NOT NULL DEFAULT 0,  -- cost of these segments, in millionths of the currency
  call_segments INTEGER NOT NULL DEFAULT 0,  -- segments in the last API call, even if it failed
  handset_ms    INTEGER NOT NULL DEFAULT 0,  -- time from acceptance to delivery
  whole         INTEGER NOT NULL DEFAULT 0,  -- for a part, the number of its long message
  parts         TEXT    NOT NULL DEFAULT '', -- for a long message, the comma-separated numbers of its parts
  head          INTEGER NOT NULL DEFAULT 0,  -- for a submit_multi, the number of its first message
  shape         INTEGER NOT NULL DEFAULT 0,  -- format of the message_id
  policy        INTEGER NOT NULL DEFAULT 0,  -- policy version at acceptance
  steps         TEXT    NOT NULL DEFAULT '', -- one line per event, with ms after acceptance, kind and details
  text          TEXT    NOT NULL DEFAULT ''  -- empty unless journal.texts is enabled
);
CREATE INDEX messages_phone ON messages (phone);
CREATE INDEX messages_err ON messages (err) WHERE err > '000';

CREATE TABLE counts ( -- the sums of the messages that CountedSQL selects
  system_id TEXT, template_code TEXT, sign_name TEXT, class TEXT, route TEXT, err TEXT,
  accepted INTEGER, ended INTEGER, delivered INTEGER, failed INTEGER, unknown INTEGER,
  segments INTEGER, cost INTEGER, handset_ms INTEGER,
  PRIMARY KEY (system_id, template_code, sign_name, class, route, err)
) WITHOUT ROWID;

CREATE TABLE imported ( -- the last entry of the Raft log that changed this file
  lineage TEXT PRIMARY KEY, last_index INTEGER NOT NULL
) WITHOUT ROWID;
` + minutesSchema

// minutesSchema adds the table of per-minute sums. This also upgrades a day file from format 1
// to format 2.
const minutesSchema = `
CREATE TABLE minutes ( -- the sums of the same messages, once for each level
  level INTEGER,  -- 0: all messages, 1: by template, 2: by account and template
  minute INTEGER, -- accepted / 60000
  system_id TEXT, template_code TEXT, err TEXT, state TEXT,
  messages INTEGER, segments INTEGER, cost INTEGER, handset_ms INTEGER,
  lowest INTEGER, highest INTEGER, -- at level 0: bounds of the message numbers
  PRIMARY KEY (level, minute, system_id, template_code, err, state)
) WITHOUT ROWID;

PRAGMA user_version = 2;`

// schemaVersion is the current format of a day file. It must equal the user_version in the SQL
// above.
const schemaVersion = 2

// The values of the "state" column.
const (
	StateWaiting   = "waiting" // the message can still be cancelled
	StateSent      = "sent"    // the provider has, or may have, the message
	StateDelivered = "delivered"
	StateFailed    = "failed"
	StateUnknown   = "unknown"
)

// A Day is a calendar day in UTC+8, counted from 1970-01-01. Its text form is 2026-01-05.
type Day int32

const (
	dayMillis  = 24 * 3600 * 1000
	zoneMillis = 8 * 3600 * 1000
)

// DayOf returns the day that contains t.
func DayOf(t time.Time) Day { return dayAt(t.UnixMilli()) }

func dayAt(ms int64) Day { return Day((ms + zoneMillis) / dayMillis) }

// ParseDay parses the output of Day.String.
func ParseDay(s string) (Day, error) {
	t, err := time.Parse(time.DateOnly, s)
	return DayOf(t), err
}

// Start returns the first moment of d.
func (d Day) Start() time.Time { return time.UnixMilli(int64(d)*dayMillis - zoneMillis).UTC() }

// End returns the first moment of the next day.
func (d Day) End() time.Time { return (d + 1).Start() }

func (d Day) String() string { return d.End().Format(time.DateOnly) } // in UTC, Start falls on the previous date

// MarshalText implements encoding.TextMarshaler.
func (d Day) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (d *Day) UnmarshalText(text []byte) (err error) {
	*d, err = ParseDay(string(text))
	return err
}
