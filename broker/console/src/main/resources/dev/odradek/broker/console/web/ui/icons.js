import { h } from './dom.js'

/** The outline of each page's icon on a 16 by 16 grid, keyed like the pages in main.js. */
const PATHS = {
  '': 'M2 2h5v6H2zM9 2h5v3H9zM9 7h5v7H9zM2 10h5v4H2z',
  topics: 'M2 2.5h12v3H2zM2 6.5h12v3H2zM2 10.5h12v3H2z',
  groups: 'M4 5a2 2 0 1 0 4 0a2 2 0 1 0-4 0M2 14a4 4.5 0 0 1 8 0M10.5 3a2 2 0 0 1 0 4M12 9.7a4 4.5 0 0 1 2.5 4.3',
  transactions: 'M4.5 2.5h-2v11h2M11.5 2.5h2v11h-2M5.5 8l2 2 3-4',
  schemas:
    'M6 2H5a1 1 0 0 0-1 1v3.5L2.5 8L4 9.5V13a1 1 0 0 0 1 1h1M10 2h1a1 1 0 0 1 1 1v3.5L13.5 8L12 9.5V13a1 1 0 0 1-1 1h-1',
  settings: 'M2 4h12M2 8h12M2 12h12M5 2.5v3M11 6.5v3M7 10.5v3',
  users: 'M5.5 5a2.5 2.5 0 1 0 5 0a2.5 2.5 0 1 0-5 0M3 14a5 4.5 0 0 1 10 0',
  acls: 'M3.5 7h9v7h-9zM5.5 7V4.5a2.5 2.5 0 0 1 5 0V7',
  quotas: 'M3 13a6.2 6.2 0 1 1 10 0M8 9.5l3-3.5',
  moves: 'M2 5h12l-3-3M14 11H2l3 3',
  balancer: 'M8 2v12M5 14h6M3 4h10M3 4L1.2 9a1.9 1.6 0 0 0 3.6 0zM13 4l-1.8 5a1.9 1.6 0 0 0 3.6 0z',
  quorum: 'M6.5 2h3v3h-3zM2 11h3v3H2zM11 11h3v3h-3zM7 5l-3.5 6M9 5l3.5 6M5 12.5h6',
  'client-metrics': 'M1.5 8h3l2-5 3 10 2-5h3',
  'old-clients': 'M2 8a6 6 0 1 0 12 0a6 6 0 1 0-12 0M8 4.5V8l2.5 1.5'
}

export const PageIcon = ({ path }) =>
  h('svg', { class: 'icon', viewBox: '0 0 16 16', 'aria-hidden': true }, h('path', { d: PATHS[path] }))
