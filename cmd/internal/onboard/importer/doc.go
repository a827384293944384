// Package importer converts the configuration of Kannel or Jasmin into a policy.
//
// The readers parse each file format into sections of settings. The converters turn sections into
// accounts and routes, and mark each setting that they use. All unmarked settings are reported, so
// an unknown key is never lost silently. Notes name keys but not their values, because a value can
// contain a password.
//
//	import.go         Import, and the detection of file formats
//	section.go        sections and settings
//	note.go           the notes of the report
//	kannel_read.go    kannel.conf, its includes, and the logins of opensmppbox
//	kannel.go         Kannel's users and message centres
//	networks.go       IP lists
//	jasmin_cli.go     jcli scripts and transcripts
//	jasmin_store.go   the files that jcli's "persist" writes
//	pickle_limits.go  the size checks for those files
//	jasmin_export.go  JSON, YAML and jasmin.cfg
//	jasmin.go         Jasmin's users, connectors and MT routes
//	account.go        accounts and their passwords
//	route.go          routes and their logins
//	policy.go         the policy document
package importer
