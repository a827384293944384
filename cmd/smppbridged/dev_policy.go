package main

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"

	"smppbridge/cmd/internal/policytext"
	"smppbridge/configs"
)

// These files in the data directory hold the values of the last start.
const (
	simAddrFile = "simulator-address"
	webhookFile = "webhook-flag"
)

// A devStart holds the values of one start that are part of the policy.
type devStart struct {
	sim, webhook string
	cmpp         bool // is not saved: an account that has messages stays without the flag
}

// lastDevStart returns empty values for a new data directory.
func lastDevStart(dir string) devStart {
	sim, _ := os.ReadFile(filepath.Join(dir, simAddrFile))
	webhook, _ := os.ReadFile(filepath.Join(dir, webhookFile))
	return devStart{sim: string(sim), webhook: string(webhook)}
}

func (s devStart) save(dir string) error {
	return errors.Join(
		os.WriteFile(filepath.Join(dir, simAddrFile), []byte(s.sim), 0o600),
		os.WriteFile(filepath.Join(dir, webhookFile), []byte(s.webhook), 0o600))
}

// amend carries the changes since the last start into a policy that the user has edited. It leaves
// out a change that this policy does not allow.
func (s devStart) amend(doc []byte, last devStart, log *slog.Logger) []byte {
	p, text := policytext.Parse(doc), policytext.Text(doc)
	keep := func(flag, edited string, err error) {
		if err == nil {
			_, err = configs.ParseStoredPolicy("policy", []byte(edited))
		}
		if err != nil {
			log.Warn("the flag does not fit the changed policy; edit the policy instead", "flag", flag, "err", err)
			return
		}
		text = edited
	}
	usesSim := func(r configs.Route) bool { return r.Endpoint == s.sim || last.sim != "" && r.Endpoint == last.sim }
	if !slices.ContainsFunc(p.Routes, usesSim) {
		log.Warn("no route of the changed policy leads to the simulator; to use it, make it the endpoint of a route", "endpoint", s.sim)
	}
	for _, r := range p.Routes {
		if last.sim != "" && r.Endpoint == last.sim && s.sim != last.sim {
			edited, err := policytext.Set(text, policytext.Path{"routes", r.Name, "endpoint"}, policytext.Quote(s.sim))
			keep("--sim", edited, err)
		}
	}
	if s.webhook != last.webhook {
		edited, err := policytext.Set(text, policytext.Path{"accounts", devWebAccount, "webhook"}, policytext.Quote(s.webhook))
		keep("--webhook", edited, err)
	}
	if s.cmpp && !slices.ContainsFunc(p.Accounts, func(a configs.Account) bool { return a.SystemID == devCMPPAccount }) {
		edited, err := policytext.AppendAnyway(text, policytext.Path{"accounts"}, devCMPPEntry)
		keep("--cmpp", edited, err)
	}
	return []byte(text)
}
