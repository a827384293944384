# want: yaml:2: account: unknown key; allowed: accounts, caps, classes, currency, dialects, former_signatures, former_templates, idle_metrics, outcomes, queues, reconcile, refuse_traditional, routes, signatures, strict_lockout, sync, templates
account: []
