package consoletest

import (
	_ "embed"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

var (
	axeFile  = flag.String("axe", "", "path of axe.min.js from the npm package axe-core")
	pictures = flag.String("pictures", "", "folder for pictures of the inspected pages")
)

var (
	//go:embed testdata/layout.js
	layoutScript string
	//go:embed testdata/design.js
	designScript string
)

const (
	narrowWidth  = 320
	phoneWidth   = 390
	desktopWidth = 1366
)

// screenHeights has the height of the first screen for each width. The narrow window only
// tests how the text wraps.
var screenHeights = map[int64]int64{narrowWidth: 2000, phoneWidth: 844, desktopWidth: 768}

// inspect checks the current page at each width: its layout, the rules of the design, and its
// accessibility. The last check is slow, so a language has one theme on the phone and the other on
// the desktop. With -pictures, it has both themes on both.
func (b *browser) inspect() {
	b.t.Helper()
	b.see("html:lang("+b.say("en", "zh")+") h1", "")
	b.savePictures()
	defer b.resize(b.width)
	defer b.preferTheme(b.say("light", "dark"))
	themes := map[int64][]string{phoneWidth: {b.say("light", "dark")}, desktopWidth: {b.say("dark", "light")}}
	if *pictures != "" {
		themes = map[int64][]string{phoneWidth: {"light", "dark"}, desktopWidth: {"light", "dark"}}
	}
	for _, width := range []int64{narrowWidth, phoneWidth, desktopWidth} {
		b.resize(width)
		faults := b.layoutFaults()
		for _, theme := range themes[width] {
			b.preferTheme(theme)
			faults = append(faults, b.accessibilityFaults()...)
		}
		if len(faults) > 0 {
			b.t.Errorf("page %s at a width of %d px has %d layout or accessibility problems:\n%s", eval[string](b, "location.pathname"), width, len(faults), strings.Join(faults[:min(5, len(faults))], "\n"))
		}
	}
}

// savePictures saves the current page in both themes, at the widths of a phone and a laptop.
func (b *browser) savePictures() {
	if *pictures == "" {
		return
	}
	b.saved++
	defer b.resize(b.width)
	defer b.preferTheme(b.say("light", "dark"))
	for _, width := range []int64{phoneWidth, desktopWidth} {
		b.resize(width)
		for _, theme := range []string{"light", "dark"} {
			b.preferTheme(theme)
			test, _, _ := strings.Cut(b.t.Name(), "/")
			name := fmt.Sprintf("%s-%02d-%s-%s-%d.png", test, b.saved, b.say("en", "zh"), theme, width)
			must(b.t, os.WriteFile(filepath.Join(*pictures, name), run(b, chromedp.FullScreenshot(100)), 0o644))
		}
	}
}

func (b *browser) layoutFaults() []string {
	return append(eval[[]string](b, "%s", layoutScript), eval[[]string](b, "%s", designScript)...)
}

// accessibilityFaults returns all findings of axe-core. A page may refresh itself while axe-core
// runs, which causes false findings. The script then runs axe-core again.
func (b *browser) accessibilityFaults() []string {
	if !eval[bool](b, "'axe' in window") {
		axe, err := os.ReadFile(*axeFile)
		must(b.t, err)
		eval[bool](b, "%s; true", axe)
	}
	return eval[[]string](b, `(async function check() {
		const elements = [...document.querySelectorAll('body *')]
		const {violations} = await axe.run({preload: false, resultTypes: ['violations']})
		const faults = violations.map(v => v.id + ': ' + v.nodes[0].html + ' ' + v.nodes[0].failureSummary)
		return faults.length && elements.some(e => !e.isConnected) ? check() : faults
	})()`)
}

func TestInspectionFindsFaults(t *testing.T) {
	t.Parallel()
	b := startBrowser(t, "en")
	for want, html := range map[string]string{
		"clipped":        `<p style="width: 20px; overflow: hidden">delivered</p>`,
		"broken":         `<p style="width: 20px; overflow-wrap: anywhere">bank</p>`,
		"overlaps":       `<p>delivered</p><p style="margin-top: -30px">failed</p>`,
		"outside":        `<p style="margin-left: -30px">delivered</p>`,
		"sideways":       `<p style="width: 3000px">delivered</p>`,
		"color-contrast": `<p style="color: #ddd">delivered</p>`,
		"heading-order":  `<h1>Nodes</h1><h3>n1</h3>`,
		"several blue":   `<button class="go">Add</button><a class="go" href="/">Send</a>`,
		"top bar":        `<header class="top"><button class="go">Find</button></header>`,
		"no colour":      `<span class="badge"><svg class="i"></svg>up</span>`,
		"no shape":       `<span class="badge ok">up</span>`,
		"no margin":      `<p style="display: flex; gap: 8px"><b>up</b><b>down</b></p>`,
		"no word":        `<span class="badge ok"><svg class="i"></svg></span>`,
		"in a menu":      `<details class="menu"><form action="/pause"></form></details>`,
		"first screen":   `<section class="verdict"><h1>Lost</h1><p style="height: 768px"></p><a class="go">Cure</a></section>`,
	} {
		eval[string](b, "document.body.innerHTML = %q", html)
		if got := strings.Join(append(b.layoutFaults(), b.accessibilityFaults()...), "\n"); !strings.Contains(got, want) {
			t.Errorf("problems found in %s = %q, want one that contains %q", html, got, want)
		}
	}
}
