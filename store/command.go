package store

// A Kind identifies a type of command in the Raft log. Values are never reused. An unknown Kind
// stops the node, so that its state cannot diverge.
type Kind uint8

// The kinds of commands.
const (
	KindAccept    Kind = 1
	KindBegin     Kind = 2
	KindFinish    Kind = 3
	KindReport    Kind = 4
	KindClose     Kind = 5
	KindDelivered Kind = 6
	KindNodeUp    Kind = 7
	KindBindOpen  Kind = 8
	KindBindClose Kind = 9
	KindLead      Kind = 10
	KindPutPolicy Kind = 11
	KindPurge     Kind = 12
	KindFound     Kind = 13
	KindReplace   Kind = 14
	KindGenesis   Kind = 15
	KindNodeDown  Kind = 16
	KindRaise     Kind = 17
	KindMark      Kind = 18
	KindVerify    Kind = 19
	KindRecover   Kind = 20
	KindPut       Kind = 21
	KindIncoming  Kind = 22
	KindRewind    Kind = 23
	KindSkip      Kind = 24
	KindHold      Kind = 25

	KindFinishDetailed    Kind = 26
	KindDeliveredDetailed Kind = 27
	KindRedeliver         Kind = 28
	KindBeginDetailed     Kind = 30
	KindAudit             Kind = 31
	KindChangePolicy      Kind = 32
	KindSecondWay         Kind = 33
)

// A Command is the content of one entry in the Raft log. It contains no timestamp. The leader
// adds the timestamp when it calls Encode.
type Command interface {
	kind() Kind
	walk(*codec)
}

// A Token identifies one proposal of one node. A repeated token gets the result of the first
// proposal, so a node can safely retry a proposal whose outcome is unknown.
type Token struct {
	Node        string
	Incarnation uint64
	Seq         uint64 // ascending; starts at 1 in each incarnation
	Lowest      uint64 // lowest Seq that the node still waits for; results below it are deleted
}

// Accept stores submitted messages before their submit_sm_resp is sent. Result: AcceptResult.
type Accept struct {
	Token    Token
	Charges  [][]Charge // distinct sets of charges
	Messages []Submission
}

// A Submission is one message of an Accept. The message is accepted only if its charges exceed
// no limit.
type Submission struct {
	Message Message
	Charges int // index into Accept.Charges; -1 = none
}

// Begin records attempts that the leader is about to make. Result: BeginResult.
type Begin struct {
	Charges  [][]Charge // distinct sets of charges
	Attempts []BeginAttempt
	Detailed bool // also encode the members' Class and SignName; needs StepsVersion
}

// A BeginAttempt describes one API call.
type BeginAttempt struct {
	Route    string
	Template string // TemplateCode of the call, for DayCount; may be empty
	CallBy   int64  // Unix ms at which an unfinished attempt becomes uncertain
	Members  []BeginMember

	// Charges selects the charges for the whole call, such as the route's rate limit. It is an
	// index into Begin.Charges, or -1 for none. These charges must use different meters than
	// the members' charges.
	//
	// The call is charged once if at least one member is granted. This charge is never
	// refunded. If it would exceed a limit, no member is granted and all members stay due.
	Charges int
}

// A BeginMember is one message of a call. Begin grants it (allows it to be sent) if it is due,
// has the given revision, and its charges exceed no limit. If a charge would exceed a limit,
// the message is postponed.
//
// A message with Status.Alone is granted only if the call has no other members. If two members
// have the same phone number, only the first is granted, because reports identify members by
// phone number.
type BeginMember struct {
	Number   Number
	Revision uint32
	Phone    string
	Segments uint8 // number of segments that the provider bills, for DayCount; 0 = unknown
	Charges  int   // index into Begin.Charges; -1 = none

	// Class and SignName are set for a joined message, because these fields can be empty in the
	// stored message.
	Class, SignName string
}

// Finish records the outcomes of API calls. Result: FinishResult.
type Finish struct {
	Outcomes []Outcome
	Detailed bool // also encode Outcome.RequestID; needs StepsVersion
}

