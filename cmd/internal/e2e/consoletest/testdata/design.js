// This expression returns a sentence for each rule of the console's design that the page breaks.
(() => {
  const faults = []
  const shown = selector => [...document.querySelectorAll(selector)].filter(e => e.checkVisibility())
  const name = e => JSON.stringify(e.innerText.trim().slice(0, 40))
  scrollTo(0, 0)

  // The button of an open panel confirms what the user has chosen, and is no further offer.
  const blue = shown('.go:not(.act[open] > summary, .act > form *)')
  if (blue.length > 1) faults.push(`the page has several blue buttons: ${blue.map(name)}`)
  for (const button of shown('.top .go')) faults.push(`${name(button)} in the top bar is blue`)

  for (const state of shown('.badge, .verdict, .checks li > *')) {
    if (!state.matches('.ok, .bad, .warn, .dim, .ready')) faults.push(`the state ${name(state)} has no colour`)
    if (!state.querySelector('svg.i')?.checkVisibility()) faults.push(`the state ${name(state)} has no shape`)
    if (!state.innerText.trim()) faults.push('a state has no word')
  }

  for (const form of document.querySelectorAll('.menu form:is([action="/pause"], [action="/resume"])')) {
    faults.push(`${form.getAttribute('action')} is hidden in a menu`)
  }

  // Stylelint cannot tell the gap of a flex box from that of a grid. Chromium 69 has only the latter.
  const margins = [...document.styleSheets].flatMap(sheet => [...sheet.cssRules])
    .filter(rule => rule.conditionText === 'not (inset: 0)').flatMap(rule => [...rule.cssRules])
  for (const item of shown('body :first-child')) {
    const {display, columnGap} = getComputedStyle(item.parentElement)
    const hasFlexGap = display.endsWith('flex') && parseFloat(columnGap) > 0
    if (hasFlexGap && !margins.some(rule => item.matches(rule.selectorText))) {
      faults.push(`the gap in ${name(item.parentElement)} has no margin for old browsers`)
    }
  }

  // An open panel may push the rest of the page down.
  if (shown('.act[open]').length === 0) {
    for (const part of shown('.verdict :is(h1, h2, .go, .ask), .next .go')) {
      if (part.getBoundingClientRect().bottom > innerHeight) faults.push(`${name(part)} is below the first screen`)
    }
  }
  return faults
})()
