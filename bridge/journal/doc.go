// Package journal keeps every accepted message with its steps, outside the replicated state. A step
// is one event of a message, such as an API call or a receipt. A message is open until it has a
// final state.
//
// Before each commit, the store passes the new steps to Append, which syncs them to a steps
// file. So a crash cannot lose the steps of a committed change. An import later moves the steps
// into SQLite files, one per day. A day file has one row for each message accepted on that day
// (UTC+8).
//
//	000017.steps    for each commit: length, CRC-32 and a store.StepBatch; deleted after its import
//	2026-01-05.db   see schema.go; other programs may read it at any time
//	progress.json   the last imported entry, the gaps, and what each day file must hold
//	refused.db      the submits that this node has refused, and all replies (package refusallog); in no copy or backup
//	replies.pending the steps of replies that wait for refused.db
//
// Each step has the index of its Raft log entry and the id of that log (store.Lineage). Both
// are the same on all nodes. A day file records its last imported entry in the same transaction
// as the rows. So a repeated import changes nothing, and a node can import into a day file that
// it copied from another node.
//
// If the steps of some log entries are missing, the journal records a gap: a period whose
// messages may be incomplete.
//
// # Files of this package
//
//	journal.go         opens and runs the journal
//	steps_files.go     writes and reads the steps files
//	pace.go            decides when the import runs, and when it yields
//	import.go          imports a steps file into the day files
//	message_row.go     applies a step to a message's row
//	step_lines.go      formats and parses the "steps" column
//	row_writer.go      writes rows, and updates the counts table
//	minutes.go         updates the table of sums by minute
//	schema.go          defines the tables and the days
//	day_files.go       creates, opens and swaps day files
//	hold.go            pauses the import while a caller changes day files
//	erase.go           erases the records of forgotten phone numbers
//	progress.go        records the last entry and detects gaps
//	gaps.go            computes the periods that are missing
//	housekeeping.go    removes old days and watches the disk
//	import_metrics.go  defines the metrics of the import
//	copies.go          keeps the journal complete, and reports its status
//	inventory.go       lists and compares days
//	copy_days.go       fills gaps from a member or a backup
//	copy_source.go     carries rows between nodes
//	copy_merge.go      merges two rows of a message
//	damage.go          detects damaged days and sets them aside
//	marks.go           detects day files that have lost rows
//	backup.go          writes backups
//	backup_files.go    checks, compares and erases the files of a backup
//	restore.go         restores a backup, unless it is another cluster's
//	filter.go          defines the queries
//	record.go          defines the query results
//	search.go          translates a filter to SQL, and finds the gaps in the searched period
//	filter_phone.go    reads a phone number as people type it
//	filter_id.go       resolves message_ids and the ids of providers
//	filter_ref.go      names exactly one message, and finds its phone
//	client_ref.go      indexes, finds and masks the refs of HTTP requests
//	filter_outcome.go  selects messages by delivery time and receipt
//	found_row.go       reads rows, and merges the steps of a long message
//	find.go            returns pages of messages
//	find_one.go        returns one message with its steps
//	find_related.go    returns the messages to several phones, or with several numbers
//	results.go         reads the results that may show an outage
//	count.go           sums messages by columns
//	count_carrier.go   derives the carrier from a phone number
//	count_quality.go   groups by delivery time, and compares delivery rates
//	count_free.go      derives which messages were free or cancelled
//	count_minutes.go   counts part of a day from the per-minute sums
//	turns.go           makes long searches, counts and exports take turns
//	catch_up.go        runs the import before a query, within a time limit
//	skip_import.go     tells whether a search by phone needs that import
package journal
