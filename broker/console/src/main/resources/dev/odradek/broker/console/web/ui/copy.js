import { h } from './dom.js'
import { notify } from './states.js'

/** Copies text to the clipboard, and returns whether the browser allowed it. */
export async function copyText(text) {
  try {
    await navigator.clipboard.writeText(text)
    return true
  } catch {
    // Browsers offer `navigator.clipboard` only over HTTPS and on loopback addresses.
    const fill = event => {
      event.clipboardData.setData('text/plain', text)
      event.preventDefault()
    }
    document.addEventListener('copy', fill)
    const isCopied = document.execCommand('copy')
    document.removeEventListener('copy', fill)
    return isCopied
  }
}

/** @param name completes "Copy the ..." */
export function CopyButton({ text, name }) {
  const copy = async () =>
    notify((await copyText(text)) ? `Copied the ${name}.` : `The browser did not allow copying the ${name}.`)
  return h('button', { type: 'button', 'aria-label': `Copy the ${name}`, onClick: copy }, 'Copy')
}
