package aliyun

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
)

const (
	templateListAction = "QuerySmsTemplateList"
	signListAction     = "QuerySmsSignList"
	listPageSize       = 50                     // largest page size that the API allows
	listEvery          = 200 * time.Millisecond // delay between requests (the API allows 10 per second)
	maxListPages       = 1000
)

// These types are parts of the responses to QuerySmsTemplateList and QuerySmsSignList.
type (
	templateItem struct {
		TemplateCode, TemplateName, AuditStatus scalar
		TemplateContent                         string
		OuterTemplateType, TemplateType         *count
		Reason                                  rejection
	}
	signItem struct {
		SignName, BusinessType, AuditStatus scalar
		Reason                              rejection
	}
	rejection struct{ RejectInfo, RejectSubInfo string }
)

// Catalog returns all templates and SMS signatures (sender names) of a route's Alibaba Cloud
// account. It calls QuerySmsTemplateList and QuerySmsSignList. It can be slow, because it reads
// at most five pages per second.
func (c *Client) Catalog(ctx context.Context, routeName string) (provider.Catalog, error) {
	r := c.route(routeName)
	if r == nil {
		return provider.Catalog{}, &callError{action: templateListAction, code: codeNoRoute}
	}
	var out provider.Catalog
	err := pages(ctx, templateListAction, func(n int) (int, int64, error) {
		items, total, err := r.templatePage(ctx, n)
		for _, it := range items {
			if it != nil {
				out.Templates = append(out.Templates, templateFrom(it))
			}
		}
		return len(items), total, err
	})
	if err == nil {
		out.Signatures, err = r.signatures(ctx)
	}
	if err != nil {
		return provider.Catalog{}, denied(err)
	}
	// Sort the lists and remove duplicates. Duplicates appear if a list changes while its pages
	// are being read. Sorting also lets callers compare two catalogs.
	slices.SortStableFunc(out.Templates, func(a, b provider.CatalogTemplate) int { return strings.Compare(a.Code, b.Code) })
	out.Templates = slices.CompactFunc(out.Templates, func(a, b provider.CatalogTemplate) bool { return a.Code == b.Code })
	slices.SortStableFunc(out.Signatures, func(a, b provider.CatalogSignature) int {
		return cmp.Or(strings.Compare(a.Name, b.Name), strings.Compare(string(a.State), string(b.State)))
	})
	out.Signatures = slices.Compact(out.Signatures)
	return out, nil
}

// Signatures returns the SMS signatures of a route's Alibaba Cloud account, in the API's order. Its
// errors are those of [Client.Catalog].
func (c *Client) Signatures(ctx context.Context, routeName string) ([]provider.CatalogSignature, error) {
	r := c.route(routeName)
	if r == nil {
		return nil, &callError{action: signListAction, code: codeNoRoute}
	}
	list, err := r.signatures(ctx)
	return list, denied(err)
}

func (r *route) signatures(ctx context.Context) (list []provider.CatalogSignature, err error) {
	err = pages(ctx, signListAction, func(n int) (int, int64, error) {
		items, total, err := r.signPage(ctx, n)
		for _, it := range items {
			if it != nil {
				list = append(list, signFrom(it))
			}
		}
		return len(items), total, err
	})
	return list, err
}

// pages reads a list page by page. It returns an error if it gets fewer items than the API's
// TotalCount. With an incomplete list, the caller would assume that the missing items were
// deleted. Without TotalCount (a negative total), the list ends at the first short page.
func pages(ctx context.Context, action string, page func(number int) (items int, total int64, err error)) error {
	seen, total := int64(0), int64(-1)
	for n := 1; n <= maxListPages; n++ {
		if !state.Sleep(ctx, listEvery) {
			return ctx.Err()
		}
		items, count, err := page(n)
		if err != nil {
			return err
		}
		seen += int64(items)
		if count >= 0 {
			total = count
		}
		switch {
		case total < 0 && seen == 0: // The answer may have a form that this client cannot read.
			return &callError{action: action, code: codeBadAnswer, detail: "neither items nor TotalCount"}
		case total < 0 && items < listPageSize, total >= 0 && seen >= total:
			return nil
		case items == 0:
			return &callError{action: action, code: codeBadAnswer, detail: "fewer items than TotalCount"}
		}
	}
	return &callError{action: action, code: codeBadAnswer, detail: "too many pages"}
}

