package billing

import (
	"bytes"
	"cmp"
	"encoding/json"
	"sync"
	"time"

	"smppbridge/bridge/state"
	"smppbridge/configs"
)

// The states of a budget.
const (
	StateOK      = "ok"
	StateWarning = "warning" // the spending has reached warn_percent of the budget
	StateSpent   = "spent"
)

const defaultWarnPercent = 80

// Spending holds an ESME account's budgets and its total spending on all nodes.
type Spending struct {
	Day   Usage  `json:"day"`
	Month Usage  `json:"month"`
	State string `json:"state"`
}

// Usage is the spending of the current day or month.
type Usage struct {
	Spent  Amount `json:"spent"`
	Budget Amount `json:"budget,omitempty"` // 0 = unlimited
}

// reaches reports whether the given percentage of the budget is spent.
func (u Usage) reaches(percent int) bool {
	return u.Budget > 0 && u.Spent >= u.Budget*Amount(percent)/100
}

// String formats u for operators.
func (u Usage) String() string {
	if u.Budget == 0 {
		return u.Spent.String()
	}
	return u.Spent.String() + " of " + u.Budget.String()
}

// A Meter counts the spending of one account. Its methods may be called concurrently.
type Meter struct {
	account string
	node    string        // this node's id
	saveNow chan struct{} // wakes the goroutine that saves the meters
	logged  string        // last state that Budgets.logChanges logged

	mu      sync.Mutex // guards the fields below
	budget  configs.Budget
	byNode  map[string]totals
	records map[string][]byte // each node's encoded totals, as last loaded
	// charged is set by the first Charge. After that, this node's totals are not reloaded from
	// the store.
	charged bool
	dirty   bool   // this node's totals must be saved
	unsaved Amount // sum of the charges since the last save
}

// Spending returns the spending for the day and month of the given time.
func (m *Meter) Spending(now time.Time) Spending {
	m.mu.Lock()
	defer m.mu.Unlock()
	day, month := periodsAt(now)
	s := Spending{Day: Usage{Budget: AmountOf(m.budget.Day)}, Month: Usage{Budget: AmountOf(m.budget.Month)}, State: StateOK}
	for _, t := range m.byNode {
		s.Day.Spent += t[day]
		s.Month.Spent += t[month]
	}
	switch warn := cmp.Or(m.budget.WarnPercent, defaultWarnPercent); {
	case s.Day.reaches(100) || s.Month.reaches(100):
		s.State = StateSpent
	case s.Day.reaches(warn) || s.Month.reaches(warn):
		s.State = StateWarning
	}
	return s
}

// Spent reports whether the daily or monthly budget is spent.
func (m *Meter) Spent(now time.Time) bool { return m.Spending(now).State == StateSpent }

// Charge adds an amount to the totals for the day and month of the given time. A negative
// amount is a refund.
func (m *Meter) Charge(a Amount, at time.Time) {
	if a == 0 {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.byNode[m.node] == nil {
		m.byNode[m.node] = totals{}
	}
	day, month := periodsAt(at)
	m.byNode[m.node].add(day, a)
	m.byNode[m.node].add(month, a)
	m.charged, m.dirty = true, true
	m.unsaved += a
	// A crash loses the unsaved charges. To limit that loss, request a save when they reach 1%
	// of the budget.
	if (Usage{Spent: m.unsaved, Budget: AmountOf(cmp.Or(m.budget.Day, m.budget.Month))}).reaches(1) {
		state.Signal(m.saveNow)
	}
}

func (m *Meter) limited() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.budget.Limited()
}

func (m *Meter) setBudget(b configs.Budget) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.budget = b
}

// load parses the saved totals of a node. If the same invalid record is loaded repeatedly, only
// the first call returns an error.
func (m *Meter) load(node string, record []byte) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if node == m.node && m.charged || bytes.Equal(record, m.records[node]) {
		return nil
	}
	m.records[node] = record
	var t totals
	if err := json.Unmarshal(record, &t); err != nil {
		return err
	}
	m.byNode[node] = t
	return nil
}

// takeUnsaved returns this node's encoded totals and marks them as saved. It returns nil if the
// totals have not changed. It also returns nil for an account without a budget, unless the
// argument is true.
func (m *Meter) takeUnsaved(all bool) []byte {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.dirty || !all && !m.budget.Limited() {
		return nil
	}
	m.dirty, m.unsaved = false, 0
	record, _ := json.Marshal(m.byNode[m.node]) // encoding a map of numbers cannot fail
	return record
}

// markUnsaved makes takeUnsaved return the totals again. Call it after a failed save.
func (m *Meter) markUnsaved() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.dirty = true
}
