// Package consoletest tests the web console in headless Chromium, against real dev nodes. Run it
// with "make console-test". Without the flag -bin, its tests are skipped.
//
// The tests perform typical tasks of the console's users. Each task runs twice: in English with
// the light theme, and in Chinese with the dark theme. The visited pages must have no browser
// errors, no clipped or overlapping text, and no findings of the accessibility checker axe-core.
// They must also keep the rules of the design, such as having at most one blue button.
//
// # Files of this package
//
//	tasks_test.go        completes the tasks of the console's users
//	on_call_test.go      completes the jobs of a day in Chinese, at the width of a phone
//	design_test.go       inspects every page that a link leads to, and tries the menu and the copy button
//	pages_test.go        logs in, and takes the manual's screenshots
//	editing_test.go      tries Back, Reload, conflicts, an ended login and a change of language in forms
//	returning_test.go    tries the policy's draft, results that are shown again, and pasted input
//	gallery_test.go      saves pictures of each page in both themes, for a review of the design
//	updates_test.go      checks how an open page updates itself
//	old_browser_test.go  checks what the script does in place of an old browser
//	inspect_test.go      checks the layout and the accessibility of a page
//	browser_test.go      operates Chromium with the keyboard
//	node_test.go         starts dev nodes
//	past_test.go         fills a journal with a week of simulated messages
//	testdata/layout.js   finds clipped and overlapping text
//	testdata/design.js   checks the blue buttons, the states and the first screen
//	testdata/*.cjs       configure the linters of "make browser-check"
package consoletest
