import { pauseHook, resumeHook } from '../model/actions.js'
import { html } from '../draw/elements.js'
import { several } from '../draw/words.js'
import { missing } from '../parts/links.js'
import { tableOf } from '../parts/table.js'

const { section, h1, p, button } = html

/** @typedef {{ name: string, events: string[], state: string, reason: string | null, lag_entries: number }} Hook */

/**
 * Whether the webhooks keep up, and why not.
 * @type {import('./visit.js').Page}
 */
export const hooks = {
  title: () => 'Webhooks',
  every: 2,
  load: async ({ admin }) => (await admin.get('/admin/hooks')).hooks,
  draw: ({ change }, loaded) => [
    h1({ class: 'title' }, loaded?.length === 0 ? 'No webhooks' : 'Webhooks'),
    p('Webhooks tell your server what happens in the chat. They are set in cluster.json.'),
    loaded?.length > 0 &&
      section(
        tableOf('Webhooks', /** @type {Hook[]} */ (loaded), (hook) => hook.name, {
          Name: (hook) => hook.name,
          Events: (hook) => hook.events.join(', '),
          State: ({ state, reason }) => (state === 'ok' ? 'working' : missing(reason ? `${state}: ${reason}` : state)),
          Behind: (hook) => (hook.lag_entries ? several(hook.lag_entries, 'log entry', 'log entries') : 'no'),
          '': ({ name, state }) => {
            const action = state === 'paused' ? resumeHook(name) : pauseHook(name)
            return button({ type: 'button', onclick: () => change(action) }, `${action.button}…`)
          },
        }),
      ),
  ],
}
