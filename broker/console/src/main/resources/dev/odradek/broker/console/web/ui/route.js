import { useLayoutEffect, useState } from './dom.js'

// Routes are URL fragments, such as #/topics/orders/records?partition=3, so they can be shared and appear in the
// browser's history.

/**
 * Returns the URL fragment of a route.
 *
 * @param parts the path segments, which may contain any characters
 */
export function routeUrl(parts, parameters = {}) {
  const path = parts.map(part => encodeURIComponent(String(part).toWellFormed())).join('/')
  const query = new URLSearchParams(nonEmptyEntries(parameters)).toString()
  return `#/${path}${query && '?'}${query}`
}

/** Returns the entries of `parameters` that are not null, undefined, empty or false. */
export const nonEmptyEntries = parameters =>
  Object.entries(parameters).filter(([, value]) => value != null && value !== '' && value !== false)

export function navigate(url, replace = false) {
  if (replace) {
    history.replaceState(null, '', url)
    dispatchEvent(new HashChangeEvent('hashchange'))
  } else {
    location.hash = url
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
  // Use a layout effect, because a link can be clicked as soon as it is rendered.
  useLayoutEffect(() => {
    const handleChange = () => setRoute(parse(location.hash))
    addEventListener('hashchange', handleChange)
    return () => removeEventListener('hashchange', handleChange)
  }, [])
  return route
}
