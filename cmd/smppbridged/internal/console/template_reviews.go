package console

import (
	"slices"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/cmd/internal/adminapi"
)

// templateReviews lists the templates that Alibaba Cloud is reviewing or has rejected. The newest
// codes come first.
type templateReviews struct {
	Rows          []templateApproval
	More          int
	SeveralClouds bool
	CheckedAt     time.Time // of the oldest catalog, or zero
}

func newTemplateReviews(r *request, search string) (templateReviews, error) {
	catalogs, err := r.catalogs()
	v := templateReviews{SeveralClouds: len(catalogs.Accounts) > 1}
	for _, c := range catalogs.Accounts {
		if isOtherProvider := c.Kind != ""; isOtherProvider {
			continue
		}
		if v.CheckedAt.IsZero() || c.Seen.Before(v.CheckedAt) {
			v.CheckedAt = c.Seen
		}
		for _, t := range c.Templates {
			isListed := t.State == provider.AuditPending || t.State == provider.AuditRejected
			if isListed && isFound(search, t.Code, t.Name, t.Text) {
				v.Rows = append(v.Rows, templateApproval{CatalogTemplate: t, CloudAccount: c.Account})
			}
		}
	}
	slices.SortStableFunc(v.Rows, func(a, b templateApproval) int { return newestCodeFirst(a.CatalogTemplate, b.CatalogTemplate) })
	shown := min(len(v.Rows), maxRankedRows)
	v.More = len(v.Rows) - shown
	v.Rows = v.Rows[:shown]
	return v, err
}

// checkTemplates fetches the provider's catalog now.
func checkTemplates(r *request) error {
	if _, err := adminapi.RefreshCatalog.Call(r.Context(), changing{r}, adminapi.Empty{}, nil); err != nil {
		return showTemplates(r, r.faultOf(err))
	}
	return r.redirect("/templates")
}
