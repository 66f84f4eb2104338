import { h } from '../ui/dom.js'
import { Field } from '../ui/form.js'
import { Page } from '../ui/layout.js'
import { navigate, routeUrl } from '../ui/route.js'
import { usePrefetch, useServer } from '../ui/server.js'
import { Settings, settingsRequest } from '../ui/settings.js'
import { Loaded } from '../ui/states.js'
import { Tabs } from '../ui/tabs.js'

/** With more brokers, only the selected one has a tab. */
const BROKER_TABS_MAX = 8

const tabOf = id => `node-${id}`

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
        const ids = nodes.filter(node => node.roles.includes('broker')).map(node => node.id)
        const hasChooser = ids.length > BROKER_TABS_MAX
        const pages = Object.fromEntries([
          ['', ['All brokers', () => settingsOf('')]],
          ...ids
            .filter(id => !hasChooser || tabOf(id) === tab)
            .map(id => [tabOf(id), [`Broker ${id}`, () => settingsOf(String(id))]])
        ])
        return [
          hasChooser && h(BrokerChooser, { key: 'chooser', ids, tab }),
          h(Tabs, { key: 'tabs', parts: ['settings'], tab, pages })
        ]
      }
    })
  )
}

/** Navigates only when submitted, because arrow keys change the value of a closed `select`. */
function BrokerChooser({ ids, tab }) {
  const handleSubmit = event => {
    event.preventDefault()
    navigate(routeUrl(['settings', new FormData(event.currentTarget).get('broker')]))
  }
  return h(
    'form',
    { class: 'bar', onSubmit: handleSubmit },
    h(Field, { label: 'Broker', name: 'broker', options: ids.map(id => [tabOf(id), id]), defaultValue: tab }),
    h('button', { type: 'submit' }, 'Show settings')
  )
}
