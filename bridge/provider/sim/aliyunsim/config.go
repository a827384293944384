package aliyunsim

import (
	"log/slog"
	"net/http"
	"time"
)

// A Config configures a Server. Only Accounts is required.
type Config struct {
	// Accounts lists the simulated Alibaba Cloud accounts.
	Accounts []Account
	// International simulates Alibaba Cloud's international SMS API (Dysmsapi 2018-05-01)
	// instead of the API for China.
	International bool
	// ReportURL receives the delivery reports. If it is empty, reports are not pushed.
	// SetReportURL changes it.
	ReportURL string
	// Reports configures when and how delivery reports are pushed.
	Reports ReportConfig
	// Queues configures the accounts' message queues.
	Queues QueueConfig
	// IncomingURL receives the messages that phones send. If it is empty, these messages are
	// not pushed. SetIncomingURL changes the URL.
	IncomingURL string
	// Incoming configures how incoming messages are pushed.
	Incoming IncomingConfig
	// SkipURLCheck disables the GET request that checks a callback URL.
	SkipURLCheck bool
	// Outcomes maps phone number suffixes to the outcomes of messages. The longest matching
	// suffix wins. Without a match, a message is DELIVERED.
	Outcomes map[string]Outcome
	// Filing configures the quotas and the review for new templates and SMS signatures (sender
	// names).
	Filing FilingConfig
	// Limits holds the rate limits per phone number.
	Limits Limits
	// QPS maps an action to the number of calls per second that an account may make. The key
	// "*" matches all unlisted actions. A negative number means no limit. The default is
	// Alibaba Cloud's published quota.
	QPS map[string]int
	// Partial applies when the Server rejects one of several phone numbers in an API call. If
	// Partial is true, the Server sends to the other numbers and then returns the error.
	// Otherwise it sends nothing. The behaviour of the real API is unknown.
	Partial bool

	// NoOutIDs leaves the OutId out of all rows of QuerySendDetails and all delivery reports.
	NoOutIDs bool
	// NoBatchOutIDs does the same, but only for the messages of SendBatchSms.
	NoBatchOutIDs bool

	// NightCode is the error code that rejects marketing messages between 20:00 and 8:00
	// (UTC+8). If it is empty, marketing messages are accepted at any time.
	NightCode string
	// DetailLag is the delay before a sent message appears in QuerySendDetails.
	DetailLag time.Duration
	// LedgerLimit is the maximum size of the ledger, which is the list of sent messages. Zero
	// means no limit.
	LedgerLimit int
	// NonceLimit limits the memory for detecting replayed requests. The Server stores request
	// nonces in groups that expire together. It starts a new group every five minutes, or when
	// the current group has NonceLimit nonces. The default is 1,048,576.
	NonceLimit int
	// IdleTimeout is how long an idle connection stays open; 0 means no limit.
	IdleTimeout time.Duration
	// ForgetAfter is the idle time after which Run resets the next request on a connection, as the
	// real gateways do. The default is 10 s. A negative value means never.
	ForgetAfter time.Duration
	// TLS makes Run serve HTTPS with a self-signed certificate. See Server.Certificate.
	TLS bool
	// Seed seeds the random choice of faults, so that a run can be repeated.
	Seed uint64
	// Faults lists the initial injected faults. SetFaults replaces them.
	Faults Faults
	// Now provides the time for timestamps, rate limits and the ledger. It defaults to
	// time.Now. Timers, such as the delay before a report is pushed, always use the real clock.
	Now func() time.Time
	// AnyTime disables the check of request timestamps. Use it when the client's clock differs
	// from Config.Now.
	AnyTime bool
	// Transport sends the HTTP requests to the callback URLs. If it is nil, the Server creates
	// a transport.
	Transport http.RoundTripper
	// Log receives errors; nil discards them. Texts and phone numbers are never logged.
	Log *slog.Logger

	// RealisticTiming draws the latencies, and the late and missing reports, that [Config.Realistic] describes.
	RealisticTiming bool
}

