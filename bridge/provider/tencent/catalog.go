package tencent

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
)

const maxCatalogEntries = 20_000

// A catalogEntry is a template or an SMS signature (sender name).
type catalogEntry struct {
	TemplateID                    uint64 `json:"TemplateId"`
	TemplateName, TemplateContent string
	SignName                      string
	StatusCode                    int
	ReviewReply                   string
}

// Catalog implements provider.CatalogSource. Tencent Cloud has separate lists for mainland
// China and for international SMS, and Catalog merges those of the templates. A signature
// has a state of its own in each list.
func (c *Client) Catalog(ctx context.Context, routeName string) (catalog provider.Catalog, err error) {
	r := c.route(routeName)
	if r == nil {
		return catalog, errNoRoute
	}
	templates, signatures := map[string]catalogEntry{}, [2]map[string]catalogEntry{{}, {}}
	for international := range 2 {
		if err := c.readList(ctx, r, "DescribeSmsTemplateList", international, templates); err != nil {
			return catalog, err
		}
		if err := c.readList(ctx, r, "DescribeSmsSignList", international, signatures[international]); err != nil {
			return catalog, err
		}
	}
	for _, id := range slices.Sorted(maps.Keys(templates)) {
		e := templates[id]
		state, reason := e.audit()
		catalog.Templates = append(catalog.Templates, provider.CatalogTemplate{Code: id, Name: e.TemplateName, Text: e.TemplateContent, State: state, Reason: reason})
	}
	for international, list := range signatures {
		for _, name := range slices.Sorted(maps.Keys(list)) {
			state, reason := list[name].audit()
			catalog.Signatures = append(catalog.Signatures, provider.CatalogSignature{Name: name, State: state, Reason: reason, Abroad: international == 1})
		}
	}
	return catalog, nil
}

// readList reads all pages of a template or signature list into the map. If a name occurs
// twice, the approved entry takes precedence.
func (c *Client) readList(ctx context.Context, r *route, action string, international int, entries map[string]catalogEntry) error {
	for offset := 0; offset <= maxCatalogEntries; offset += pageSize {
		params := map[string]any{"International": international, "Limit": pageSize, "Offset": offset}
		resp, failure := c.call(ctx, r, request{action: action, params: params})
		switch {
		case failure == nil:
		case failure.apiCode == "FailedOperation.MissingTemplateList", failure.apiCode == "FailedOperation.MissingSignatureList":
			return nil // These error codes only mean that the list is empty.
		case failure.lacksPermission():
			return fmt.Errorf("%s: %w: %w", action, provider.ErrCatalogDenied, failure)
		default:
			return fmt.Errorf("%s: %w", action, failure)
		}
		page := slices.Concat(resp.DescribeTemplateStatusSet, resp.DescribeSignListStatusSet)
		for _, e := range page {
			if old, found := entries[e.name()]; !found || old.StatusCode != 0 {
				entries[e.name()] = e
			}
		}
		if len(page) < pageSize {
			return nil
		}
		if !state.Sleep(ctx, pagePause) {
			return ctx.Err()
		}
	}
	return fmt.Errorf("%s: the list has more than %d entries", action, maxCatalogEntries)
}

func (e catalogEntry) name() string {
	if e.TemplateID != 0 {
		return strconv.FormatUint(e.TemplateID, 10)
	}
	return e.SignName
}

func (e catalogEntry) audit() (state provider.AuditState, reason string) {
	switch e.StatusCode {
	case 0:
		return provider.AuditPassed, ""
	case 1, 2: // Status 2 means approved but not yet usable.
		return provider.AuditPending, ""
	case -1:
		return provider.AuditRejected, e.ReviewReply
	}
	return provider.AuditOther, ""
}
