import { h } from './dom.js'
import { routeUrl } from './route.js'

/** The section of the manual for each problem. The build checks that they exist. */
const RUNBOOKS = {
  CERTIFICATE_EXPIRED: 'operating/runbook-alerts.md#a-certificate-is-expiring',
  CERTIFICATE_EXPIRING: 'operating/runbook-alerts.md#a-certificate-is-expiring',
  COORDINATOR_STATE_FULL: 'operating/runbook-alerts.md#groups-are-filling-the-heap',
  COORDINATOR_STATE_LARGE: 'operating/runbook-alerts.md#groups-are-filling-the-heap',
  DISK_FULL: 'operating/runbook-disks.md#free-space-on-a-full-disk',
  DISK_OFFLINE: 'operating/runbook-disks.md#replace-a-failed-disk',
  DISK_STALLED: 'operating/runbook-disks.md#handle-a-stalled-disk',
  FOLLOWER_SLOW: 'operating/runbook-alerts.md#a-follower-is-slow',
  GROUP_NOT_COMMITTING: 'operating/runbook-alerts.md#a-consumer-group-does-not-commit',
  LEADER_ISOLATED: 'operating/runbook-alerts.md#a-leader-is-isolated',
  LOG_DAMAGED: 'operating/runbook-disks.md#replace-a-damaged-replica',
  LOG_DIRECTORY_FULL: 'operating/runbook-disks.md#free-space-on-a-full-disk',
  METADATA_DAMAGED: 'operating/runbook-recovery.md#recover-a-damaged-metadata-log',
  METADATA_DISK_LOW: 'operating/runbook-disks.md#free-space-on-a-full-disk',
  MIN_ISR_LOWERED: 'operating/runbook-alerts.md#the-minimum-isr-is-lower-than-configured',
  MIRROR_HALTED: 'operating/runbook-alerts.md#a-mirror-has-halted',
  MOVE_STUCK: 'operating/balancing.md#when-a-move-is-stuck',
  NODE_DISCONNECTED: 'operating/runbook-alerts.md#a-node-is-disconnected',
  NODE_DOWN: 'operating/runbook-alerts.md#a-node-is-down',
  OUT_OF_SYNC: 'operating/runbook-alerts.md#replicas-are-out-of-sync',
  PARTITION_OFFLINE: 'operating/runbook-recovery.md#recover-a-partition-without-a-leader',
  PRODUCER_STATE_DROPPED: 'operating/runbook-alerts.md#producers-are-filling-the-heap',
  PRODUCER_STATE_LARGE: 'operating/runbook-alerts.md#producers-are-filling-the-heap',
  RECORDS_DAMAGED: 'operating/runbook-disks.md#replace-a-damaged-replica',
  REMOTE_RECORDS_DAMAGED: 'operating/troubleshooting.md#tiered-storage',
  REMOTE_RECORDS_MISSING: 'operating/tiered-storage.md#when-the-metadata-is-missing',
  REMOTE_STORAGE_FAILING: 'operating/tiered-storage.md#when-the-store-fails',
  REPORT_MISSING: 'reference/console.md#problems',
  SCHEMAS_AT_RISK: 'operating/schema-registry.md#monitor-it',
  SCHEMAS_LOST: 'operating/schema-registry.md#monitor-it',
  TRANSACTION_HANGING: 'operating/runbook-recovery.md#end-a-hanging-transaction',
  UNDER_MIN_ISR: 'operating/runbook-alerts.md#replicas-are-out-of-sync'
}

/** Returns the route of a path below `docs/`, or undefined if the broker does not serve that page. */
export function manualUrl(path) {
  const [, folder, page, section] = path.match(/^(operating|reference)\/([\w-]+)\.md(?:#(.*))?$/) ?? []
  return folder && routeUrl(['manual', folder, page], { section })
}

export const RunbookLink = ({ problem }) =>
  problem in RUNBOOKS && h('a', { class: 'runbook', href: manualUrl(RUNBOOKS[problem]) }, 'Runbook')
