// Package dashboard is the source of configs/dashboard.json, which "make manual" writes.
//
// No test has Grafana to draw the file. So it uses only stat and timeseries panels with their
// common options, and all options are set in one place. "make monitoring-test" runs the queries.
//
//	panels.go   the rows and their panels
//	queries.go  builds their PromQL
//	grafana.go  turns the panels into Grafana's JSON
package dashboard

import (
	"bytes"
	"encoding/json"
	"fmt"
)

// A row is a titled group of panels.
type row struct {
	title     string
	collapsed bool
	panels    []panel
}

// A style says how a panel shows its queries.
type style int

const (
	lines    style = iota // a graph of levels or rates
	bars                  // a graph of the events in each interval, stacked
	headline              // a small stat panel
	list                  // a wide stat panel, with a tile for each series
)

// A panel is a graph or a stat panel. The fields from colors on apply only to stat panels.
type panel struct {
	style                    style
	title, unit, description string
	queries                  []query
	seriesColors             []seriesColor // only for a graph

	colors  []threshold
	noValue string            // shown if the queries return nothing
	words   map[string]string // shown in place of values
}

// A query is a PromQL expression, with the legend of its series.
type query struct {
	expr, legend string
	colors       []threshold // replaces the panel's colors; needs a constant legend
}

// A threshold gives a color to the values that are at least as high.
type threshold struct {
	from  float64
	color string
}

// A seriesColor gives a fixed color to the series with a legend. By default, Grafana makes the first
// series green, even if it counts failures.
type seriesColor struct{ matcher, legend, color string }

func named(legend, color string) seriesColor { return seriesColor{"byName", legend, color} }

func endingIn(word, color string) seriesColor { return seriesColor{"byRegexp", ".* " + word, color} }

type object = map[string]any

const gridWidth = 24

// minStep is the shortest interval of a graph. As a query's minimum step, it also makes
// $__rate_interval long enough for a Prometheus that scrapes only once a minute.
const minStep = "1m"

// JSON returns the content of configs/dashboard.json.
func JSON() ([]byte, error) {
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	err := encoder.Encode(object{
		"uid": "smppbridge", "title": "smppbridge", "tags": []string{"smpp", "sms"},
		"description":   "Is the gateway working, and for whom?",
		"schemaVersion": 39, "version": 1, "editable": true, "graphTooltip": 1,
		"time": object{"from": "now-3h", "to": "now"}, "timezone": "", "refresh": "30s",
		"annotations": object{"list": []object{}},
		"templating":  object{"list": variables()},
		"panels":      layOut(rows()),
	})
	if err != nil {
		return nil, fmt.Errorf("encode the dashboard: %w", err)
	}
	return text.Bytes(), nil
}

func datasource() object { return object{"type": "prometheus", "uid": "${datasource}"} }

func variables() []object {
	return []object{
		{"name": "datasource", "label": "Data source", "type": "datasource", "query": "prometheus", "refresh": 1, "hide": 0},
		{
			"name": "account", "label": "Account", "type": "query", "datasource": datasource(),
			"query":   "label_values(smppbridge_bridge_account_binds, account)",
			"refresh": 2, "sort": 1, "hide": 0, "multi": true, "includeAll": true, "allValue": ".*",
			"current": object{"text": "All", "value": "$__all"},
		},
	}
}

// layOut numbers the panels and places them from left to right. Grafana expects the panels of a
// collapsed row inside that row, and those of an open row after it.
func layOut(rows []row) (all []object) {
	var id, top int
	for _, r := range rows {
		id++
		head := object{"id": id, "type": "row", "title": r.title, "collapsed": r.collapsed, "panels": []object{}}
		head["gridPos"] = object{"x": 0, "y": top, "w": gridWidth, "h": 1}
		all = append(all, head)
		top++

		var members []object
		x, y, bottom := 0, top, top
		for _, p := range r.panels {
			width, height := p.size()
			if x+width > gridWidth {
				x = 0
				y = bottom
			}
			id++
			member := p.object()
			member["id"] = id
			member["gridPos"] = object{"x": x, "y": y, "w": width, "h": height}
			members = append(members, member)
			x += width
			bottom = max(bottom, y+height)
		}
		if r.collapsed {
			head["panels"] = members
		} else {
			all = append(all, members...)
			top = bottom
		}
	}
	return all
}

