package console

import (
	"net/http"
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
}

func pricesPage(r *request) error { return showPrices(r, formFault{}) }

// showPrices shows the prices in force. After a typing error, it shows the posted values.
func showPrices(r *request, fault formFault) error {
	prices, err := adminapi.GetPrices.Call(r.Context(), r, adminapi.Empty{}, nil)
	if err != nil {
		return err
	}
	f, mistyped := pricesForm{Base: prices.Version, Fault: fault}, fault.Status == http.StatusBadRequest
	if base := r.editOptions().Base; mistyped && base != nil {
		f.Base = *base
	}
	for _, c := range prices.Classes {
		field := priceField{ClassPrice: c}
		if mistyped {
			field.Value = r.PostFormValue("price." + c.Class)
		} else if c.Price != 0 {
			field.Value = strconv.FormatFloat(c.Price, 'f', -1, 64)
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
