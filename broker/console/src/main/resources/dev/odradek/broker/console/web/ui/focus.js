const TAKES_FOCUS = 'a[href], button:enabled, input:enabled, select, textarea, summary, [tabindex="0"]'

/**
 * The focused element may be removed: the row of a deleted user, the button that resets a setting, the link to the next
 * page. The focus then moves to the nearest element, so that keyboard users do not start at the top again.
 */
export function keepFocus() {
  let last
  addEventListener('focusin', event => (last = event.target))
  // Who clicks beside everything wants the focus nowhere.
  addEventListener('pointerdown', () => (last = undefined), true)
  new MutationObserver(changes => {
    if (last === undefined || document.activeElement !== document.body) return
    const change = changes.find(({ removedNodes }) => [...removedNodes].some(node => node.contains(last)))
    if (change) (last.isConnected ? last : (near(change) ?? document.querySelector('h1')))?.focus()
  }).observe(document.body, { childList: true, subtree: true })
}

/** The first after the place where something was, or the last before it, as close around that place as there is one. */
function near({ target, nextSibling }) {
  const isAfter = element =>
    nextSibling?.isConnected
      ? nextSibling.contains(element) || isBehind(element, nextSibling)
      : !target.contains(element) && isBehind(element, target)
  for (let around = target; around?.closest('main'); around = around.parentElement) {
    const all = [...around.querySelectorAll(TAKES_FOCUS)]
    if (all.length > 0) return all.find(isAfter) ?? all.at(-1)
  }
  return undefined
}

const isBehind = (element, other) => (other.compareDocumentPosition(element) & Node.DOCUMENT_POSITION_FOLLOWING) !== 0
