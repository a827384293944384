package aliyunsim

import (
	"cmp"
	"errors"
	"slices"
)

// These are the values of Registration.Status. They equal the API's RegisterStatus.
const (
	RegisterNotSubmitted = -2
	RegisterInProgress   = -1
	RegisterRefused      = 0
	RegisterUnverified   = 1
	RegisterLapsed       = 2
	RegisterDone         = 3
)

// A Registration says whether a mobile carrier has registered an SMS signature (sender name).
// Signatures from the Config have the initial status RegisterDone. Messages are delivered only
// if the status is RegisterDone or RegisterUnverified. With any other status, they fail with
// the error code PORT_NOT_REGISTERED.
//
// GetSmsSign lists one row for each carrier. Once a signature has had a Registration with a
// ProductType, it lists one for each carrier and type, as the API can since December 2026.
type Registration struct {
	Account     string `json:"account"`
	Sign        string `json:"sign"`
	Carrier     string `json:"carrier,omitempty"`      // "mobile", "unicom", "telecom", or "" for all three
	ProductType string `json:"product_type,omitempty"` // "verify", "notify", "market", or "" for all three
	Status      int    `json:"status"`
	ReasonCode  string `json:"reason_code,omitempty"` // the default depends on Status
	Reason      string `json:"reason,omitempty"`
}

type registrationKey struct{ sign, carrier, productType string }

// productTypes returns the values of ProductType, indexed by TemplateType.
func productTypes() []string {
	return []string{TypeCode: "verify", TypeNotice: "notify", TypePromotion: "market"}
}

func carriers() []string { return []string{"mobile", "unicom", "telecom"} }

// SetRegistration changes the state of a signature at one carrier or at all carriers.
func (s *Server) SetRegistration(r Registration) error {
	if r.Status < RegisterNotSubmitted || r.Status > RegisterDone {
		return errors.New("the status is not a number from -2 to 3")
	}
	if r.Carrier != "" && !slices.Contains(carriers(), r.Carrier) {
		return errors.New("the carrier is not mobile, unicom or telecom")
	}
	if r.ProductType != "" && !slices.Contains(productTypes(), r.ProductType) {
		return errors.New("the product type is not verify, notify or market")
	}
	return s.changeAccount(r.Account, func(a *account) error {
		if a.signs[r.Sign] == nil {
			return errNoEntry
		}
		a.register(r)
		return nil
	})
}

// register stores r. The caller holds mu.
func (a *account) register(r Registration) {
	if r.ProductType != "" {
		a.listsByType[r.Sign] = true
	}
	for _, carrier := range carriers() {
		for _, productType := range productTypes() {
			if cmp.Or(r.Carrier, carrier) == carrier && cmp.Or(r.ProductType, productType) == productType {
				a.registrations[registrationKey{r.Sign, carrier, productType}] = r
			}
		}
	}
}

// registrationList returns the SignIspRegisterDetailList of a signature. The caller holds mu.
func (a *account) registrationList(sign string) (list []object) {
	for _, carrier := range carriers() {
		for _, productType := range productTypes() {
			row := a.registrationRow(registrationKey{sign, carrier, productType})
			list = append(list, row)
			if !a.listsByType[sign] {
				break // All types have the same state.
			}
			row["ProductType"] = productType
		}
	}
	return list
}

func (a *account) registrationRow(key registrationKey) object {
	codes := map[int]string{RegisterNotSubmitted: "NON_REGISTER", RegisterInProgress: "REGISTERING", RegisterRefused: "QUALIFICATION_ERROR",
		RegisterUnverified: "DETECTING", RegisterLapsed: "NO_SEND_RECORD", RegisterDone: "DETECT_SUCCESS"}
	r, ok := a.registrations[key]
	if !ok {
		r.Status = RegisterDone
	}
	reason := object{"ReasonCode": cmp.Or(r.ReasonCode, codes[r.Status])}
	if r.Reason != "" {
		reason["ReasonDescList"] = []string{r.Reason}
	}
	return object{"OperatorCode": key.carrier, "RegisterStatus": r.Status, "OperatorCompleteTime": listDate,
		"RegisterStatusReasons": []object{reason}}
}

// carrierBlocks reports whether the carrier of p refuses the signature for a type of template. The caller holds mu.
func (a *account) carrierBlocks(sign string, kind TemplateType, p phone) bool {
	if !p.mainland() || kind < TypeCode || kind > TypePromotion {
		return false
	}
	r, ok := a.registrations[registrationKey{sign, p.carrier(), productTypes()[kind]}]
	return ok && r.Status != RegisterDone && r.Status != RegisterUnverified
}

// carrier derives the carrier of a mainland China number from its first three digits.
func (p phone) carrier() string {
	switch p / 100_000_000 {
	case 130, 131, 132, 145, 146, 155, 156, 166, 167, 171, 175, 176, 185, 186, 196:
		return "unicom"
	case 133, 149, 153, 162, 173, 177, 180, 181, 189, 190, 191, 193, 199:
		return "telecom"
	}
	return "mobile"
}