// An Account is a customer of Alibaba Cloud.
type Account struct {
	Name      string     `json:"name"`
	Keys      []Key      `json:"keys"`
	Signs     []Sign     `json:"signs"`
	Templates []Template `json:"templates"`
	// Qualifications lists the companies that the account may request SMS signatures for.
	Qualifications []Qualification `json:"qualifications,omitempty"`
	// ReportQueue and UpQueue are the names of optional message queues. If ReportQueue is set,
	// the account's delivery reports go there instead of to ReportURL. UpQueue gets the
	// account's incoming messages.
	ReportQueue string `json:"report_queue,omitempty"`
	UpQueue     string `json:"up_queue,omitempty"`
	// GlobeQueue gets the China site's reports for numbers abroad, as does a ReportQueue whose
	// name ends in GlobeSmsReport. These queues get no other reports.
	GlobeQueue string `json:"globe_queue,omitempty"`
	// QPS overrides Config.QPS for this account.
	QPS map[string]int `json:"qps,omitempty"`
}

// A Key is an AccessKey of an account. With a SecurityToken, it represents temporary
// credentials.
type Key struct {
	ID            string    `json:"id"`
	Secret        string    `json:"secret"`
	SecurityToken string    `json:"security_token,omitempty"`
	Expires       time.Time `json:"expires,omitzero"` // when the SecurityToken expires; zero means never
	Inactive      bool      `json:"inactive,omitempty"`
}

// A Status is the result of Alibaba Cloud's review of an SMS signature or template. The values
// are those that QuerySmsSignList and QuerySmsTemplateList return.
type Status string

// These are the review states. An empty Status is treated as StatusPass.
const (
	StatusInit    Status = "AUDIT_STATE_INIT"
	StatusPass    Status = "AUDIT_STATE_PASS"
	StatusNotPass Status = "AUDIT_STATE_NOT_PASS"
	StatusCancel  Status = "AUDIT_STATE_CANCEL"
)

func (s Status) approved() bool { return s == "" || s == StatusPass }

// A Sign is an SMS signature: the sender name at the start of a message.
type Sign struct {
	Name     string `json:"name"`
	Status   Status `json:"status,omitempty"`
	CodeOnly bool   `json:"code_only,omitempty"` // valid only with templates of TypeCode
}

// A TemplateType is the kind of a template. Its values match the API's OuterTemplateType.
type TemplateType int

// These are the template types.
const (
	TypeCode          TemplateType = 0
	TypeNotice        TemplateType = 1
	TypePromotion     TemplateType = 2
	TypeInternational TemplateType = 3
)

// A Template is a message text with variables. Only approved templates can be used for sending.
type Template struct {
	Code    string       `json:"code"`
	Name    string       `json:"name,omitempty"`
	Content string       `json:"content"` // text with placeholders such as ${code}
	Type    TemplateType `json:"type"`
	Status  Status       `json:"status,omitempty"`
	// Variables holds the rules for the variables. A variable without a rule accepts 1 to 35
	// characters.
	Variables map[string]Variable `json:"variables,omitempty"`
	// Unlimited disables the rate limits per phone number, for development and benchmarks.
	// Alibaba Cloud has no such templates.
	Unlimited bool `json:"unlimited,omitempty"`
	// MaxContent is the maximum length of signature plus text; 0 means 500 characters.
	MaxContent int `json:"max_content,omitempty"`
}

// A Variable is the rule for the values of a template's variable.
type Variable struct {
	// Attribute is the kind of value that the variable accepts. If it is empty or AttributeAny,
	// the value needs no particular format.
	Attribute string `json:"attribute,omitempty"`
	Min       int    `json:"min,omitempty"` // minimum length in characters; 0 means the attribute's, or 1
	Max       int    `json:"max,omitempty"` // maximum length in characters; 0 means the attribute's, or 35
}

// These are values of Variable.Attribute. The API's other attributes, such as "name", are checked too.
const (
	AttributeNumberCaptcha = "numberCaptcha"        // 4 to 6 digits
	AttributeCharacters    = "characterWithNumber2" // 4 to 6 letters or digits
	AttributePhone         = "phone_number2"        // digits and hyphens
	AttributeMoney         = "money"                // digits and an optional decimal point
	// AttributeAny accepts any text, including emoji and URLs. The real API has no such
	// attribute.
	AttributeAny = "any"
)

// An Outcome is a configured result for a message.
type Outcome struct {
	// Code is an optional error code. The API returns it with HTTP status 200 and does not send
	// the message.
	Code string `json:"code,omitempty"`
	// ErrCode is the err_code of the report; empty means DELIVERED.
	ErrCode string `json:"err_code,omitempty"`
	// NoReport means that the message never gets a delivery report.
	NoReport bool `json:"no_report,omitempty"`
}