func (p panel) size() (width, height int) {
	if p.style == headline {
		return 3, 5
	}
	return 8, 8
}

func (p panel) object() object {
	isStat := p.style == headline || p.style == list
	var targets []object
	for i, q := range p.queries {
		// A stat panel needs an instant query. Otherwise it would show the last value of a dead node.
		target := object{"refId": string(rune('A' + i)), "expr": q.expr, "legendFormat": q.legend, "instant": isStat, "range": !isStat}
		if !isStat {
			target["interval"] = minStep
		}
		targets = append(targets, target)
	}
	o := object{"title": p.title, "description": p.description, "datasource": datasource(), "targets": targets}
	if isStat {
		p.addStatOptions(o)
	} else {
		p.addGraphOptions(o)
	}
	return o
}

func (p panel) addGraphOptions(o object) {
	custom := object{"drawStyle": "line", "fillOpacity": 10, "showPoints": "auto"}
	if p.style == bars {
		custom = object{"drawStyle": "bars", "fillOpacity": 100, "showPoints": "never", "stacking": object{"mode": "normal", "group": "A"}}
	}
	custom["axisSoftMin"] = 0
	defaults := object{"unit": p.unit, "color": object{"mode": "palette-classic"}, "custom": custom}
	o["type"] = "timeseries"
	o["interval"] = minStep
	o["fieldConfig"] = object{"defaults": defaults, "overrides": p.colorOverrides()}
	o["options"] = object{
		"legend":  object{"showLegend": true, "displayMode": "list", "placement": "bottom"},
		"tooltip": object{"mode": "multi", "sort": "desc"},
	}
}

func (p panel) colorOverrides() []object {
	overrides := []object{}
	for _, c := range p.seriesColors {
		overrides = append(overrides, object{
			"matcher":    object{"id": c.matcher, "options": c.legend},
			"properties": []object{{"id": "color", "value": object{"mode": "fixed", "fixedColor": c.color}}},
		})
	}
	return overrides
}

func (p panel) addStatOptions(o object) {
	defaults := object{"unit": p.unit, "noValue": p.noValue, "color": object{"mode": "thresholds"}, "thresholds": thresholds(p.colors)}
	if p.words != nil {
		options := object{}
		for value, word := range p.words {
			options[value] = object{"text": word}
		}
		defaults["mappings"] = []object{{"type": "value", "options": options}}
	}
	overrides := []object{}
	for _, q := range p.queries {
		if q.colors != nil {
			overrides = append(overrides, object{
				"matcher":    object{"id": "byName", "options": q.legend},
				"properties": []object{{"id": "thresholds", "value": thresholds(q.colors)}},
			})
		}
	}
	textMode := "value"
	if p.style == list || len(p.queries) > 1 {
		textMode = "value_and_name"
	}
	o["type"] = "stat"
	o["fieldConfig"] = object{"defaults": defaults, "overrides": overrides}
	o["options"] = object{
		"reduceOptions": object{"calcs": []string{"lastNotNull"}, "fields": "", "values": false},
		"colorMode":     "value", "graphMode": "none", "justifyMode": "auto", "orientation": "auto", "textMode": textMode,
	}
}

// thresholds begins with a neutral step, because Grafana gives a missing value the first color.
func thresholds(colors []threshold) object {
	steps := []object{{"color": "text", "value": nil}}
	for _, t := range colors {
		steps = append(steps, object{"color": t.color, "value": t.from})
	}
	return object{"mode": "absolute", "steps": steps}
}
