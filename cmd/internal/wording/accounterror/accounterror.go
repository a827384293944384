// Package accounterror has the one table of the errors with which Alibaba Cloud refuses an account
// or its key: their causes and their cures. The sentences are in words/account_errors.yaml of
// package wording.
//
// What happens to a refused message is in bridge/provider/aliyun/table.go. A test compares the two tables
// with each other, and with configs/alerts.yml.
package accounterror

import (
	"regexp"
	"slices"
	"strings"
)

// An Error is a row of the table.
type Error struct {
	// Code also stands for the longer codes that follow it with a dot. With a final "*", it stands
	// for all codes that begin with it.
	Code  string
	Cause Cause
	Cure  string // the key of the advice for a person who sets up this machine
	// RefusesKey is true if the error proves that a key cannot send, even as the answer to a query.
	// A key that lacks the permission to query may still send.
	RefusesKey bool
}

// A Cause is the common reason for some errors.
type Cause struct {
	Clause string // the key of the words that name the cause
	Step   string // the key of the advice for the operator of running nodes
	// DependsOnMachine is true if other members may be spared. Each machine has its own key, address
	// and clock, and a RAM policy can list addresses.
	DependsOnMachine bool
}

// These are the causes.
var (
	NoBalance    = Cause{"cause.no_balance", "next.RouteStopped.balance", false}
	Suspended    = Cause{"cause.suspended", "next.RouteStopped.balance", false}
	Limit        = Cause{"cause.limit", "next.RouteStopped.limit", false}
	NotOpened    = Cause{"cause.not_opened", "next.RouteStopped.not_opened", false}
	WrongAccount = Cause{"cause.wrong_account", "next.RouteStopped.wrong_account", false}
	Restricted   = Cause{"cause.restricted", "next.RouteStopped", false}
	OtherAPI     = Cause{"cause.other_api", "next.RouteStopped.endpoint", false}
	BadKey       = Cause{"cause.bad_key", "next.RouteStopped.key", true}
	OtherAddress = Cause{"cause.other_address", "next.RouteStopped.other_address", true}
	AddressOrKey = Cause{"cause.address_or_key", "next.RouteStopped.address_or_key", true}
	Signature    = Cause{"cause.signature", "next.RouteStopped.key", true}
	Permission   = Cause{"cause.permission", "next.RouteStopped.permission", true}
	OtherRegion  = Cause{"cause.other_region", "next.RouteStopped.address", true}
	WrongClock   = Cause{"cause.wrong_clock", "next.RouteStopped.clock", true}
)

// lasting lists the errors that stop a route until an operator acts. The first match counts.
var lasting = []Error{
	{"isv.AMOUNT_NOT_ENOUGH", NoBalance, "cure.no_balance", false},
	{"isv.OUT_OF_SERVICE", Suspended, "cure.no_balance", false},

	{"InvalidAccessKeyId.NotFound", BadKey, "cure.wrong_id", true},
	{"InvalidAccessKeyId.Inactive", BadKey, "cure.wrong_id", true},
	{"InvalidSecurityToken", BadKey, "cure.bad_token", true},
	{"no_credentials", BadKey, "cure.no_key", false}, // The bridge's own code: the key may still come.
	{"InvalidAccessKeyId.AccessPolicyDenied", OtherAddress, "cure.other_address", true},
	{"InvalidAccessKeyId.*", AddressOrKey, "cure.address_or_key", true},
	// A node counts and stores the two rows above under this code. From the API, it means a wrong key.
	{"InvalidAccessKeyId", AddressOrKey, "cure.wrong_id", true},
	{"SignatureDoesNotMatch", Signature, "cure.wrong_secret", true},
	{"IncompleteSignature", Signature, "cure.wrong_secret", false},

	{"isp.RAM_PERMISSION_DENY", Permission, "cure.denied", false},
	{"NoPermission*", Permission, "cure.denied", false},
	{"Forbidden*", Permission, "cure.denied", false},
	{"isv.DENY_IP_RANGE", OtherRegion, "cure.other_region", true},
	{"isv.DAY_LIMIT_CONTROL", Limit, "next.RouteStopped.limit", false},
	{"isv.MONTH_LIMIT_CONTROL", Limit, "next.RouteStopped.limit", false},
	{"InvalidTimeStamp*", WrongClock, "cure.wrong_clock", false},
	{"IllegalTimestamp", WrongClock, "cure.wrong_clock", false},

	{"isv.PRODUCT_UN_SUBSCRIPT", NotOpened, "cure.not_opened", true},
	{"isv.PRODUCT_UNSUBSCRIBE", NotOpened, "cure.not_opened", true},
	{"isv.ACCOUNT_NOT_EXISTS", WrongAccount, "cure.wrong_account", true},
	{"isv.ACCOUNT_*", Restricted, "cure.restricted", false},
	{"isv.SECURITY_FROZEN_ACCOUNT", Restricted, "cure.restricted", false},
	{"InvalidVersion", OtherAPI, "cure.other_api", false},
	{"InvalidAction.NotFound", OtherAPI, "cure.other_api", false},
}

// renewable lists the errors after which a node renews its temporary key. They raise no alert.
var renewable = []Error{
	{"InvalidSecurityToken.Expired", BadKey, "cure.bad_token", true},
	{"MissingSecurityToken", BadKey, "cure.bad_token", true},
}

// Of returns the row for a code of the API, or for the shorter code that a node has stored for it.
// For other codes, it returns the zero Error and false.
func Of(code string) (Error, bool) {
	for _, e := range slices.Concat(renewable, lasting) {
		if e.covers(code) {
			return e, true
		}
	}
	return Error{}, false
}

// IsWrongKey reports whether the error blames the key itself, which is mistyped, disabled or expired.
// The other errors that refuse a key depend on the endpoint, the cloud account or the caller's address.
func (e Error) IsWrongKey() bool {
	return e.RefusesKey && slices.Contains([]Cause{BadKey, AddressOrKey, Signature}, e.Cause)
}

func (e Error) covers(code string) bool {
	if prefix, ok := strings.CutSuffix(e.Code, "*"); ok {
		return strings.HasPrefix(code, prefix)
	}
	return code == e.Code || strings.HasPrefix(code, e.Code+".")
}

// Causes returns all causes, in the order of the table.
func Causes() (causes []Cause) {
	for _, e := range lasting {
		if !slices.Contains(causes, e.Cause) {
			causes = append(causes, e.Cause)
		}
	}
	return causes
}

// Labels returns a regular expression for the label "code" of smppbridge_aliyun_calls_total. It
// matches the lasting errors that have one of the causes.
func Labels(causes ...Cause) string {
	var patterns []string
	for _, e := range lasting {
		if slices.Contains(causes, e.Cause) {
			patterns = append(patterns, strings.Replace(regexp.QuoteMeta(e.Code), `\*`, ".*", 1))
		}
	}
	return strings.Join(patterns, "|")
}
