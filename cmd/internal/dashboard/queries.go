package dashboard

import (
	"fmt"
	"strings"
)

// growth returns by how much each series of a counter has grown within the last step.
//
// increase() would miss the first event of a series, because a series with an account or an error
// code begins at 1, on each new leader again. It also misses a restart after which the counter has
// its old value. So growth takes the first of these terms that has a result:
//
//  1. The node has restarted within the step, so the whole value is new.
//  2. The series existed before the step. Its last sample counts, also if the node has died since.
//  3. Likewise, but the scrape before the step has failed. So an earlier sample of the same process counts.
//  4. The series is new, if the node was scraped without it or has just started. After five minutes
//     without a scrape, or in a new Prometheus, it can hold old events, and is left out for one step.
func growth(counter, step string) string {
	const terms = "COUNTER and on (instance) STARTED != STARTED offset STEP" +
		" or last_over_time(COUNTER[STEP]) - COUNTER offset STEP >= 0" +
		" or last_over_time(COUNTER[STEP]) - last_over_time(COUNTER[5m] offset STEP) >= 0" +
		" and on (instance) up offset STEP == 0 and on (instance) last_over_time(STARTED[STEP]) == last_over_time(STARTED[5m] offset STEP)" +
		" or last_over_time(COUNTER[STEP]) and on (instance) (max_over_time(up[5m] offset STEP) == 1 or STARTED > time() - 300)"
	return strings.NewReplacer("COUNTER", counter, "STEP", step, "STARTED", "process_start_time_seconds").Replace(terms)
}

// perInterval returns a counter's events in each interval of a graph, summed by the labels.
func perInterval(counter, labels string) string {
	return fmt.Sprintf("sum by (%s) (%s)", labels, growth(counter, "$__interval"))
}

// events is like perInterval, but omits the intervals without an event. That keeps legends short.
func events(counter, labels string) string { return perInterval(counter, labels) + " > 0" }

// within returns a counter's events in a period up to now, summed by the labels.
func within(period, counter, labels string) string {
	return sumOfSteps(period, growth(counter, statStep), labels)
}

// statStep is the step in which stat panels add up the growth of counters.
const statStep = "15s"

func sumOfSteps(period, expr, labels string) string {
	return fmt.Sprintf("sum_over_time((sum by (%s) (%s))[%s:%s])", labels, expr, period, statStep)
}

// deliveryRate returns the delivered share of the last hour's results. It is 0 if all have failed,
// and absent without a result. Like the console, it leaves out kept texts, because their copies count.
func deliveryRate(labels string) string {
	const results = `smppbridge_bridge_results_total{account=~"$account",`
	delivered := within("1h", results+`state="delivered"}`, labels)
	ended := growth(results+`state!="cancelled"}`, statStep)
	kept := growth("smppbridge_bridge_kept_results_total"+ofAccount, statStep)
	all := sumOfSteps("1h", fmt.Sprintf("%s or -1 * (%s)", ended, kept), labels)
	return fmt.Sprintf("(%s or 0 * %s) / (%[2]s > 0)", delivered, all)
}

// quantile returns a quantile of a histogram whose series start at 0. The labels must include le.
func quantile(q float64, histogram, labels string) string {
	return fmt.Sprintf("histogram_quantile(%v, sum by (%s) (rate(%s_bucket[$__rate_interval])))", q, labels, histogram)
}

func topTen(expr string) string { return "topk(10, " + expr + ")" }

// perNode returns a query whose legend begins with the label node, or with instance if that is empty.
func perNode(expr, legendSuffix string) query {
	return query{
		expr:   `label_replace(label_join(` + expr + `, "node", ";", "node", "instance"), "node", "$1", "node", ";?([^;]+).*")`,
		legend: "{{node}}" + legendSuffix,
	}
}
