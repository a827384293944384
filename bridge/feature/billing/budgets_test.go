package billing

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/bridge/state"
	"smppbridge/bridge/state/statetest"
	"smppbridge/configs"
	"smppbridge/store"
)

// budgetsOf returns the Budgets of a node that shares the store of base. It also returns the meter
// of the only account.
func budgetsOf(base *state.Node, id string, budget configs.Budget) (*Budgets, *Meter) {
	b := NewBudgets(state.NewNode(state.Options{ID: id, Log: base.Log, Now: base.Now, Steady: base.Steady, Store: base.Store, Cluster: base.Cluster}), nil)
	b.UsePolicy(&configs.Policy{Accounts: []configs.Account{{SystemID: "shop", Budget: budget}}})
	return b, b.Meter("shop")
}

// run starts b.Run and returns the function that stops it.
func run(t *testing.T, b *Budgets) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	go b.Run(ctx)
	synctest.Wait()
	return func() { cancel(); synctest.Wait() }
}

// wantNextLeaderSees checks the spending that another node knows when it begins to lead.
func wantNextLeaderSees(t *testing.T, node *state.Node, want string) {
	t.Helper()
	b, m := budgetsOf(node, "next", configs.Budget{Day: 100})
	err := b.PrepareLead(t.Context())
	if got := m.Spending(time.Now()).Day.Spent.String(); err != nil || got != want {
		t.Errorf("the next leader sees a spending of %s (%v), want %s", got, err, want)
	}
}

func TestNextLeaderKnowsTheSpending(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		node := statetest.NewNode(t)
		cluster := node.Cluster.(*statetest.Cluster)
		b, m := budgetsOf(node, "old", configs.Budget{Day: 100, Month: 1000})
		defer run(t, b)()
		m.Charge(AmountOf(1), time.Now()) // 1% of the budget is saved without waiting for saveInterval.
		time.Sleep(40 * time.Millisecond)
		wantNextLeaderSees(t, node, "1.00")

		cluster.Decide(func(store.Command) statetest.Fate { return statetest.Lost })
		m.Charge(AmountOf(0.5), time.Now())
		time.Sleep(time.Minute)
		cluster.Decide(nil)
		time.Sleep(2 * time.Second)
		wantNextLeaderSees(t, node, "1.50")
	})
}

// An account without a budget may get one later.
func TestSpendingWithoutABudgetIsSaved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		node := statetest.NewNode(t)
		b, m := budgetsOf(node, "old", configs.Budget{})
		stop := run(t, b)
		m.Charge(AmountOf(1), time.Now())
		time.Sleep(62 * time.Second)
		wantNextLeaderSees(t, node, "1.00")
		m.Charge(AmountOf(1), time.Now())
		stop()
		wantNextLeaderSees(t, node, "2.00")
	})
}

func TestLoadKeepsUnsavedCharges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, m := budgetsOf(statetest.NewNode(t), "n1", configs.Budget{Day: 3})
		other, its := budgetsOf(b.node, "n2", configs.Budget{})
		its.Charge(AmountOf(1), time.Now())
		other.save(t.Context(), true)
		m.Charge(AmountOf(1), time.Now())
		b.save(t.Context(), true)
		m.Charge(AmountOf(1), time.Now())
		if err := b.load(); err != nil || !m.Spent(time.Now()) {
			t.Errorf("spending after a load = %v (%v), want 3.00 of 3.00", m.Spending(time.Now()).Day, err)
		}
	})
}

func TestBudgetStatesBeginAtTheirThresholds(t *testing.T) {
	node, now := statetest.NewNode(t), time.Now()
	for _, budget := range []configs.Budget{{Day: 100, WarnPercent: 50}, {Month: 100, WarnPercent: 50}} {
		for spent, want := range map[float64]string{49.99: StateOK, 50: StateWarning, 99.99: StateWarning, 100: StateSpent} {
			_, m := budgetsOf(node, "n1", budget)
			m.Charge(AmountOf(spent), now)
			if got := m.Spending(now).State; got != want {
				t.Errorf("%v of %+v: state = %s, want %s", spent, budget, got, want)
			}
		}
	}
}
