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

//go:embed testdata/layout.js
var layoutScript string

const (
	phoneWidth   = 390
	desktopWidth = 1366
)

// inspect checks the layout of the current page at several screen widths. It also checks
// accessibility with axe-core. That check is slow, so it runs at only one width per language.
func (b *browser) inspect() {
	b.t.Helper()
	b.see("html:lang("+b.say("en", "zh")+") h1", "")
	b.savePictures()
	defer b.resize(b.width)
	for _, width := range []int64{320, phoneWidth, 1920, desktopWidth} {
		b.resize(width)
		faults := b.layoutFaults()
		if width == phoneWidth && !b.chinese || width == desktopWidth && b.chinese {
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

func (b *browser) layoutFaults() []string { return eval[[]string](b, "%s", layoutScript) }

// accessibilityFaults returns the serious and critical findings of axe-core. A page may refresh
// itself while axe-core runs, which causes false findings. The script then runs axe-core again.
func (b *browser) accessibilityFaults() []string {
	axe, err := os.ReadFile(*axeFile)
	must(b.t, err)
	return eval[[]string](b, `%s;
		(async function check() {
			const elements = [...document.querySelectorAll('body *')]
			const {violations} = await axe.run({preload: false, resultTypes: ['violations']})
			const faults = violations.filter(v => ['serious', 'critical'].includes(v.impact))
				.map(v => v.id + ': ' + v.nodes[0].html + ' ' + v.nodes[0].failureSummary)
			return faults.length && elements.some(e => !e.isConnected) ? check() : faults
		})()`, axe)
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
	} {
		eval[string](b, "document.body.innerHTML = %q", html)
		if got := strings.Join(append(b.layoutFaults(), b.accessibilityFaults()...), "\n"); !strings.Contains(got, want) {
			t.Errorf("problems found in %s = %q, want one that contains %q", html, got, want)
		}
	}
}
