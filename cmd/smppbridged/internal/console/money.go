package console

import "smppbridge/cmd/internal/wording"

func (r *request) currency() wording.Currency {
	if r.console.cfg.Currency == nil {
		return ""
	}
	return wording.Currency(r.console.cfg.Currency())
}
