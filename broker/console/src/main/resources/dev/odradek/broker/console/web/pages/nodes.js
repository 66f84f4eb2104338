import { h } from '../ui/dom.js'
import { Page } from '../ui/layout.js'
import { useAhead, useServer } from '../ui/server.js'
import { Settings, settingsRequest } from '../ui/settings.js'
import { Loaded } from '../ui/states.js'
import { Tabs } from '../ui/tabs.js'

/** Settings of all nodes, and of each. */
export function NodeSettings({ route, me }) {
  const [, tab = ''] = route.parts
  const from = useServer('overview')
  useAhead(from, settingsRequest('broker', tab.replace('node-', '')))
  const of = name => h(Settings, { key: name, type: 'broker', name, mayAlter: me.may.alterConfigs })
  return h(
    Page,
    { title: 'Settings of nodes' },
    h(Loaded, {
      from,
      children: ({ nodes }) => {
        const brokers = nodes.filter(node => node.roles.includes('broker'))
        const pages = Object.fromEntries([
          ['', ['All nodes', () => of('')]],
          ...brokers.map(({ id }) => [`node-${id}`, [`Node ${id}`, () => of(String(id))]])
        ])
        return h(Tabs, { parts: ['settings'], tab, pages })
      }
    })
  )
}
