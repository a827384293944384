// This expression returns a sentence for each clipped, broken or overlapping text of the page.
(() => {
  const faults = new Set()
  const pageWidth = document.documentElement.clientWidth
  scrollTo(0, 0)

  // visiblePart returns the part of a line's box that is scrolled into view. It reports text that
  // scrolling cannot reveal.
  function visiblePart({left, right, top, bottom}, element, text) {
    for (let e = element; e !== document.body; e = e.parentElement) {
      const {overflow} = getComputedStyle(e)
      if (overflow === 'visible') continue
      const frame = e.getBoundingClientRect()
      const excess = Math.max(frame.left - left, right - frame.right, frame.top - top, bottom - frame.bottom)
      if (excess > 1 && /hidden|clip/.test(overflow)) faults.add(`${text} is clipped`)
      left = Math.max(left, frame.left)
      right = Math.min(right, frame.right)
      top = Math.max(top, frame.top)
      bottom = Math.min(bottom, frame.bottom)
    }
    if (left < right && (left < -1 || right > pageWidth + 1)) faults.add(`${text} is outside the window`)
    return {left, right, top, bottom}
  }

  const lines = []
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT)
  while (walker.nextNode()) {
    const node = walker.currentNode, element = node.parentElement
    if (!node.data.trim() || !element.checkVisibility() || element.closest('textarea')) continue
    if (element.closest('.sr, .skip, thead')?.offsetWidth <= 1) continue // only for screen readers
    const range = new Range(), text = JSON.stringify(node.data.trim().slice(0, 40))
    range.selectNode(node)
    const isShortName = /^[\w()]{1,8}$/.test(node.data.trim())
    if (isShortName && new Set([...range.getClientRects()].map(box => box.top)).size > 1) faults.add(`${text} is broken over two lines`)
    for (const box of range.getClientRects()) {
      // An open panel or menu, and the notice about a held update, cover the page on purpose.
      lines.push({...visiblePart(box, element, text), node, text, panel: element.closest('.menu > div, .act > form, #stale.held')})
    }
  }

  // The box of a line is a few pixels higher than its letters.
  const overlap = (a, b) => Math.min(a.right, b.right) - Math.max(a.left, b.left) > 1 &&
    Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 4
  lines.forEach((a, i) => {
    const b = lines.slice(i + 1).find(b => a.node !== b.node && a.panel === b.panel && overlap(a, b))
    if (b) faults.add(`${a.text} overlaps ${b.text}`)
  })
  if (document.documentElement.scrollWidth > pageWidth) faults.add('the page scrolls sideways')
  return [...faults]
})()
