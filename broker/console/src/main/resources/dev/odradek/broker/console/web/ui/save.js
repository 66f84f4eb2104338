/**
 * Saves a file, and returns the status message. The generic content type keeps the browser from displaying the file,
 * whatever it contains.
 */
export function save(name, content) {
  const url = URL.createObjectURL(new Blob([content], { type: 'application/octet-stream' }))
  Object.assign(document.createElement('a'), { href: url, download: name }).click()
  setTimeout(() => URL.revokeObjectURL(url), 60_000)
  return `Downloaded ${name}.`
}
