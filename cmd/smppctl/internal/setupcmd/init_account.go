package setupcmd

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/aliyun"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/cmd/smppctl/internal/doctor"
	"smppbridge/cmd/smppctl/internal/templatecmd"
	"smppbridge/configs"
)

// This file holds what "init" learns about a cloud account beyond its two lists.

// carriers is the number of carriers in the mainland.
const carriers = 3

// A rankedSignature is an approved signature and its registration at the carriers.
type rankedSignature struct {
	name       string
	registered int      // how many carriers let it through
	blockedBy  []string // the carriers that do not
	denied     bool     // the key may not ask
}

// rankSignatures sets f.signs. Carriers block a signature that they have not registered, even if
// Alibaba Cloud has approved it.
func (f *firstPolicy) rankSignatures(ctx context.Context, client *aliyun.Client, c provider.Catalog) {
	var err error
	for _, name := range templatecmd.ApprovedSignatures(c) {
		var list []provider.Registration
		if err == nil || canAskAgain(err) {
			list, err = client.Registrations(ctx, firstRoute, name)
		}
		s := rankedSignature{name: name, denied: doctor.IsDenied(err)}
		for _, r := range list {
			if r.State == provider.RegistrationDone || r.State == provider.RegistrationUnverified {
				s.registered++
			} else {
				s.blockedBy = append(s.blockedBy, r.Carrier)
			}
		}
		f.signs = append(f.signs, s)
	}
	slices.SortStableFunc(f.signs, func(a, b rankedSignature) int {
		return cmp.Or(cmp.Compare(len(a.blockedBy), len(b.blockedBy)), cmp.Compare(b.registered, a.registered))
	})
}

// canAskAgain reports whether the error of an optional query may concern only that query.
func canAskAgain(err error) bool { return aliyun.AnsweredCode(err) != "" && !doctor.IsDenied(err) }

func (f *firstPolicy) signNames() (names []string) {
	for _, s := range f.signs {
		names = append(names, s.name)
	}
	return names
}

// markCodesAbroad asks which templates for abroad are one-time codes, unless their wording shows
// it. A node does not need this query, so the key may lack its permission.
func markCodesAbroad(ctx context.Context, client *aliyun.Client, templates []provider.CatalogTemplate) {
	for i := range templates {
		t := &templates[i]
		if class, _ := policytext.TemplateClass(t); class != configs.ClassInternational || t.State != provider.AuditPassed {
			continue
		}
		details, err := client.Template(ctx, firstRoute, t.Code)
		if err != nil && !canAskAgain(err) {
			return
		}
		t.CodeAbroad = details.CodeAbroad
	}
}

// registrationNote says which carriers still block a signature.
func (s *firstSetup) registrationNote(sign rankedSignature) string {
	var lacking []string
	for _, carrier := range sign.blockedBy {
		lacking = append(lacking, cli.Translate(s.Cmd, "init.carrier."+carrier))
	}
	switch {
	case sign.denied:
		return cli.Translate(s.Cmd, "init.registration_denied")
	case len(lacking) > 0:
		return cli.Translate(s.Cmd, "init.not_registered", strings.Join(lacking, ", "))
	case sign.registered == carriers:
		return cli.Translate(s.Cmd, "init.registered")
	}
	return ""
}

// sayLeftOut names the approved templates that the policy p lacks.
func (s *firstSetup) sayLeftOut(c provider.Catalog, p *configs.Policy) {
	var codes []string
	for _, t := range c.Templates {
		held := slices.ContainsFunc(p.Templates, func(h configs.Template) bool { return h.Code == t.Code })
		if t.State == provider.AuditPassed && !held {
			codes = append(codes, cli.OneLine(t.Code))
		}
	}
	if len(codes) > 0 {
		s.say("left_out", len(codes), cli.FirstThree(codes))
	}
}

// tryQueues warns of a queue that the node could not read. The node still sends, and polls for reports.
func (s *firstSetup) tryQueues(keys aliyun.Keys, p *configs.Policy) {
	for _, q := range p.Queues {
		reports, replies := q, q
		reports.Incoming = ""
		replies.Reports = ""
		s.tryQueue(keys, &reports, q.Reports)
		s.tryQueue(keys, &replies, q.Incoming)
	}
}

func (s *firstSetup) tryQueue(keys aliyun.Keys, q *configs.Queue, name string) {
	if name == "" {
		return
	}
	ctx, cancel := context.WithTimeout(s.Cmd.Context(), 30*time.Second)
	defer cancel()
	if err := doctor.TryQueue(ctx, q, aliyun.Given(keys)); err != nil {
		warning := "queue_fails"
		if doctor.IsOnlyLook(err) {
			warning = "queue_doubt"
		}
		s.say(warning, name, doctor.Describe(err), cli.Translate(s.Cmd, doctor.QueueCure(err)))
	}
}
