package consoletest

import (
	"context"
	"flag"
	"fmt"
	"log"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
)

// chromium is the context of the browser process that all tests share.
var chromium context.Context

func TestMain(m *testing.M) {
	if flag.Parse(); *bin != "" {
		var stop context.CancelFunc
		chromium, stop = chromedp.NewContext(context.Background(), chromedp.WithAllocatorOptions(
			chromedp.DisableGPU, chromedp.Flag("disable-lcd-text", true), chromedp.Flag("disable-software-rasterizer", true),
			chromedp.Env("LC_ALL=C.UTF-8"), // In the locale C, it cannot upload a file with a Chinese name.
			// Disable features that start extra processes for each window or page.
			chromedp.Flag("disable-features", "Translate,BackForwardCache,RenderDocument,SpareRendererForSitePerProcess,"+
				"InitialWebUI,WebUIReloadButton,WebUIOmniboxPopup,WebUIOmniboxAimPopup"),
			// Chromium must not contact any host except 127.0.0.1.
			chromedp.Flag("disable-component-update", true), chromedp.Flag("no-proxy-server", true),
			chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND, EXCLUDE 127.0.0.1")))
		defer stop()
		if err := chromedp.Do(chromium); err != nil {
			log.Fatal("start Chromium: ", err)
		}
	}
	m.Run()
}

// A browser is a tab with its own cookies. Its methods fail the test on any error.
type browser struct {
	t       *testing.T
	tab     context.Context
	chinese bool
	width   int64       // of the window
	saved   int         // number of saved pictures
	failing atomic.Bool // the test opens error pages

	brokenScript atomic.Bool // the test causes a syntax error
}

// inBothLanguages runs task twice: in English with the light theme, and in Chinese with the
// dark theme.
func inBothLanguages(t *testing.T, task func(*testing.T, *browser)) {
	t.Parallel()
	for _, language := range []string{"en", "zh"} {
		t.Run(language, func(t *testing.T) {
			t.Parallel()
			task(t, startBrowser(t, language))
		})
	}
}

func startBrowser(t *testing.T, language string) *browser {
	if *bin == "" {
		t.Skip("needs Chromium and the programs; run make console-test")
	}
	tab, cancel := chromedp.NewContext(chromium, chromedp.WithNewBrowserContext())
	var watching sync.WaitGroup
	t.Cleanup(func() { cancel(); watching.Wait() })
	must(t, chromedp.Do(tab))
	messages := chromedp.Console(tab)
	b := &browser{t: t, tab: tab, chinese: language == "zh"}
	watching.Go(func() {
		for m, err := range messages {
			// Ignore errors once the test has ended. The smppbridge nodes are then stopping, so
			// the page's requests fail.
			running := err == nil && t.Context().Err() == nil
			if running && !b.expects(fmt.Sprint(m)) && (m.Type == chromedp.ConsoleError || m.IsException()) {
				t.Errorf("browser %v (%s)", m, m.URL)
			}
		}
	})
	b.preferTheme(b.say("light", "dark"))
	_, err := chromedp.Call(tab, emulation.SetUserAgentOverride, emulation.SetUserAgentOverrideParams{UserAgent: "consoletest", AcceptLanguage: language})
	must(t, err)
	_, err = chromedp.Call(tab, emulation.SetFocusEmulationEnabled, emulation.SetFocusEmulationEnabledParams{Enabled: true})
	must(t, err)
	b.resize(desktopWidth)
	return b
}

// expects reports whether a message of the browser only names a failure that the test has caused.
// A form with a mistake comes back with the status 400.
func (b *browser) expects(message string) bool {
	if strings.Contains(message, "SyntaxError") {
		return b.brokenScript.Load()
	}
	return strings.Contains(message, "status of 400") || b.failing.Load() && strings.Contains(message, "status of ")
}

// preferTheme sets the theme of the user's system.
func (b *browser) preferTheme(theme string) {
	_, err := chromedp.Call(b.tab, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
		Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: theme}},
	})
	must(b.t, err)
}

// say returns the text for the browser's language.
func (b *browser) say(english, chinese string) string {
	if b.chinese {
		return chinese
	}
	return english
}

func run[T any](b *browser, action chromedp.Action[T]) T {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.tab, *timeout)
	defer cancel()
	result, err := chromedp.Run(ctx, action)
	must(b.t, err)
	return result
}

// eval formats and evaluates a JavaScript expression. If the result is a promise, eval waits
// for its value.
func eval[T any](b *browser, format string, args ...any) T {
	b.t.Helper()
	return run(b, chromedp.Evaluate[T](fmt.Sprintf(format, args...), chromedp.EvalAwaitPromise))
}

func (b *browser) resize(width int64) {
	b.width = width
	run(b, chromedp.EmulateViewport(width, screenHeights[width]))
}

func (b *browser) open(url string) {
	b.t.Helper()
	run(b, chromedp.Navigate(url))
}

// visible is a JavaScript expression. It finds the first visible element that matches a
// selector and contains a text.
const visible = `[...document.querySelectorAll(%q)].find(e => e.checkVisibility() && (e.innerText ?? '').includes(%q))`

// focusMenu is a JavaScript expression. It moves the focus to the closed menu that has such an
// element, and tells whether there is one.
const focusMenu = `(menu => !!menu && !menu.firstElementChild.focus())([...document.querySelectorAll(%q)]
	.find(e => e.closest('.menu:not([open])') && e.textContent.includes(%q))?.closest('.menu'))`

// see waits for a visible element that matches selector and contains text. It does not reload
// the page.
func (b *browser) see(selector, text string) {
	b.t.Helper()
	await(b.t, func() error { return b.find(selector, text) })
}

func (b *browser) find(selector, text string) error {
	if eval[bool](b, "!!"+visible, selector, text) {
		return nil
	}
	page := eval[string](b, `location.href + ' ' + document.body.innerText.slice(0, 1500)`)
	return fmt.Errorf("no element %q contains %q on %s", selector, text, strings.Join(strings.Fields(page), " "))
}

// focus moves the keyboard focus to an element. The console's automatic refresh never replaces
// the focused element, so the next key press cannot get lost. If only a menu has the element,
// focus opens the menu first.
func (b *browser) focus(selector, text string) {
	b.t.Helper()
	if eval[bool](b, "!"+visible+" && "+focusMenu, selector, text, selector, text) {
		run(b, chromedp.KeyEvent("\r"))
	}
	b.see(selector, text)
	if !eval[bool](b, `(e => (e.focus(), e.tabIndex >= 0 && e === document.activeElement))(`+visible+`)`, selector, text) {
		b.t.Fatalf("the keyboard cannot reach the element %q with the text %q", selector, text)
	}
}

func (b *browser) fill(selector, text string) {
	b.t.Helper()
	b.focus(selector, "")
	run(b, chromedp.KeyEvent(text))
}

// openPanel opens the confirmation panel of an action.
func (b *browser) openPanel(text string) {
	b.t.Helper()
	b.focus("summary", text)
	run(b, chromedp.KeyEvent("\r"))
	b.see("details[open] > summary", text)
}

// follow presses Enter on a link or button, and waits for the next page.
func (b *browser) follow(selector, text string) {
	b.t.Helper()
	b.focus(selector, text)
	ctx, cancel := context.WithTimeout(b.tab, *timeout)
	defer cancel()
	_, err := chromedp.RunResponse(ctx, chromedp.KeyEvent("\r"))
	must(b.t, err)
}

// search submits a text in the search field at the top of the page.
func (b *browser) search(text string) {
	b.t.Helper()
	b.fill("header input[type=search]", text)
	b.follow("header button", b.say("Search", "查找"))
}
