package policychange

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppbridged/internal/admin/access"
	"smppbridge/store"
)

const catchUpWithin = 3 * time.Second

// Get returns a version of the policy. Version 0 means the newest.
func (s *Service) Get(ctx context.Context, version uint64) (adminapi.PolicyDocument, error) {
	p, err := s.version(cmp.Or(version, s.newestVersion(ctx)))
	return adminapi.PolicyDocument{PolicyVersion: withoutParts(describe(p)), Document: policytext.Text(p.Doc)}, err
}

// History lists the stored versions, newest first. For the role view, it masks the phone numbers
// in the reasons. With parts, each version also has the two parts of its reason.
func (s *Service) History(ctx context.Context, parts bool) (adminapi.PolicyHistory, error) {
	h := adminapi.PolicyHistory{Versions: []adminapi.PolicyVersion{}}
	for v := s.newestVersion(ctx); v > 0 && len(h.Versions) < store.KeptPolicies; v-- {
		p, err := s.Store.PolicyVersion(v)
		if errors.Is(err, store.ErrNotFound) { // a concurrent change has deleted this old version
			break
		}
		if err != nil {
			return h, err
		}
		version := s.describeInHistory(p)
		if !parts {
			version = withoutParts(version)
		}
		if access.CallerOf(ctx).Role < adminapi.Operate {
			maskNumbers(&version)
		}
		h.Versions = append(h.Versions, version)
	}
	return h, nil
}

// describeInHistory is like describe, and also says if the version has cut a trial short.
func (s *Service) describeInHistory(p store.Policy) adminapi.PolicyVersion {
	v := describe(p)
	if v.Command == nil || v.Command.Name == adminapi.CommandPassed || v.Command.Name == adminapi.CommandUndone {
		return v
	}
	before, err := s.Store.PolicyVersion(p.Version - 1)
	if err == nil && len(before.Trial) > 0 {
		v.Command.Details = append(v.Command.Details, adminapi.NewPolicyCommand(adminapi.TrialStopped, fmt.Sprint(before.Version)))
		v.Reason = join(v.Command, p.Reason)
	}
	return v
}

func withoutParts(v adminapi.PolicyVersion) adminapi.PolicyVersion {
	v.Command, v.OperatorReason = nil, ""
	return v
}

func maskNumbers(v *adminapi.PolicyVersion) {
	v.Reason, v.OperatorReason = provider.MaskNumbersIn(v.Reason), provider.MaskNumbersIn(v.OperatorReason)
	if v.Command != nil {
		for i, arg := range v.Command.Args {
			v.Command.Args[i] = provider.MaskNumbersIn(arg)
		}
	}
}

func (s *Service) newestVersion(ctx context.Context) uint64 {
	ctx, cancel := context.WithTimeout(ctx, catchUpWithin)
	defer cancel()
	// sync fails while the cluster has no majority. The error is ignored, so that operators can
	// still read the local policy.
	_ = s.sync(ctx)
	return s.Store.Policy().Version
}

func describe(p store.Policy) adminapi.PolicyVersion {
	by, operator := strings.CutPrefix(p.Author, OperatorPrefix)
	command := adminapi.DecodePolicyCommand(p.Command)
	if !operator { // Such an author is the stored command, and a file has no reason.
		by, command = "[file on "+by+"]", &adminapi.PolicyCommand{Name: adminapi.CommandFile}
	}
	v := adminapi.PolicyVersion{Version: p.Version, By: cmp.Or(by, access.NameAnonymous), At: store.FromMillis(p.At), Reason: join(command, p.Reason)}
	if command != nil {
		v.Command, v.OperatorReason = command, p.Reason
	}
	return v
}

// JoinedReason returns the field "reason" of the version that c makes.
func JoinedReason(c *store.ChangePolicy) string {
	return join(adminapi.DecodePolicyCommand(c.Command), c.Reason)
}

// join puts a command, if there is one, in English before the stored reason.
func join(command *adminapi.PolicyCommand, reason string) string {
	if command == nil {
		return reason
	}
	return wording.Languages()[wording.English].ChangeReason(adminapi.PolicyVersion{Command: command, OperatorReason: reason})
}
