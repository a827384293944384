package filing

import (
	"context"
	"reflect"
	"slices"
	"strings"
	"time"

	"smppbridge/bridge/provider/aliyun"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/configs"
	"smppbridge/configs/i18n"
)

// maxFailures is the number of consecutive failed API calls that stops Filer.Templates. Only
// unanswered and throttled calls count.
const maxFailures = 3

// Templates submits drafts (proposed templates) to Alibaba Cloud for approval. It takes only
// the drafts that the user has agreed to. It first prints a plan and asks for confirmation. It
// returns an error if a draft could not be submitted. Reaching the daily quota of submissions
// is not an error.
func (f *Filer) Templates(ctx context.Context, file *drafts.File) error {
	switch {
	case f.Quota < 1 || f.ListLag < 0:
		return i18n.Errorf("--quota must be positive, and --list-lag must not be negative")
	case !f.Simulator && f.Interval < MinInterval:
		return i18n.Errorf("--interval must be at least %v, except with the simulator", MinInterval)
	case !f.Simulator && f.Website == "":
		return i18n.Errorf("the audit needs the address of your company's website: pass --website")
	}
	if err := f.checkReplaced(); err != nil {
		return err
	}
	account, err := f.Refresh(ctx, file)
	if err != nil {
		return err
	}
	steps := f.plan(&file.Content, account)
	if len(steps) > 0 {
		if f.printSchedule(&file.Content, len(steps)); !f.Confirm() {
			return errNotConfirmed
		}
	} else if !slices.ContainsFunc(file.Drafts, (*drafts.Draft).AwaitsFiling) { // Otherwise the plan has said why.
		f.say("No agreed draft is ready for filing. To agree to drafts, run `smppctl template review %s`.", f.Drafts)
	}
	postponed, err := f.fileAll(ctx, file, steps)
	if err == nil && len(steps) > 0 && slices.ContainsFunc(file.Drafts, unanswered) {
		_, err = f.Refresh(ctx, file)
	}
	if err != nil {
		return err
	}
	f.PrintStates(&file.Content)
	open := slices.DeleteFunc(slices.Clone(file.Drafts), func(d *drafts.Draft) bool { return !d.AwaitsFiling() && !unanswered(d) })
	if len(open) > postponed {
		return i18n.Errorf("%d agreed drafts were skipped, refused or not answered; see above", len(open)-postponed)
	}
	return nil
}

// checkReplaced refuses the values that were copied from a hint. A rehearsal needs no facts about
// the company, so it goes on without them.
func (f *Filer) checkReplaced() error {
	isCopied := drafts.Unreplaced.MatchString
	values := append([]string{f.Website, f.Company, f.OrganizationCode}, f.Proofs...)
	if at := slices.IndexFunc(values, isCopied); at >= 0 && !f.Simulator {
		return i18n.Errorf("%s is only a placeholder: replace it with your company's own value", values[at])
	}
	if isCopied(f.Website) {
		f.Website = ""
	}
	if isCopied(f.Company) || isCopied(f.OrganizationCode) {
		f.Company = ""
	}
	f.Proofs = slices.DeleteFunc(f.Proofs, isCopied)
	return nil
}

func unanswered(d *drafts.Draft) bool { return d.State == drafts.Filing }

// fileAll submits the planned drafts. It returns the number of drafts that are postponed
// because the daily quota is used up.
func (f *Filer) fileAll(ctx context.Context, file *drafts.File, steps []step) (postponed int, _ error) {
	for failures := 0; len(steps) > 0; {
		// Never wait longer than f.Interval, even if the saved time of the last call is in the
		// future.
		delay := min(f.Interval, file.Calls.Last.Add(f.Interval).Sub(f.now()))
		if f.quotaLeft(&file.Content) == 0 {
			if !f.Wait {
				f.say("Today's quota is used up. Run the command again after midnight (UTC+8) for the remaining %d drafts.", len(steps))
				break
			}
			f.say("Today's quota is used up. Waiting until midnight (UTC+8).")
			// Wait one extra minute, in case Alibaba Cloud's clock is behind ours.
			delay = max(delay, startOfDay(f.now()).AddDate(0, 0, 1).Sub(f.now())+time.Minute)
		}
		if err := f.sleep(ctx, delay); err != nil {
			return 0, err
		}
		err := f.fileOne(ctx, file, steps[0])
		switch code := aliyun.ErrorCode(err); {
		case err == nil:
			steps, failures = steps[1:], 0
		case code == codeQuota:
		case concernsEntry(err):
			f.say("draft %d was refused: %v", steps[0].id, explain(err))
			steps, failures = steps[1:], 0
		case uncertain(err):
			f.say("draft %d got no clear answer: %v", steps[0].id, err)
			steps, failures = steps[1:], failures+1
		case strings.HasPrefix(code, "Throttling"):
			failures++
		default:
			return 0, i18n.Errorf("draft %d: %w", steps[0].id, explain(err))
		}
		if failures == maxFailures {
			return 0, i18n.Errorf("%d calls in a row failed; run the command again later: %w", failures, err)
		}
	}
	return len(steps), nil
}

// fileOne submits one draft. It saves the drafts file before and after the API call.
func (f *Filer) fileOne(ctx context.Context, file *drafts.File, s step) error {
	if err := file.Reload(); err != nil {
		return err
	}
	d := file.Draft(s.id)
	if d == nil || !d.AwaitsFiling() || !reflect.DeepEqual(f.application(d, s.application.Signature), s.application) {
		f.say("draft %d is skipped: it was edited after the plan was printed", s.id)
		return nil
	}
	before := *d
	d.State, d.Code, d.FiledText, d.FiledAt = drafts.Filing, s.application.Code, d.Text, f.now().UTC()
	f.recordCall(&file.Content, 1)
	if err := file.Save(); err != nil {
		return err
	}
	// If the process crashes before the next Save, the draft stays in the state "filing". In
	// the next run, f.Refresh checks whether the call succeeded.
	code, order, err := f.api.FileTemplate(ctx, route, s.application)
	switch {
	case err == nil:
		d.State, d.Code, d.Order, d.Reason = drafts.InAudit, code, order, ""
		f.say("draft %d is filed as %s", d.ID, code)
	case aliyun.ErrorCode(err) == codeQuota:
		*d, file.Calls.Templates = before, f.Quota
	case !uncertain(err):
		*d = before
		file.Calls.Templates--
	}
	// Record the time again, so that f.Interval is measured from the end of the API call.
	f.recordCall(&file.Content, 0)
	if saveErr := file.Save(); saveErr != nil {
		return saveErr
	}
	return err
}

// recordCall records the time of an API call. It also adds the given number to today's count of
// submitted templates.
func (f *Filer) recordCall(c *drafts.Content, templates int) {
	c.Calls = drafts.Calls{Last: f.now().UTC(), Templates: f.filedToday(c) + templates, Simulator: f.Simulator}
}

func (f *Filer) quotaLeft(c *drafts.Content) int { return max(0, f.Quota-f.filedToday(c)) }

func (f *Filer) filedToday(c *drafts.Content) int {
	if startOfDay(c.Calls.Last).Equal(startOfDay(f.now())) {
		return c.Calls.Templates
	}
	return 0
}

func startOfDay(t time.Time) time.Time {
	year, month, day := t.In(configs.ChinaTime).Date()
	return time.Date(year, month, day, 0, 0, 0, 0, configs.ChinaTime)
}