// An Outcome is the result of an attempt. It applies to all members.
type Outcome struct {
	Attempt AttemptID
	Kind    OutcomeKind
	BizID   string // set for OutcomeAccepted
	DueAt   int64  // time of the next action: the report deadline, the retry or the first query, depending on Kind
	Ending  Ending // set for OutcomeRejected
	Err     string // the err field of the receipt, for OutcomeRejected
	Code    string // the provider's code, up to 64 bytes; OutcomeRejected keeps it as Message.Code and Receipt.Code
	Alone   bool   // sets Status.Alone on the members, for OutcomeRetry and OutcomeUncertain

	RequestID string // the provider's id of the request, up to 64 bytes
}

// An OutcomeKind says how an attempt ended.
type OutcomeKind uint8

// The kinds of outcomes. The values are encoded in commands, so never reuse one.
const (
	OutcomeAccepted  OutcomeKind = 1 // the provider accepted the call
	OutcomeRejected  OutcomeKind = 2 // the provider rejected the call; its messages become final
	OutcomeRetry     OutcomeKind = 3 // the call was certainly not executed; the charges on phone numbers are refunded
	OutcomeUncertain OutcomeKind = 4 // the provider may have executed the call
)

// Report records delivery reports. Result: ReportResult.
type Report struct{ Reports []DeliveryReport }

// A DeliveryReport ends one message. The proposer looks up Number by phone number and OutId or
// BizId. Apply verifies that the attempt contains the message. A report with Number 0 has no
// match yet and is kept as an orphan for 72 h.
type DeliveryReport struct {
	Number  Number
	Attempt AttemptID // 0 when Number is 0
	OutID   string    // stored if the report is unmatched
	BizID   string    // stored if the report is unmatched
	Phone   string    // stored if the report is unmatched
	Ending  Ending
	Err     string
	Code    string // the provider's code, up to 64 bytes; kept as Message.Code and Receipt.Code
	DoneAt  int64  // time given in the report, in Unix ms
	Orphan  uint64 // id of the stored unmatched report, to delete it when the report is applied; 0 = none
}

// Found records query results for uncertain attempts. It also schedules the next poll for sent
// messages without a report. Result: FoundResult.
type Found struct{ Items []FoundItem }

// A FoundItem is the query result for one message. If neither Sent nor Retry is set, the
// outcome is still unknown and only the due time changes. For a message in StateSent, an item
// with Sent or Retry is ignored.
type FoundItem struct {
	Number   Number
	Revision uint32
	Sent     bool  // the provider has the message; it moves to StateSent
	Retry    bool  // the message moves to StateRetry, unless Sent is set
	DueAt    int64 // time of the next action
}

// Close ends messages without a delivery report, for example because they have expired or have
// no template. Result: CloseResult.
//
// EndExpired, EndDeleted and EndRejected apply only to waiting messages and parts. EndUnknown
// and EndUndeliverable also apply to sent and uncertain messages. EndExpired has no effect
// before Expires, or before the deadline of a set of parts.
type Close struct{ Items []CloseItem }

// A CloseItem ends a message if the message still has the given revision. To end an incomplete
// long message, Number must be the part that arrived first. All its parts then end together.
type CloseItem struct {
	Number   Number
	Revision uint32
	Ending   Ending
	Err      string
}

// Replace implements replace_sm for a message that waits to be sent. If a Replace and a Begin
// expect the same revision, only the first of them succeeds. Parts and joined messages cannot
// be replaced. Result: ReplaceResult.
//
// Replace copies the texts, template, class, Wants, priority, times and policy version from
// Message. It keeps the number, account, origin, addresses, phone number, AnswerBy, charges and
// Echo.
type Replace struct {
	Number   Number
	Revision uint32
	Message  Message // the whole new message
}

// Delivered removes entries from an outbox. Result: DeliveredResult.
type Delivered struct {
	Account string
	Seqs    []uint64

	Detailed bool     // also encode the following fields; needs StepsVersion
	Node     string   // the node that removes the entries
	Expired  bool     // the entries expired before they could be delivered
	Statuses []uint32 // the ESME's command_status for each of Seqs; a missing value means ESME_ROK
}

// NodeUp records that a node has started. An incarnation identifies one run of the node's
// process. NodeUp removes the binds and tokens of earlier incarnations. It takes effect only if
// Incarnation is higher than the stored value. Result: NodeUpResult.
type NodeUp struct {
	Node        string
	Incarnation uint64
}

// BindOpen records a bind if the account has fewer than Limit binds in the cluster. If the
// cluster version is at least SubmitterVersion, it also updates the field Receives of an
// existing bind. Result: BindResult.
type BindOpen struct {
	Bind  Bind
	Limit uint32 // 0 = no limit
}

