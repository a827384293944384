package configs

import _ "embed" // needed to embed RUNBOOK.md

// Runbook is the text of RUNBOOK.md. Each node serves it over HTTP, so that alerts can link to
// it.
//
//go:embed RUNBOOK.md
var Runbook string
