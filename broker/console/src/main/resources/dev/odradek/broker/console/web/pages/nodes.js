import { h } from '../ui/dom.js'
import { Page } from '../ui/layout.js'
import { usePrefetch, useServer } from '../ui/server.js'
import { Settings, settingsRequest } from '../ui/settings.js'
import { Loaded } from '../ui/states.js'
import { Tabs } from '../ui/tabs.js'

/** The cluster-wide broker defaults, and the settings of each broker. */
export function NodeSettings({ route, me }) {
  const [, tab = ''] = route.parts
  const result = useServer('overview', { brief: true })
  usePrefetch(result, settingsRequest('broker', tab.replace('node-', '')))
  const settingsOf = name => h(Settings, { key: name, type: 'broker', name, canAlter: me.may.alterConfigs })
  return h(
    Page,
    { title: 'Broker settings' },
    h(Loaded, {
      result,
      children: ({ nodes }) => {
        const brokers = nodes.filter(node => node.roles.includes('broker'))
        const pages = Object.fromEntries([
          ['', ['All brokers', () => settingsOf('')]],
          ...brokers.map(({ id }) => [`node-${id}`, [`Broker ${id}`, () => settingsOf(String(id))]])
        ])
        return h(Tabs, { parts: ['settings'], tab, pages })
      }
    })
  )
}
