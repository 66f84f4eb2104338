import { h } from '../ui/dom.js'
import { bytes, pluralize } from '../ui/numbers.js'
import { missingReports, ProblemList, problem, reportedProblems, UncheckedNodes } from '../ui/problems.js'
import { routeUrl } from '../ui/route.js'
import { Healthy } from '../ui/states.js'
import { isNearlyFull } from './overview-nodes.js'

/** Lists the problems of the whole cluster. */
export function Problems({ data, disks, stuckMoves }) {
  const problems = [
    ...partitionProblems(data),
    ...nodeProblems(data),
    ...disks.filter(disk => !disk.isMetadata).map(diskProblem),
    ...reportedProblems(data.problems),
    mirrorProblem(data.haltedMirrors),
    stuckMoves > 0 &&
      problem(
        'warn',
        'MOVE_STUCK',
        `${pluralize(stuckMoves, 'move')} stuck: nothing is being copied.`,
        h('a', { href: routeUrl(['balancer']) }, 'Show causes')
      )
  ].filter(Boolean)
  return [
    problems.length === 0
      ? h(
          'p',
          { key: 'none' },
          h(
            Healthy,
            { unknown: 'The state of the partitions is unknown.' },
            'No offline or under-replicated partitions.'
          )
        )
      : h(ProblemList, { key: 'list', problems }),
    h(UncheckedNodes, { key: 'unchecked', gaps: data.problemGaps })
  ]
}

function partitionProblems({ offline, offlineReasons, underMinIsr, underReplicated }) {
  const href = routeUrl(['topics'], { troubled: true, internal: true })
  const of = (n, severity, kind, text) =>
    n > 0 && problem(severity, kind, `${pluralize(n, 'partition')} ${text}`, h('a', { href }, 'Show topics'))
  return [
    offline > 0 && {
      ...of(offline, 'bad', 'PARTITION_OFFLINE', 'offline: no leader is available for producers and consumers.'),
      items: offlineReasons?.map(detail => ({ detail }))
    },
    of(underMinIsr, 'bad', 'UNDER_MIN_ISR', 'below min.insync.replicas: writes with acks=all are rejected.'),
    of(underReplicated, 'warn', 'OUT_OF_SYNC', 'under-replicated: at least one replica is not in the ISR.')
  ]
}

function nodeProblems({ nodes, problemGaps }) {
  const down = nodes.filter(node => node.alive === false)
  const silent = nodes.filter(node => node.alive == null && node.unreachable)
  const ledBySilent = silent.reduce((sum, node) => sum + node.leaders, 0)
  const listed = new Set([...down, ...silent].map(node => node.id))
  return [
    nodeProblem(down, 'down'),
    nodeProblem(silent, 'not responding'),
    ledBySilent > 0 &&
      problem(
        'bad',
        'NODE_DOWN',
        `${pluralize(ledBySilent, 'partition')} possibly unavailable: the leader is not responding.`
      ),
    ...missingReports(problemGaps?.unknown.filter(each => !listed.has(each.node)))
  ]
}

function nodeProblem(nodes, state) {
  const ids = nodes.map(node => node.id).join(', ')
  return (
    nodes.length > 0 &&
    problem('bad', 'NODE_DOWN', nodes.length === 1 ? `Node ${ids} is ${state}.` : `Nodes ${ids} are ${state}.`)
  )
}

function mirrorProblem(halted = []) {
  if (halted.length === 0) return false
  const text = `${pluralize(halted.length, 'mirror')} halted: records are no longer copied from the source.`
  return problem('bad', 'MIRROR_HALTED', text, h('a', { href: routeUrl(['topics', halted[0]]) }, `Show ${halted[0]}`))
}

function diskProblem(disk) {
  const name = `Log directory ${disk.path} of broker ${disk.broker}`
  if (disk.offline)
    return problem('bad', 'DISK_OFFLINE', `${name} is offline: ${disk.failure ?? 'see the log of that broker.'}`)
  if (disk.stalled) return problem('bad', 'DISK_STALLED', `${name} is stalled: the disk is not responding.`)
  return isNearlyFull(disk) && problem('warn', 'DISK_FULL', `${name} is low on disk space: ${bytes(disk.free)} free.`)
}
