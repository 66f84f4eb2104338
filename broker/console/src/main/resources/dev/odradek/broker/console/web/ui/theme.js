import { h, useState } from './dom.js'

const STORAGE_KEY = 'odradek.theme'

/** Returns the saved theme, or an empty string to follow the system. Local storage may be unavailable. */
function savedTheme() {
  try {
    return localStorage.getItem(STORAGE_KEY) ?? ''
  } catch {
    return ''
  }
}

function applyTheme(theme) {
  document.documentElement.dataset.theme = theme
  try {
    localStorage.setItem(STORAGE_KEY, theme)
  } catch {
    // Without local storage, the theme applies until the page is reloaded.
  }
}

document.documentElement.dataset.theme = savedTheme()

export function Theme() {
  const [theme, setTheme] = useState(savedTheme)
  const handleChange = event => {
    applyTheme(event.target.value)
    setTheme(event.target.value)
  }
  const options = [
    ['', 'System theme'],
    ['light', 'Light'],
    ['dark', 'Dark']
  ]
  return h(
    'select',
    { 'aria-label': 'Theme', value: theme, onChange: handleChange },
    options.map(([value, text]) => h('option', { key: value, value }, text))
  )
}