// BindClose removes a bind.
type BindClose struct {
	Node        string
	Incarnation uint64
	Session     uint64
}

// Lead is the first command of a new leader. All unfinished attempts belong to an earlier
// leader, which may be down. They become uncertain and are due for a query at DueAt. A late
// Finish still applies to them.
type Lead struct {
	Node  string
	DueAt int64
}

// PutPolicy adds a policy version if Base is the current version. Result: PolicyResult.
type PutPolicy struct {
	Base   uint64
	Doc    []byte
	Author string
}

// Purge deletes up to Limit messages that became final before the time Before. It also deletes
// old attempts without open messages, and expired charges and orphans. Result: PurgeResult.
type Purge struct {
	Before int64
	Limit  uint32
}

// Genesis sets the cluster id. Every log begins with it, so that all nodes build the same
// OutIds. A second Genesis has no effect.
type Genesis struct {
	ClusterID string
	Lineage   Lineage
}

// NodeDown records that the leader has lost contact with a node, and removes the binds of that
// incarnation. The tokens stay, because the node may still be running and retry a proposal.
type NodeDown struct {
	Node        string
	Incarnation uint64
}

// Raise increases the cluster version. It is proposed when all members support the new version.
// A Raise to a lower version has no effect.
type Raise struct{ Version uint64 }

// Mark makes every node record its rolling hash, up to and including this entry.
type Mark struct{}

// Verify announces the hash that most nodes recorded at a Mark. A node with a different hash
// has diverged. Its Apply fails with ErrDiverged, and it must stop.
type Verify struct {
	Mark uint64 // index of the Mark's entry
	Hash uint64
}

// Recover begins a new epoch after the loss of a majority or the restore of a backup. The lost
// nodes may have made calls that this state does not contain. So all sequence numbers advance
// by Leap. Every message that may have been sent becomes uncertain and is due for a query at
// DueAt.
type Recover struct {
	Leap    uint64
	DueAt   int64
	Lineage Lineage // must differ from all earlier lineages
}

// Put sets and removes registry records in the order of Items. Result: PutResult.
type Put struct{ Items []PutItem }

// A PutItem sets or removes one record. It has no effect if its space or key is empty, or if it
// exceeds MaxSpace, MaxRecordKey or MaxRecordValue.
type PutItem struct {
	Space  string
	Key    string
	Value  []byte // an empty value removes the record
	Absent bool   // put the record only if it does not exist
}

// Incoming adds incoming messages to the outboxes of their accounts. Incoming messages and
// receipts get their Seq from the same counter. Result: IncomingResult.
type Incoming struct{ Items []IncomingItem }

// An IncomingItem is a message from a phone. After it is stored, items with the same Digest are
// ignored as duplicates for the next KeepFor ms.
type IncomingItem struct {
	Account      string
	Digest       [16]byte // zero disables the duplicate check
	KeepFor      int64    // ms
	Source, Dest Address  // the addresses for the deliver_sm
	ServiceType  string
	Text         string // UTF-8
	At           int64  // Unix ms at which the phone sent it; 0 = not known
}

func (*Accept) kind() Kind    { return KindAccept }
func (*Report) kind() Kind    { return KindReport }
func (*Close) kind() Kind     { return KindClose }
func (*NodeUp) kind() Kind    { return KindNodeUp }
func (*BindOpen) kind() Kind  { return KindBindOpen }
func (*BindClose) kind() Kind { return KindBindClose }
func (*Lead) kind() Kind      { return KindLead }
func (*PutPolicy) kind() Kind { return KindPutPolicy }
func (*Purge) kind() Kind     { return KindPurge }
func (*Found) kind() Kind     { return KindFound }
func (*Replace) kind() Kind   { return KindReplace }
func (*Genesis) kind() Kind   { return KindGenesis }
func (*NodeDown) kind() Kind  { return KindNodeDown }
func (*Raise) kind() Kind     { return KindRaise }
func (*Mark) kind() Kind      { return KindMark }
func (*Verify) kind() Kind    { return KindVerify }
func (*Recover) kind() Kind   { return KindRecover }
func (*Put) kind() Kind       { return KindPut }
func (*Incoming) kind() Kind  { return KindIncoming }
