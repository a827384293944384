// Package backuptest tests and measures "smppctl backup" with real nodes.
package backuptest
