package console

import (
	"strconv"

	"smppbridge/cmd/internal/adminapi"
)

type pricesForm struct {
	Fields []priceField
	Base   uint64
	Fault  formFault
}

type priceField struct {
	adminapi.ClassPrice
	Value string
	Was   string // the price in force
}

func pricesPage(r *request) error { return showPrices(r, formFault{}) }

// showPrices shows the prices in force. After a fault, it keeps those that the user has changed.
func showPrices(r *request, fault formFault) error {
	prices, err := adminapi.GetPrices.Call(r.Context(), r, adminapi.Empty{}, nil)
	if err != nil {
		return err
	}
	f := pricesForm{Base: fault.baseOr(prices.Version), Fault: fault}
	for _, c := range prices.Classes {
		field := priceField{ClassPrice: c}
		if c.Price != 0 {
			field.Was = strconv.FormatFloat(c.Price, 'f', -1, 64)
		}
		field.Value = field.Was
		if typed := fault.Typed("price." + c.Class); typed != fault.Typed("was."+c.Class) {
			field.Value = typed
		}
		f.Fields = append(f.Fields, field)
	}
	return r.render(page{Template: "prices.html", Title: r.t("prices.title"), Status: fault.Status, View: f})
}

// setPrices sends all prices with the version that the form has shown. So it undoes nobody else's change.
func setPrices(r *request) error {
	req := adminapi.PriceChange{Prices: map[string]string{}, EditOptions: r.editOptions()}
	for _, class := range r.PostForm["class"] {
		req.Prices[class] = r.PostFormValue("price." + class)
	}
	done, err := adminapi.SetPrices.Call(r.Context(), changing{r}, req, nil)
	if err != nil {
		return showPrices(r, r.editFault(err))
	}
	v := doneView{PolicyEdit: done, Heading: r.t("prices.done"), Links: []link{r.linkTo("/statistics", "nav.statistics")}}
	if done.Diff == "" {
		v.Heading = r.t("prices.title")
	}
	return r.showDone(v)
}
