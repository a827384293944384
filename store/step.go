package store

// A StepKind says what happened to a message.
type StepKind uint8

// The kinds of steps. The values are stored, so never reuse one.
const (
	StepAccepted StepKind = 1 // a message, a part or a joined message was created
	StepCall     StepKind = 2 // an attempt began
	StepAnswer   StepKind = 3 // the outcome of an attempt was recorded; it may follow StepEnded
	StepChange   StepKind = 4 // any other change; see Reason
	StepEnded    StepKind = 5 // the message became final
	StepReceipt  StepKind = 6 // the receipt left the outbox
)

// String returns the name that operators see.
func (k StepKind) String() string {
	return nameOf(uint8(k), "accepted", "call", "answer", "change", "ended", "receipt")
}

// A Reason is the cause of a StepChange.
type Reason uint8

// The reasons. The values are stored, so never reuse one.
const (
	ReasonLimit     Reason = 1  // a limit was reached, so the message waits until DueAt
	ReasonLeader    Reason = 2  // the leader changed during the call
	ReasonFound     Reason = 3  // a query found the message at the provider
	ReasonRetry     Reason = 4  // an uncertain message will be sent again
	ReasonReplaced  Reason = 5  // a replace_sm changed the message; the step contains the new fields
	ReasonHeld      Reason = 6  // Recover or Hold: an unknown call may have sent the message
	ReasonJoined    Reason = 7  // the part was joined into the message Step.Whole
	ReasonPart      Reason = 8  // another part arrived, so the timeout for the missing parts moved to DueAt
	ReasonClock     Reason = 9  // a Rewind corrected the message's times; see Step.OldAcceptedAt
	ReasonRedeliver Reason = 10 // the receipt entered the outbox again

	ReasonSecondWay       Reason = 11 // the second SMS, Step.Partner, was created
	ReasonSecondOf        Reason = 12 // this message is the second SMS of Step.Partner
	ReasonSecondDelivered Reason = 13 // the delivery of the second SMS became the client's result
)

// String returns the name that operators see.
func (r Reason) String() string {
	return nameOf(uint8(r), "limit", "new_leader", "found", "retry", "replaced", "held", "joined", "next_part", "clock", "redeliver",
		"second_way", "second_of", "second_delivered")
}

// A ReceiptResult says why a receipt was removed from its outbox. It is 0 if the cluster
// version is below StepsVersion.
type ReceiptResult uint8

// The results. The values are stored, so never reuse one.
const (
	ReceiptDelivered ReceiptResult = 1
	ReceiptRefused   ReceiptResult = 2 // the ESME answered with an error
	ReceiptExpired   ReceiptResult = 3
)

// String returns the name that operators see, or "" for 0.
func (r ReceiptResult) String() string { return nameOf(uint8(r), "delivered", "refused", "expired") }

// nameOf returns names[v-1], or "" if v is out of range.
func nameOf(v uint8, names ...string) string {
	if v == 0 || int(v) > len(names) {
		return ""
	}
	return names[v-1]
}

// A Step is one event in the life of a message. All nodes report the same steps for a log
// entry. Times are in Unix ms.
//
// Every step has the fields from Kind to State. For the other fields, the comments list the
// kinds of steps that set them.
type Step struct {
	Kind       StepKind
	Index      uint64 // index of the entry in the Raft log
	At         int64
	Number     Number
	AcceptedAt int64
	State      State // the message's state after the step

	// These fields describe the message. They are set if Describes returns true.
	Account       string
	Phone         string
	Class         string // also set in the StepCall of a joined message
	SignName      string // also set in the StepCall of a joined message
	TemplateCode  string // also set in StepCall; empty for a joined message before its first call
	PolicyVersion uint64
	Shape         Shape
	Head          Number // first message of the submit_multi, which provides the message_id; 0 = this message
	Part, Parts   uint8  // position of the part and total number of parts; a joined message sets only Parts
	Whole         Number // for a part: its joined message, or 0; also set in every StepChange

	Node         string   // StepAccepted, StepReceipt
	Digest       [16]byte // StepAccepted
	Text, Params string   // StepAccepted, ReasonReplaced: only if enabled in ReportSteps; encoded like Message.Text
	DataCoding   uint8    // StepAccepted, ReasonReplaced

	Attempt  AttemptID // StepCall, StepAnswer, StepEnded; 0 = the message had no attempt
	OutID    string    // StepCall
	Route    string    // StepCall, StepEnded
	Segments uint8     // StepCall, StepEnded: number of SMS segments of the message in that attempt
	Tries    uint8     // StepCall, StepEnded: number of attempts so far
	CalledAt int64     // StepEnded: start time of the attempt
	Sent     bool      // StepEnded: the provider is known to have accepted the message

	Outcome   OutcomeKind // StepAnswer
	RequestID string      // StepAnswer
	BizID     string      // StepAnswer, StepEnded
	Err       string      // StepAnswer, StepEnded: the err field of the receipt
	Code      string      // StepAnswer, StepEnded: the provider's code
	DueAt     int64       // StepAccepted, StepAnswer, StepChange: time of the next action; 0 = none

	Reason        Reason // StepChange
	OldAcceptedAt int64  // ReasonClock: AcceptedAt of the message's earlier steps
	Partner       Number // the three reasons about a second SMS; they also set Shape

	Ending  Ending // StepEnded
	DoneAt  int64  // StepEnded: Status.DoneAt
	Refused bool   // StepEnded: Status.Refused
	Queued  bool   // StepEnded: a receipt was added to the outbox

	Result        ReceiptResult // StepReceipt
	CommandStatus uint32        // StepReceipt with ReceiptRefused
}

// Describes reports whether the step has the fields from Account to Whole.
func (s *Step) Describes() bool {
	return s.Kind == StepAccepted || s.Kind == StepEnded || s.Reason == ReasonReplaced || s.Reason == ReasonClock
}

// A StepBatch holds the steps of consecutive log entries that have the same Lineage. Each node
// decides when to commit, so the batch boundaries differ between nodes. After a crash, a batch
// can repeat steps of earlier batches. Use Step.Index to skip the repeated steps.
type StepBatch struct {
	Lineage Lineage // zero before Genesis

	// Previous is the lineage of the entry before First. It differs from Lineage if the batch
	// begins with a Genesis or a Recover.
	Previous Lineage

	// First and Last are the range of log indexes in the batch. The range normally starts right
	// after the previous batch. There is a gap if entries were applied without reporting steps,
	// for example by restoring a snapshot.
	First, Last uint64

	From, Until int64  // the state clock before First and after Last
	Steps       []byte // the encoded steps, possibly none; see the methods Add and All
}

// stepsReporter holds the arguments of ReportSteps, and a buffer that all commits share.
type stepsReporter struct {
	sampler StepSampler // nil = none; see SampleSteps

	write  func(*StepBatch) error
	texts  bool
	buffer []byte
}

// ReportSteps registers a callback that receives the steps before each commit. The callback
// runs even if the commit has no steps. If a commit changes the lineage, the callback runs once
// for each lineage. If it fails, nothing is committed and the store applies no further entries.
// If the argument "texts" is true, the steps include Text and Params.
//
// The callback must not retain the batch or its Steps, and must not change the store. Call
// ReportSteps before the first Stage, because a transaction that is already open reports no
// steps.
func ReportSteps(s *Store, texts bool, write func(*StepBatch) error) {
	s.turn.Lock()
	defer s.turn.Unlock()
	s.steps = &stepsReporter{write: write, texts: texts}
}
