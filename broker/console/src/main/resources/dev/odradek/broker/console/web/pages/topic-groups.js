import { h } from '../ui/dom.js'
import { GroupList } from './groups.js'

/** The groups that have offsets in a topic, with their lag in that topic only. */
export const TopicGroups = ({ name, route }) =>
  h(GroupList, {
    path: 'topic/groups',
    query: { name },
    route,
    empty: 'No group that you can view has committed offsets in this topic.'
  })
