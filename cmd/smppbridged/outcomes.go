package main

import (
	"fmt"
	"net/http"

	"smppbridge/bridge/aliyun"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs"
	"smppbridge/smpp"
)

// outcomeTable returns the rules for handling each result code of the SMS API. Entries in the
// policy override the default rules.
func outcomeTable(p *configs.Policy) (*aliyun.Table, error) {
	over := make(map[string]aliyun.Outcome, len(p.Outcomes))
	for code, o := range p.Outcomes {
		line := aliyun.Outcome{Class: o.Class, Stat: o.Stat, Err: o.Err}
		if o.Status != "" {
			st, ok := smpp.ParseStatus(o.Status)
			if !ok {
				return nil, fmt.Errorf("outcome of %s: %s is not an SMPP command_status", code, o.Status)
			}
			line.Status = new(uint32(st))
		}
		over[code] = line
	}
	return aliyun.NewTable(over)
}

// outcomes serves this node's table of API result codes.
func (n *node) outcomes(w http.ResponseWriter, _ *http.Request) {
	lines := n.sender.Outcomes().Lines()
	list := make([]adminapi.Outcome, len(lines))
	for i, l := range lines {
		list[i] = adminapi.Outcome{
			Code: l.Code, Class: l.Class, Status: smpp.Status(*l.Status).String(), Stat: l.Stat, Err: l.Err, Policy: l.Policy,
		}
	}
	writeJSON(w, http.StatusOK, adminapi.Outcomes{Outcomes: list})
}