// denied marks a permission error as provider.ErrCatalogDenied. It returns other errors
// unchanged.
func denied(err error) error {
	if e := new(callError); errors.As(err, &e) && (e.status == http.StatusForbidden || slices.Contains(
		[]string{"isp.RAM_PERMISSION_DENY", "Forbidden", "NoPermission"}, e.code)) {
		return fmt.Errorf("%w: %w", provider.ErrCatalogDenied, err)
	}
	return err
}

func pageRequest(action string, n int) request {
	return untyped(apiVersion, action, map[string]string{"PageIndex": strconv.Itoa(n), "PageSize": strconv.Itoa(listPageSize)})
}

func (r *route) templatePage(ctx context.Context, n int) (items []*templateItem, total int64, err error) {
	body := struct {
		SmsTemplateList []*templateItem
		TotalCount      count
	}{TotalCount: -1}
	_, err = r.queryInto(ctx, pageRequest(templateListAction, n), &body)
	return body.SmsTemplateList, int64(body.TotalCount), err
}

func (r *route) signPage(ctx context.Context, n int) (items []*signItem, total int64, err error) {
	body := struct {
		SmsSignList []*signItem
		TotalCount  count
	}{TotalCount: -1}
	_, err = r.queryInto(ctx, pageRequest(signListAction, n), &body)
	return body.SmsSignList, int64(body.TotalCount), err
}

func templateFrom(it *templateItem) provider.CatalogTemplate {
	t := provider.CatalogTemplate{
		Code: string(it.TemplateCode), Name: string(it.TemplateName), Text: it.TemplateContent,
		Type: templateType(it), State: auditState(string(it.AuditStatus)),
	}
	if !t.State.Passed() {
		t.Reason = joined(it.Reason.RejectInfo, it.Reason.RejectSubInfo)
	}
	return t
}

func signFrom(it *signItem) provider.CatalogSignature {
	s := provider.CatalogSignature{Name: string(it.SignName), State: auditState(string(it.AuditStatus))}
	s.CodesOnly = strings.Contains(string(it.BusinessType), "验证码") // the exact values are not published
	if !s.State.Passed() {
		s.Reason = joined(it.Reason.RejectInfo, it.Reason.RejectSubInfo)
	}
	return s
}

func joined(a, b string) string {
	return strings.TrimSpace(strings.TrimSpace(a) + " " + strings.TrimSpace(b))
}

// templateType returns the policy's class name for a template. The API has two type fields,
// which number the types differently. For example, 0 means "one-time code" in
// OuterTemplateType, but "notice" in TemplateType. OuterTemplateType is preferred, because it
// holds the type that was submitted for review.
func templateType(it *templateItem) string {
	names := map[count]string{0: "otp", 1: "notice", 2: "promotion", 3: "international"}
	number := it.OuterTemplateType
	if number == nil {
		names, number = map[count]string{0: "notice", 1: "promotion", 2: "otp", 6: "international"}, it.TemplateType
	}
	if number != nil && names[*number] != "" {
		return names[*number]
	}
	return "other"
}

// auditState parses an AuditStatus, which is the state of Alibaba Cloud's review. The API has
// two spellings for the cancelled state, one of them with a typo.
func auditState(s string) provider.AuditState {
	switch s {
	case "AUDIT_STATE_PASS":
		return provider.AuditPassed
	case "AUDIT_STATE_INIT":
		return provider.AuditPending
	case "AUDIT_STATE_NOT_PASS":
		return provider.AuditRejected
	case "AUDIT_STATE_CANCEL", "AUDIT_SATE_CANCEL":
		return provider.AuditWithdrawn
	}
	return provider.AuditOther
}