// Limits caps the number of messages to one phone number in mainland China. Zero selects
// Alibaba Cloud's published limit, and a negative number means no limit. The minute and hour
// counters reset at each full minute and hour. The daily limit covers the last 24 hours.
type Limits struct {
	Off        bool // disables all limits
	CodeMinute int  // one-time codes per signature and minute; default 1
	CodeHour   int  // one-time codes per signature and hour; default 5
	CodeDay    int  // one-time codes per signature and day; default 10
	CodeAll    int  // one-time codes per day from all signatures and accounts; default 40
	OtherDay   int  // notices or promotions per signature, template and day; default 50
}

// ReportConfig configures when and how delivery reports are pushed.
type ReportConfig struct {
	Delay   time.Duration // time from the API call to the delivery report
	Jitter  time.Duration // maximum random time added to Delay
	Batch   int           // maximum number of reports per POST; 0 means 100
	Window  time.Duration // how long a batch waits for more reports; 0 means 50 ms
	Timeout time.Duration // timeout of one POST; 0 means PushTimeout
	Workers int           // number of concurrent POSTs; 0 means 4
	// Retries lists the delays before the retries of a failed push; nil means 1, 5 and 10
	// minutes. The batch is dropped after the last retry.
	Retries []time.Duration
}

func (c Config) withDefaults() Config {
	if c.Now == nil {
		c.Now = time.Now
	}
	if c.Log == nil {
		c.Log = slog.New(slog.DiscardHandler)
	}
	if c.NonceLimit == 0 {
		c.NonceLimit = 1 << 20
	}
	c.Limits = c.Limits.withDefaults()
	if c.International && c.Reports.Retries == nil {
		c.Reports.Retries = []time.Duration{time.Minute, 5 * time.Minute}
	}
	c.Reports = c.Reports.withDefaults()
	c.Incoming = c.Incoming.withDefaults()
	c.Queues = c.Queues.withDefaults()
	return c
}

func (l Limits) withDefaults() Limits {
	for _, f := range []struct {
		field *int
		value int
	}{{&l.CodeMinute, 1}, {&l.CodeHour, 5}, {&l.CodeDay, 10}, {&l.CodeAll, 40}, {&l.OtherDay, 50}} {
		if *f.field == 0 {
			*f.field = f.value
		}
	}
	return l
}

func (r ReportConfig) withDefaults() ReportConfig {
	if r.Batch == 0 {
		r.Batch = 100
	}
	if r.Window == 0 {
		r.Window = 50 * time.Millisecond
	}
	if r.Timeout == 0 {
		r.Timeout = PushTimeout
	}
	if r.Workers == 0 {
		r.Workers = 4
	}
	if r.Retries == nil {
		r.Retries = pushRetries()
	}
	return r
}

// DevConfig returns a configuration for development. `smppbridged dev` and the demo use it, and
// it is the default of the aliyunsim command. It also suits load tests: it has no API rate
// limit, and LedgerLimit bounds its memory use.
func DevConfig() Config {
	return Config{
		Accounts: []Account{{
			Name:  "dev",
			Keys:  []Key{{ID: "sim-key", Secret: "sim-secret"}},
			Signs: []Sign{{Name: "阿里云测试"}, {Name: "速通银行"}},
			Templates: []Template{
				{Code: "SMS_100000001", Name: "登录验证码", Type: TypeCode,
					Content:   "您的验证码是${code}，5分钟内有效，请勿泄露。",
					Variables: map[string]Variable{"code": {Attribute: AttributeNumberCaptcha}}},
				{Code: "SMS_100000002", Name: "发货通知", Type: TypeNotice,
					Content: "尊敬的${name}，您的订单${order}已发货，请注意查收。"},
				{Code: "SMS_100000003", Name: "任意内容", Type: TypeNotice, Content: "${content}",
					Variables: map[string]Variable{"content": {Attribute: AttributeAny, Max: 1000}},
					Unlimited: true, MaxContent: 1100},
				{Code: "SMS_100000004", Name: "动账通知", Type: TypeNotice,
					Content: "您的账户于${time}支出${amount}元，余额${balance}元。"},
			},
			Qualifications: []Qualification{{ID: 10001, Company: "速通银行股份有限公司"}},
		}},
		QPS:         map[string]int{"*": -1},
		LedgerLimit: 1 << 20,
		Reports:     ReportConfig{Delay: 300 * time.Millisecond, Window: 50 * time.Millisecond},
	}
}
