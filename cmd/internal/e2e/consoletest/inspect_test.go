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
	defer b.resize(b.width)
	for _, width := range []int64{320, phoneWidth, 1920, desktopWidth} {
		b.resize(width)
		b.savePicture(width)
		faults := b.layoutFaults()
		if width == phoneWidth && !b.chinese || width == desktopWidth && b.chinese {
			faults = append(faults, b.accessibilityFaults()...)
		}
		if len(faults) > 0 {
			b.t.Errorf("page %s at a width of %d px has %d layout or accessibility problems:\n%s", eval[string](b, "location.pathname"), width, len(faults), strings.Join(faults[:min(5, len(faults))], "\n"))
		}
	}
}

func (b *browser) savePicture(width int64) {
	if *pictures != "" && (width == phoneWidth || width == desktopWidth) {
		b.saved++
		name := fmt.Sprintf("%s-%02d-%d.png", strings.ReplaceAll(b.t.Name(), "/", "-"), b.saved, width)
		must(b.t, os.WriteFile(filepath.Join(*pictures, name), run(b, chromedp.FullScreenshot(100)), 0o644))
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
