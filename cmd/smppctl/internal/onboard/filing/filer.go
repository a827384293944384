// Package filing submits drafts (proposed templates) and SMS signatures (sender names) to
// Alibaba Cloud for approval. Submitting is called filing.
//
// Repeating a CreateSmsTemplate call would create a duplicate. A draft is therefore saved in
// the state "filing" before the call. It leaves that state when the response arrives, or when
// the template appears in the account's template list. If the template has not appeared after
// Filer.ListLag, a later run offers to file the draft again.
//
//   - filer.go: the connection and the settings
//   - plan.go: choosing the drafts and building their API requests
//   - templates.go: filing templates within the rate limit and the daily quota
//   - signature.go: filing a signature
//   - follow.go: copying audit results into the drafts file
//   - errors.go: explaining the API's errors
package filing

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"smppbridge/bridge/provider/aliyun"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/cmd/internal/wording"
	"smppbridge/configs/i18n"
)

// Alibaba Cloud sets these limits for templates that are filed through the API.
const (
	DailyQuota  = 100
	MinInterval = 30 * time.Second
)

const route = "filing"

var errNotConfirmed = i18n.Errorf("not confirmed; nothing was filed")

// A Filer files templates and signatures in one Alibaba Cloud account. Set its fields, then call
// Connect.
type Filer struct {
	Endpoint  string
	Keys      aliyun.Credentials // optional for the simulator
	Simulator bool               // the endpoint is the simulator, which uses plain HTTP

	Quota    int           // maximum number of templates per day (UTC+8)
	Interval time.Duration // minimum time between two template submissions
	ListLag  time.Duration // maximum time until the API lists a newly filed template or signature
	Wait     bool          // wait for the next day when the quota is used up

	Website          string   // company website, which Alibaba Cloud's auditor checks
	Company          string   // company that owns any phone numbers written in the templates
	OrganizationCode string   // the company's Chinese registration number (unified social credit code)
	CompanyReason    string   // why Company is not the company of the signature's qualification
	Proofs           []string // uploaded proofs that the recipients agreed to promotions

	// Drafts and Flags complete the commands that the output proposes. They are the file's name and
	// the flags for the API, as a shell needs them. Each flag has a space before it.
	Drafts, Flags string

	Out     io.Writer
	Words   *wording.Language // of the output; nil means English
	Confirm func() bool       // callback that asks the user to confirm the printed plan

	api   *aliyun.Client
	now   func() time.Time
	after func(time.Duration) <-chan time.Time
}

// Connect prepares the client. It does not contact the API.
func (f *Filer) Connect() (err error) {
	keys := f.Keys
	switch {
	case f.Simulator && strings.Contains(strings.ToLower(f.Endpoint), "aliyuncs.com"):
		err = i18n.Errorf("--plain needs the simulator's --endpoint")
	case keys != nil:
	case f.Simulator:
		keys, err = aliyun.Static("sim-key", "sim-secret", "")
	default:
		err = i18n.Errorf("filing uses its own AccessKey, which the nodes should not have: pass --key-file")
	}
	if err != nil {
		return err
	}
	f.now, f.after = time.Now, time.After
	f.api, err = aliyun.New(aliyun.Config{Routes: []aliyun.Route{
		{Name: route, Endpoint: f.Endpoint, Plain: f.Simulator, Credentials: keys, Workers: 1, Timeout: 30 * time.Second}}})
	return err
}

// checkEndpoint ensures that a drafts file is used with only one service: the simulator or
// Alibaba Cloud. The file stores template codes, which are valid only at the service that
// issued them.
func (f *Filer) checkEndpoint(c *drafts.Content) error {
	switch {
	case c.Calls.Last.IsZero() || c.Calls.Simulator == f.Simulator:
		return nil
	case f.Simulator:
		return i18n.Errorf("this file was filed at Alibaba Cloud; it cannot be used with the simulator")
	}
	return i18n.Errorf("this file holds the simulator's codes; remove them with `smppctl template file --end-rehearsal FILE`")
}

// EndRehearsal resets a drafts file after a trial run with the simulator. It removes the
// template codes and approval results. The texts and the user's decisions are kept.
func EndRehearsal(file *drafts.File) error {
	if !file.Calls.Simulator {
		return i18n.Errorf("this file was not filed at the simulator; nothing was changed")
	}
	file.Calls = drafts.Calls{}
	for _, d := range file.Drafts {
		d.State, d.Code, d.Order, d.FiledText, d.Reason, d.FiledAt = drafts.Unfiled, "", "", "", "", time.Time{}
	}
	for _, s := range file.Signatures {
		s.State, s.Order, s.Reason, s.FiledAt = drafts.Unfiled, "", "", time.Time{}
	}
	return file.Save()
}

func (f *Filer) sleep(ctx context.Context, d time.Duration) error {
	if d > 0 {
		select {
		case <-f.after(d):
		case <-ctx.Done():
		}
	}
	if ctx.Err() != nil {
		return i18n.Errorf("interrupted; run the command again to continue")
	}
	return nil
}

func (f *Filer) words() *wording.Language {
	return cmp.Or(f.Words, wording.Languages()[wording.English])
}

// say prints a message on one line. It escapes any line breaks in the message.
func (f *Filer) say(format string, args ...any) {
	fmt.Fprintln(f.Out, strings.ReplaceAll(f.words().Sprintf(format, args...), "\n", `\n`))
}
