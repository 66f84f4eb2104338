import { h } from '../ui/dom.js'
import { duration } from '../ui/numbers.js'
import { useServer } from '../ui/server.js'
import { Badge } from '../ui/states.js'

const REFRESH_MS = 5000

/** The balancer's status, which names the stuck moves. Undefined while it is unavailable, as under a Kafka controller. */
export function useBalancerStatus(isNeeded) {
  const { data, failure } = useServer(isNeeded && 'balancer', {}, REFRESH_MS)
  return isNeeded && !failure ? data : undefined
}

/** Marks a move for which the balancer has seen no progress for `forMs`, or which has an `obstacle`. */
export const Stuck = ({ forMs, obstacle }) =>
  (forMs != null || obstacle != null) &&
  h('div', null, h(Badge, { kind: 'bad' }, forMs == null ? 'stuck' : `stuck for ${duration(forMs)}`), ' ', obstacle)
