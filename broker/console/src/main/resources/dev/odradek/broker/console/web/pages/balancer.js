import { h } from '../ui/dom.js'
import { DialogButton, Field, FormDialog, postAction } from '../ui/form.js'
import { Page } from '../ui/layout.js'
import { byteRate, bytes, count, duration, pluralize } from '../ui/numbers.js'
import { save } from '../ui/save.js'
import { get, useServer } from '../ui/server.js'
import { Empty, Loaded, notify, Summary } from '../ui/states.js'
import { UntrustedText } from '../ui/text.js'
import { Brokers, StopDrainButton } from './balancer-brokers.js'
import { PlannedMoves, RunningMoves } from './balancer-moves.js'

const MODES = [
  ['off', 'off: measure and change nothing'],
  ['advise', 'advise: plan, but change nothing'],
  ['heal', 'heal: rebuild, drain, and enforce the disk and rack rules'],
  ['balance', 'balance: heal, and even out the load']
]

const STATES = {
  unreachable: 'unreachable for other brokers',
  stalled: 'waiting for a stalled disk',
  returning: 'getting its leaderships back'
}

export function Balancer({ me }) {
  const result = useServer('balancer', {}, 2000)
  const canAlter = me.may.alterConfigs
  return h(
    Page,
    { title: 'Balancer' },
    h(Loaded, { result, children: status => h(Status, { status, canAlter, reload: result.reload }) })
  )
}

function Status({ status, canAlter, reload }) {
  const isOff = status.mode === 'off'
  return h(
    'div',
    null,
    h(Totals, { status }),
    h(
      'div',
      { class: 'bar' },
      canAlter &&
        h(DialogButton, { label: 'Change mode', kind: isOff ? 'main' : undefined }, onClose =>
          h(ModeDialog, { mode: status.mode, onClose, onSuccess: reload })
        ),
      status.plannedMoves > 0 && h('button', { type: 'button', onClick: downloadPlan }, 'Download plan'),
      canAlter && unregisteredDrains(status).map(id => h(StopDrainButton, { key: id, id, showsId: true, reload }))
    ),
    status.mode === 'advise' &&
      h('p', { class: 'hint' }, 'In advise mode, the balancer only plans. It rebuilds and moves nothing.'),
    h(Obstacles, { status }),
    h(SlowBrokers, { brokers: status.slowBrokers }),
    isOff &&
      h(Empty, null, 'The balancer is off. In advise mode, it shows what it would do without changing anything.'),
    !isOff && status.planAgeMs == null && h(Empty, null, 'The first plan is not ready yet.'),
    !isOff &&
      status.planAgeMs != null &&
      h('div', null, h(Brokers, { status, canAlter, reload }), h(RunningMoves, { status }), h(PlannedMoves, { status }))
  )
}

/** The IDs in the drain list that have no row in the table of brokers. */
const unregisteredDrains = status => status.drain.filter(id => !status.brokers.some(broker => broker.id === id))

const Totals = ({ status }) =>
  h(Summary, {
    entries: [
      ['Mode', status.mode],
      ['Active controller', `node ${status.controller}`],
      ...(status.mode === 'off'
        ? []
        : [
            ['Running moves', count(status.runningMoves)],
            status.stuckMoves > 0 && ['Stuck moves', count(status.stuckMoves)],
            ['Planned moves', count(status.plannedMoves)],
            ['Left to copy', bytes(status.remainingBytes)],
            ['Limit per broker', byteRate(status.bytesPerSecond)],
            ['Age of the plan', status.planAgeMs == null ? '–' : duration(status.planAgeMs)]
          ]),
      ...(status.earlyFences.fences > 0 ? [['Early fences', earlyFences(status.earlyFences)]] : [])
    ]
  })

const earlyFences = ({ fences, falseAlarms }) => `${count(fences)} (${pluralize(falseAlarms, 'false alarm')})`

function Obstacles({ status }) {
  const all = [...status.problems.map(explanation => ({ explanation, needsOperator: true })), ...status.obstacles]
  const item = ({ explanation, needsOperator }) =>
    h(
      'li',
      { class: needsOperator ? 'bad' : 'warn' },
      needsOperator ? 'Blocked: ' : 'Waiting: ',
      h(UntrustedText, { text: explanation })
    )
  return all.length > 0 && h('ul', { class: 'problems', 'aria-label': 'Obstacles' }, all.map(item))
}

function SlowBrokers({ brokers }) {
  const item = ({ id, state, forMs, reason }) =>
    h(
      'li',
      { class: 'warn' },
      `Broker ${id} is ${STATES[state] ?? state}; the symptoms began ${duration(forMs)} ago. `,
      h(UntrustedText, { text: reason })
    )
  return brokers.length > 0 && h('ul', { class: 'problems', 'aria-label': 'Slow brokers' }, brokers.map(item))
}

async function downloadPlan() {
  try {
    notify(save('plan.json', JSON.stringify(await get('balancer/plan'))))
  } catch (failure) {
    notify(failure.message)
  }
}

function ModeDialog({ mode, ...dialog }) {
  const onConfirm = postAction(
    'configs/alter',
    fields => ({ type: 'broker', set: { 'odradek.balancer.mode': fields.mode } }),
    ({ set }) => `Set the mode to ${set['odradek.balancer.mode']}.`
  )
  return h(
    FormDialog,
    { title: 'Change mode', action: 'Change mode', onConfirm, ...dialog },
    h(Field, {
      label: 'Mode',
      name: 'mode',
      options: MODES,
      defaultValue: mode,
      autofocus: true,
      hint: 'Applies to the whole cluster. Running moves finish in any mode.'
    })
  )
}
