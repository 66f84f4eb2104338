const FOCUSABLE = 'a[href], button:enabled, input:enabled, select, textarea, summary, [tabindex="0"]'

/**
 * The focused element may be removed: the row of a deleted user, the button that resets a setting, the link to the next
 * page. The focus then moves to the nearest element, so that keyboard users do not start at the top again.
 */
export function keepFocus() {
  let lastFocused
  addEventListener('focusin', event => (lastFocused = event.target))
  // A click on the background clears the focus on purpose, so do not restore it.
  addEventListener('pointerdown', () => (lastFocused = undefined), true)
  new MutationObserver(changes => {
    if (lastFocused === undefined || document.activeElement !== document.body) return
    const change = changes.find(({ removedNodes }) => [...removedNodes].some(node => node.contains(lastFocused)))
    if (change)
      (lastFocused.isConnected ? lastFocused : (nearestFocusable(change) ?? document.querySelector('h1')))?.focus()
  }).observe(document.body, { childList: true, subtree: true })
}

/**
 * Returns the first focusable element after the removed node, or else the last one before it, within the closest
 * ancestor that has any.
 */
function nearestFocusable({ target, nextSibling }) {
  const isAfter = element =>
    nextSibling?.isConnected
      ? nextSibling.contains(element) || follows(element, nextSibling)
      : !target.contains(element) && follows(element, target)
  for (let ancestor = target; ancestor?.closest('main'); ancestor = ancestor.parentElement) {
    const candidates = [...ancestor.querySelectorAll(FOCUSABLE)]
    if (candidates.length > 0) return candidates.find(isAfter) ?? candidates.at(-1)
  }
  return undefined
}

const follows = (element, other) => (other.compareDocumentPosition(element) & Node.DOCUMENT_POSITION_FOLLOWING) !== 0
