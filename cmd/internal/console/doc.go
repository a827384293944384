// Package console serves the web console on the admin listener. Its pages read and change data
// by calling the admin API in-process as the logged-in user. So the API's roles, masking and
// audit log also apply to the pages.
//
// Each page has a route in pages.go, an HTML template, translations, and a function like this:
//
//	func nodesPage(r *request) error {
//		var view nodesView
//		if err := r.shared(statusInterval, "/v1/cluster", nil, &view.Cluster); err != nil {
//			return err // the user gets an error page
//		}
//		return r.render(page{Template: "nodes.html", Title: r.t("nav.nodes"), Refresh: statusInterval, View: view})
//	}
//
// The template templates/NAME.html produces the content of <main> from the data in page.View.
// Each template can use the blocks that other templates define. format.go lists the template
// functions. If page.Refresh is set, a script regularly updates each element that has an id and
// the attribute data-live.
//
// The files words/NAME.yaml map translation keys to English and Chinese texts. {1} stands for
// the first argument. If that argument is the number 1, the optional key with the suffix ".one"
// is used:
//
//	nodes.down: ["{1} nodes are down", "{1} 个节点已停止"]
//	nodes.down.one: ["1 node is down", "1 个节点已停止"]
//
// All files static/*.css are served as one style sheet, which begins with base.css.
//
// These files are common to all pages:
//
//	console.go  the handler, security headers and error pages
//	pages.go    the paths and their roles
//	request.go  calls of the admin API
//	cache.go    query results that all viewers share
//	render.go   templates and layout
//	panel.go    the confirmation panel of a change
//	words.go    English and Chinese translations
//	wording.go  the sentences that smppctl shares with the pages
//	advice.go   the next step and the sentence for the customer, by cause
//	details.go  translation of the stored details of refusals
//	format.go   numbers, times and the template functions
//	assets.go   style sheet, script and icon
//	login.go    login, logout, language and theme
//
// The other files are named after their page or template block.
package console
