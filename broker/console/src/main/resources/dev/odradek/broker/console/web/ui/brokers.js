import { h } from './dom.js'

/**
 * A list of broker IDs, each in its own box so that the list does not run into the next column. The commas remain for
 * screen readers and for copying.
 *
 * @param describe returns the optional `{ kind, title }` of a broker, where `kind` is `leader` or `warn`
 */
export function BrokerIds({ ids, describe = () => ({}) }) {
  if (ids.length === 0) return 'none'
  return ids.map((id, i) => {
    const { kind = '', title } = describe(id)
    return [i > 0 && h('span', { class: 'comma' }, ', '), h('span', { class: `broker ${kind}`, title }, id)]
  })
}
