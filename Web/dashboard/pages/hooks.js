import { pauseHook, resumeHook, revokeIncomingHook } from '../model/actions.js'
import { html } from '../draw/elements.js'
import { several } from '../draw/words.js'
import { missing, toConversation, toUser } from '../parts/links.js'
import { tableOf } from '../parts/table.js'
import { time } from '../parts/time.js'

const { section, h1, h2, p, button, bdi } = html

/** @typedef {{ name: string, events: string[], state: string, reason: string | null, lag_entries: number }} Hook */
/**
 * @typedef {Record<'id' | 'name' | 'conversation_id' | 'creator_id', string> &
 *   { creator_name: string | null, created_at: number }} Incoming
 */
/** @typedef {import('./visit.js').Context['change']} Change */

/**
 * Whether the outgoing webhooks keep up, and which incoming ones there are.
 * @type {import('./visit.js').Page}
 */
export const hooks = {
  title: () => 'Webhooks',
  every: 2,
  async load({ admin, people }) {
    const [outgoing, found] = await Promise.all([admin.get('/admin/hooks'), admin.getIfThere('/admin/incoming-hooks')])
    const incoming = /** @type {Incoming[]} */ (found?.hooks ?? [])
    const groups = await people.groupNames(incoming.map((hook) => hook.conversation_id))
    return { outgoing: outgoing.hooks, incoming, groups }
  },
  draw: ({ change }, loaded) => [
    h1({ class: 'title' }, loaded?.outgoing.length + loaded?.incoming.length === 0 ? 'No webhooks' : 'Webhooks'),
    section(
      h2('Outgoing'),
      p('These tell your server what happens in the chat. They are set in cluster.json.'),
      loaded?.outgoing.length > 0 && outgoingTable(loaded.outgoing, change),
    ),
    section(
      h2('Incoming'),
      p('With these, other programs post into a group. Its admins make them in the chat.'),
      loaded?.incoming.length > 0 && incomingTable(loaded.incoming, loaded.groups, change),
    ),
  ],
}

/** @param {Hook[]} list @param {Change} change */
const outgoingTable = (list, change) =>
  tableOf('Webhooks', list, (hook) => hook.name, {
    Name: (hook) => hook.name,
    Events: (hook) => hook.events.join(', '),
    State: ({ state, reason }) => (state === 'ok' ? 'working' : missing(reason ? `${state}: ${reason}` : state)),
    Behind: (hook) => (hook.lag_entries ? several(hook.lag_entries, 'log entry', 'log entries') : 'no'),
    '': ({ name, state }) => {
      const action = state === 'paused' ? resumeHook(name) : pauseHook(name)
      return button({ type: 'button', onclick: () => change(action) }, `${action.button}…`)
    },
  })

/** @param {Incoming[]} list @param {Map<string, string>} groups @param {Change} change */
const incomingTable = (list, groups, change) =>
  tableOf('Incoming webhooks', list, (hook) => hook.id, {
    Name: (hook) => bdi(hook.name),
    Group: ({ conversation_id: id }) => toConversation(id, bdi(groups.get(id))),
    Created: (hook) => [time(hook.created_at), ', ', toUser(hook.creator_id, hook.creator_name ?? 'see by whom')],
    '': (hook) =>
      button({ type: 'button', class: 'grave', onclick: () => change(revokeIncomingHook(hook)) }, 'Revoke…'),
  })
