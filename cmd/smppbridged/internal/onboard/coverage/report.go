package coverage

import (
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/cmd/internal/onboard/check"
	"smppbridge/cmd/internal/onboard/drafts"
)

// A Report describes an account's texts. It has customers' data, and must not be logged.
type Report struct {
	Texts  int
	Counts map[Outcome]int // their sum is Texts
	// These maps count texts that would be sent. Reworded has those that arrive with any change,
	// by template. Unconfirmed has those with an unknown registration at a carrier, by signature.
	Reworded, Unconfirmed map[string]int

	Groups     []*Group
	Added      []Added // the templates that would send texts, the most used first
	Unlisted   int     // number of texts whose groups were too small to be listed
	Left       []Left  // the texts without template or draft, the most frequent first
	Estimated  bool    // the numbers are extrapolated from a sample
	Unsearched int     // number of texts without a draft, among which a rare kind can have been missed
	Batch      Batch
	Listed     time.Time // when Alibaba Cloud's lists were fetched, or zero if the node has none
}

// An Added is a template that the account has, with the number of texts that it would send.
type Added struct {
	Template *Template
	Texts    int
	SignName string  // the signature of one of these texts
	Change   *Change // nil if phones get all these texts as they are
}

// An Outcome says what would happen to a text today, if it went to a mainland number.
type Outcome string

// These are the outcomes.
const (
	Sent       Outcome = "sent"       // with a template of its own
	Fallback   Outcome = "fallback"   // sent with a template for any text
	Unsure     Outcome = "unsure"     // accepted, but there is a reason to doubt that Alibaba Cloud sends it
	Waiting    Outcome = "waiting"    // its template must be filed, approved or added
	Blocked    Outcome = "blocked"    // by its signature or the policy
	Impossible Outcome = "impossible" // no template can carry it
	Rare       Outcome = "rare"       // it has neither a template nor a draft
)

// count counts a text that needs a cure.
func (r *Report) count(o Outcome, m *member) {
	if m.fallback {
		o = Fallback
	}
	r.Counts[o] += m.count
}

// A Cause says why the texts of a group cannot be sent with a template of their own.
type Cause string

// These are the values of Group.Cause.
const (
	Approved     Cause = "approved"      // Template is approved, but the account cannot use it
	Twin         Cause = "twin"          // the same for numbers abroad; the texts are counted elsewhere
	Near         Cause = "near"          // Template nearly matches
	KindRefuses  Cause = "kind"          // only the policy's rule for a variable of Template is in the way
	BadValue     Cause = "bad_value"     // no variable takes a value of this length
	Link         Cause = "link"          // the texts have web addresses, and no draft fits them
	NoTemplate   Cause = "no_template"   // no template is near
	BadCharacter Cause = "bad_character" // a value has a web address, an emoji or the like
	NoSignature  Cause = "no_signature"  // neither the texts nor the account name a signature
	BadSignature Cause = "signature"     // the account cannot use Signature
	CodesOnly    Cause = "codes_only"    // Signature is for one-time codes, and the template is not
	Unregistered Cause = "unregistered"  // a carrier does not deliver Signature
	Withdrawn    Cause = "withdrawn"     // the account has Template, but Alibaba Cloud does not send it
	OnlyAbroad   Cause = "only_abroad"   // the account has Template, but it is not for the mainland
	NoRoute      Cause = "no_route"      // no route takes Template with the texts' signature
	NoValue      Cause = "no_value"      // the approved text has Variable, and the policy's text does not
	BadCode      Cause = "bad_code"      // the policy accepts a code in Variable that Alibaba Cloud refuses
	OddAmount    Cause = "odd_amount"    // Variable has commas or a sign, and may have the attribute money
	LongValue    Cause = "long_value"    // Variable is longer than Alibaba Cloud usually allows
	OddSymbol    Cause = "odd_symbol"    // a value has a symbol that Alibaba Cloud may refuse
)

func (c Cause) isAboutSignature() bool {
	return c == BadSignature || c == CodesOnly || c == Unregistered
}

// A Group holds texts that have the same cure.
type Group struct {
	Cause     Cause
	Outcome   Outcome // of the texts that no fallback template sends
	Texts     int
	Fallback  int       // number of texts that a fallback template sends
	Example   string    // one of the texts, masked; empty if the draft is a real text
	Template  *Template // the one that Cause names, or nil
	Variable  string    // the one that Cause names
	Mismatch  error     // why Template does not match the example; it is masked, and can be translated
	Signature Signature // the one that Cause names, or that of a draft

	Offer      *Offer // for Approved and Twin
	OtherOffer *Offer // the second choice, if the attribute of an overfilled variable decides

	Draft *drafts.Draft             // if there are enough similar texts, or if a variant of Template takes them
	Whole *drafts.Draft             // the whole text as a notice, if Draft or Offer keeps only its code
	Filed *provider.CatalogTemplate // filed for the texts, but unapproved or with other variables

	Editing *Editing // of Draft

	members  []*member
	verbatim bool // its wording was drafted from identical texts, so a mask would hide no name
}

func (g *Group) outcome() Outcome {
	if g.Draft != nil && check.Unsendable(g.Draft) != nil {
		return Impossible
	}
	if g.Draft != nil {
		return Waiting
	}
	switch g.Cause {
	case OddAmount, LongValue, OddSymbol:
		return Unsure
	case KindRefuses, NoSignature, BadSignature, CodesOnly, Unregistered, NoRoute, NoValue:
		return Blocked
	case BadValue, BadCharacter, Link:
		return Impossible
	case Near:
		return Rare
	}
	return Waiting
}
