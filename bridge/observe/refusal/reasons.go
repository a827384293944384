package refusal

import (
	"errors"
	"slices"

	"smppbridge/smpp"
)

// A Reason says why a submit is refused.
type Reason struct {
	Name     string      // stable identifier, which is stored and used by scripts
	Status   smpp.Status // default command_status ([Of] returns the actual one)
	Sentence string
}

// These reasons cannot be told apart by their command_status. To refuse a submit for one of
// them, build the error with [Reason.Because].
var (
	Rate             = Reason{"rate", smpp.StatusThrottled, "The client submits faster than the account's rate allows."}
	DailyQuota       = Reason{"daily_quota", smpp.StatusThrottled, "The account has used up its daily quota."}
	Cap              = Reason{"cap", smpp.StatusThrottled, "A cap of the policy is used up."}
	Budget           = Reason{"budget", smpp.StatusThrottled, "The account has used up its budget."}
	AccountPaused    = Reason{"account_paused", smpp.StatusThrottled, "An operator has paused the account."}
	TemplatePaused   = Reason{"template_paused", smpp.StatusThrottled, "An operator has paused the template."}
	Draining         = Reason{"draining", smpp.StatusThrottled, "The node is closing the session, so the client must bind again."}
	Window           = Reason{"window", smpp.StatusMsgQFul, "Too many messages of the account have no final state yet."}
	OptedOut         = Reason{"opted_out", smpp.StatusInvDstAdr, "The number has opted out."}
	DeadNumber       = Reason{"dead_number", smpp.StatusInvDstAdr, "The number was reported as nonexistent on three different days."}
	PrefixPaused     = Reason{"prefix_paused", smpp.StatusSubmitFail, "The prefix of the number is paused for the account."}
	RepeatedNumber   = Reason{"repeated_number", smpp.StatusInvDstAdr, "The request names the same number twice."}
	ListTooLarge     = Reason{"list_too_large", smpp.StatusInvNumDests, "The list is larger than a whole window, quota or cap, so that limit must be raised."}
	RefReused        = Reason{"ref_reused", smpp.StatusReplaceFail, "The number already has another text or time with this ref."}
	NumberNotAllowed = Reason{"number_not_allowed", smpp.StatusInvDstAdr, "The number has a missing or extra digit, or the template must not be sent to its country."}
	Withdrawn        = Reason{"template_withdrawn", smpp.StatusInvDftMsgID, "The provider does not have the template with these variables, or the signature."}
	AccountRemoved   = Reason{"account_removed", smpp.StatusSubmitFail, "The account is no longer in the policy."}
	SendFailed       = Reason{"send_failed", smpp.StatusSubmitFail, "The message failed while its response waited for the provider."}
)

// byStatus lists the reasons that are identified by the command_status alone.
var byStatus = []Reason{
	{"bad_number", smpp.StatusInvDstAdr, "The destination is not a valid mobile number."},
	{"no_template", smpp.StatusInvDftMsgID, "The text matches no template of the account."},
	{"bad_length", smpp.StatusInvMsgLen, "The text is too long, or its length is wrong."},
	{"bad_coding", smpp.StatusInvDCS, "The text cannot be decoded with its data_coding."},
	{"bad_schedule", smpp.StatusInvSched, "The scheduled time (schedule_delivery_time or send_at) is malformed or out of range."},
	{"bad_validity", smpp.StatusInvExpiry, "The validity (validity_period or ttl) is malformed or over."},
	{"wrong_bind", smpp.StatusInvBndSts, "The client submits on a receiver bind or after an unbind."},
	{"overloaded", smpp.StatusMsgQFul, "The queue or the disk of the bridge is full."},
	{"unavailable", smpp.StatusSysErr, "The cluster could not store the message."},
}

// badField is the reason for every other command_status. Most of those statuses name one
// invalid field of the PDU.
var badField = Reason{"bad_field", smpp.StatusInvOptParamVal, "A field of the request is malformed or not supported."}

// All returns all reasons.
func All() []Reason {
	named := []Reason{
		Rate, DailyQuota, Cap, Budget, AccountPaused, TemplatePaused, Draining, Window,
		OptedOut, DeadNumber, PrefixPaused, RepeatedNumber, ListTooLarge, RefReused, NumberNotAllowed, Withdrawn, AccountRemoved, SendFailed,
	}
	return slices.Concat(named, byStatus, []Reason{badField})
}

// A reasonError attaches a Reason to an error without changing the error's text.
type reasonError struct {
	error
	reason Reason
}

func (e *reasonError) Unwrap() error { return e.error }

// Because returns the error that refuses a submit for this reason. The cause is stored and
// shown to operators, so it must not contain an SMS text or a phone number.
func (r Reason) Because(cause error) *smpp.StatusError {
	return &smpp.StatusError{Status: r.Status, Err: &reasonError{cause, r}}
}

// Of returns the Reason for a refused submit, given its error. The Status field is the
// command_status that the client receives.
func Of(err error) Reason {
	r, status := badField, smpp.StatusOf(err, smpp.StatusSysErr)
	if named, ok := errors.AsType[*reasonError](err); ok {
		r = named.reason
	} else if i := slices.IndexFunc(byStatus, func(r Reason) bool { return r.Status == status }); i >= 0 {
		r = byStatus[i]
	}
	r.Status = status
	return r
}

// Sentences maps the name of each reason to its explanation for operators.
func Sentences() map[string]string {
	sentences := make(map[string]string)
	for _, r := range All() {
		sentences[r.Name] = r.Sentence
	}
	return sentences
}

// IsRetried reports whether the reason with this name only asks the client to submit again later.
func IsRetried(name string) bool {
	return name == Rate.Name || name == Window.Name || name == Draining.Name
}

// IsIntended reports whether the reason with this name means that the message must not be sent.
func IsIntended(name string) bool {
	switch name {
	case OptedOut.Name, DeadNumber.Name, RepeatedNumber.Name, AccountRemoved.Name,
		AccountPaused.Name, TemplatePaused.Name, PrefixPaused.Name:
		return true
	}
	return false
}
