package configs

import _ "embed" // needed to embed RUNBOOK.md

// Runbook is the text of RUNBOOK.md. Each node serves it for the links in alerts.
//
//go:embed RUNBOOK.md
var Runbook string
