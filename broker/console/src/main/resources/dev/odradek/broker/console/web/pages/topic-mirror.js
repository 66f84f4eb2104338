import { h } from '../ui/dom.js'
import { time } from '../ui/numbers.js'
import { RunbookLink } from '../ui/runbooks.js'
import { Badge, Summary } from '../ui/states.js'
import { UntrustedText } from '../ui/text.js'

const BADGES = { copying: 'set', halted: 'bad', closing: 'warn' }

/** The state of a topic that is a read-only copy of another cluster's. */
export const TopicMirror = ({ stage, source, caughtUp, haltReason }) => [
  stage === 'halted' &&
    h(
      'p',
      { key: 'halt', class: 'problem' },
      'The mirror has halted: ',
      h(UntrustedText, { text: haltReason }),
      ' ',
      h(RunbookLink, { problem: 'MIRROR_HALTED' })
    ),
  h(Summary, {
    key: 'summary',
    entries: [
      ['Read-only mirror', h(Badge, { kind: BADGES[stage] }, stage)],
      ['Source cluster', h(UntrustedText, { text: source })],
      ['Last caught up', caughtUp == null ? 'not yet' : time(caughtUp)]
    ]
  })
]
