package dashboard

import "fmt"

// perSecond returns a counter's rate, summed by the labels.
func perSecond(counter, labels string) string {
	return fmt.Sprintf("sum by (%s) (rate(%s[$__rate_interval]))", labels, counter)
}

// perInterval estimates a counter's events in each interval of a graph. An increase over the interval
// would miss the events between its last scrape and the next interval's first.
func perInterval(counter, labels string) string {
	return perSecond(counter, labels) + " * $__interval_ms / 1000"
}

// events is like perInterval, but omits the intervals without an event. That keeps legends short.
func events(counter, labels string) string { return perInterval(counter, labels) + " > 0" }

// within estimates a counter's events in a period up to now, summed by the labels.
func within(period, counter, labels string) string {
	return fmt.Sprintf("sum by (%s) (increase(%s[%s]))", labels, counter, period)
}

// deliveryRate returns the delivered share of the last hour's results. It is absent without a result.
func deliveryRate(labels string) string {
	const results = `smppbridge_bridge_account_results_total{account=~"$account",`
	delivered := within("1h", results+`state="delivered"}`, labels)
	all := within("1h", results+`state!="cancelled"}`, labels)
	return fmt.Sprintf("%s / (%s > 0)", delivered, all)
}

// quantile returns a quantile of a histogram whose series start at 0. The labels must include le.
func quantile(q float64, histogram, labels string) string {
	return fmt.Sprintf("histogram_quantile(%v, %s)", q, perSecond(histogram+"_bucket", labels))
}

func topTen(expr string) string { return "topk(10, " + expr + ")" }

// perNode returns a query whose legend begins with the label node, or with instance if that is empty.
func perNode(expr, legendSuffix string) query {
	return query{
		expr:   `label_replace(label_join(` + expr + `, "node", ";", "node", "instance"), "node", "$1", "node", ";?([^;]+).*")`,
		legend: "{{node}}" + legendSuffix,
	}
}
