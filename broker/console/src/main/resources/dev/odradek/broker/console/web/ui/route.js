import { useLayoutEffect, useState } from './dom.js'

// Routes are URL fragments, such as #/topics/orders/records?partition=3, so they can be shared and appear in the
// browser's history.

/** @param parts words of the path, with any characters */
export function to(parts, parameters = {}) {
  const path = parts.map(part => encodeURIComponent(String(part).toWellFormed())).join('/')
  const query = new URLSearchParams(given(parameters)).toString()
  return `#/${path}${query && '?'}${query}`
}

/** Without those that say nothing. */
export const given = parameters =>
  Object.entries(parameters).filter(([, value]) => value != null && value !== '' && value !== false)

export function go(address, replaces = false) {
  if (replaces) {
    history.replaceState(null, '', address)
    dispatchEvent(new HashChangeEvent('hashchange'))
  } else {
    location.hash = address
  }
}

function parse(hash) {
  const [path, query] = hash.replace(/^#?\/?/, '').split(/\?(.*)/s)
  const parameters = Object.fromEntries(new URLSearchParams(query))
  try {
    return { parts: path.split('/').filter(Boolean).map(decodeURIComponent), parameters }
  } catch {
    return { parts: [path], parameters }
  }
}

export function useRoute() {
  const [route, setRoute] = useState(() => parse(location.hash))
  // At once: a link can be followed as soon as it is drawn.
  useLayoutEffect(() => {
    const changed = () => setRoute(parse(location.hash))
    addEventListener('hashchange', changed)
    return () => removeEventListener('hashchange', changed)
  }, [])
  return route
}
