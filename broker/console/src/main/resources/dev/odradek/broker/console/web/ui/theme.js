import { h, useState } from './dom.js'

const KEY = 'odradek.theme'

/** Light or dark by the system's setting, unless the visitor has chosen; a browser may keep nothing. */
function chosen() {
  try {
    return localStorage.getItem(KEY) ?? ''
  } catch {
    return ''
  }
}

function choose(theme) {
  document.documentElement.dataset.theme = theme
  try {
    localStorage.setItem(KEY, theme)
  } catch {
    // Then it holds for this visit.
  }
}

document.documentElement.dataset.theme = chosen()

export function Theme() {
  const [theme, setTheme] = useState(chosen)
  const changed = event => {
    choose(event.target.value)
    setTheme(event.target.value)
  }
  const options = [
    ['', 'As the system'],
    ['light', 'Light'],
    ['dark', 'Dark']
  ]
  return h(
    'select',
    { 'aria-label': 'Colours', value: theme, onChange: changed },
    options.map(([value, text]) => h('option', { key: value, value }, text))
  )
}
