package policychange

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/policytext"
)

// Prices returns the price of each class.
func (s *Service) Prices(ctx context.Context) adminapi.Prices {
	s.newestVersion(ctx)
	cur := s.Store.Policy()
	p := policytext.Parse(cur.Doc)
	templates := map[string]int{}
	for i := range p.Templates {
		templates[p.Templates[i].Class]++
	}
	out := adminapi.Prices{Version: cur.Version, Classes: []adminapi.ClassPrice{}}
	for _, name := range slices.Sorted(maps.Keys(p.Classes)) {
		out.Classes = append(out.Classes, adminapi.ClassPrice{Class: name, Price: p.Classes[name].Cost, Templates: templates[name]})
	}
	return out
}

// SetPrices sets the cost of classes.
func (s *Service) SetPrices(ctx context.Context, req adminapi.PriceChange) (adminapi.PolicyEdit, error) {
	classes := slices.Sorted(maps.Keys(req.Prices))
	command := adminapi.NewPolicyCommand(adminapi.CommandPriceSet, shortenKeys(req.Prices)...)
	return s.edit(ctx, req.EditOptions, command, func(d *draft) error {
		for _, name := range classes {
			class, known := d.old.Classes[name]
			if !known {
				return Refuse(http.StatusBadRequest, "", "no_class", shorten(name), strings.Join(slices.Sorted(maps.Keys(d.old.Classes)), ", "))
			}
			price, ok := policytext.ParsePrice(req.Prices[name])
			switch {
			case !ok:
				return Refuse(http.StatusBadRequest, name, "price", name)
			case price != class.Cost:
				d.keep(policytext.Set(d.text, policytext.Path{"classes", name, "cost"}, strconv.FormatFloat(price, 'f', -1, 64)))
			}
		}
		return nil
	})
}
