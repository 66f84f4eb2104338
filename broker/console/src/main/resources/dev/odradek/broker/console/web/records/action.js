import { h, useRef } from '../ui/dom.js'
import { notify } from '../ui/states.js'

/**
 * A button for an action without a dialog.
 *
 * @param name the accessible name, if the label is not unique
 * @param action returns a promise of the status message
 */
export function ActionButton({ label, name, action }) {
  const isBusy = useRef(false)
  async function handleClick() {
    // Ignore repeated clicks instead of disabling the button, which would lose the focus.
    if (isBusy.current) return
    isBusy.current = true
    try {
      notify(await action())
    } catch (failure) {
      notify(`${name ?? label} failed: ${failure.message}`)
    }
    isBusy.current = false
  }
  return h('button', { type: 'button', 'aria-label': name, onClick: handleClick }, label)
}
