// Package configs reads the node configuration (smppbridged.yaml) and the cluster's policy
// (policy.yaml). Its directory also holds the alert rules and the dashboard.
//
// Both documents are read in two steps. First, decode.go starts with the defaults and
// overwrites them with the document's values. It records unknown keys, repeated keys and wrong
// types without stopping. Then node_check.go or policy_check.go validates the values. All
// errors are returned together as [Faults], sorted by line:
//
//	policy.yaml:12: accounts[0].rate: -1 is out of range; allowed: 0 (unlimited), or 0.01 to 1000000
//
// A file holds one YAML document without aliases or tags. Its encoding can be UTF-8, UTF-16 or
// GB18030. Numbers with leading zeros are decimal, not octal. If a line with an error contains
// full-width punctuation, the error says so (document.go). Tests compare the example files with
// [DefaultNode] and the built-in classes.
//
// A policy can also be a directory of files, which policy_source.go joins.
//
// Each node reads its own configuration at start. [LoadNode] fills in the host name and
// resolves paths. The policy is replicated, and all nodes must read it in the same way. The
// result of [ParseStoredPolicy] therefore depends only on the document.
//
// Errors and warnings of this package never contain a password hash or a secret. They keep their
// formats for translation, so make them with i18n.Errorf, and their fixed parts with term.
//
// # Files
//
//	node.go, policy.go  the keys of the two documents; a feature such as budget.go has its own file
//	policy_defaults.go  the policy's defaults
//	*_check.go          validation, by section
//	policy_warnings.go  valid settings that are probably mistakes
//	route_kinds.go      the kinds of routes and their credential sources
//	load.go, fault*.go  the entry points and their errors
package configs
