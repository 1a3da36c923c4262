import { createAPIKey, removeKey, revokeAPIKey, rotateKeys } from '../model/actions.js'
import { html } from '../draw/elements.js'
import { tableOf } from '../parts/table.js'
import { time } from '../parts/time.js'

const { section, h1, h2, p, button, code } = html

/** @typedef {{ id: string, created_at: string, active_at: string | null, signs: boolean }} Key */
/** @typedef {{ id: string, name: string, scope: string, created_at: string, expires_at: string | null }} APIKey */

/**
 * The keys that sign logins, and those of the server API.
 * @type {import('./visit.js').Page}
 */
export const keys = {
  title: () => 'Keys',
  every: 2,
  load: async ({ admin }) => ({ signing: await admin.get('/admin/keys'), api: await admin.get('/admin/apikeys') }),
  draw: ({ change }, loaded) => [
    h1({ class: 'title' }, 'Signing keys'),
    p('Logins are signed by a key that all nodes have. An old one goes by itself when all that it signed has expired.'),
    loaded &&
      section(
        tableOf('Signing keys', /** @type {Key[]} */ (loaded.signing), (key) => key.id, {
          Key: (key) => code({ class: 'id' }, key.id),
          Created: (key) => time(key.created_at),
          State: (key) => (key.signs ? 'signs new logins' : key.active_at ? 'old, still verifies' : 'new, signs soon'),
          '': ({ id, signs }) =>
            !signs && button({ type: 'button', class: 'grave', onclick: () => change(removeKey(id)) }, 'Remove…'),
        }),
        button({ type: 'button', class: 'main', onclick: () => change(rotateKeys()) }, 'Rotate…'),
      ),
    loaded &&
      section(
        h2('API keys'),
        loaded.api.length > 0 &&
          tableOf('API keys', /** @type {APIKey[]} */ (loaded.api), (key) => key.id, {
            Name: (key) => key.name,
            Scope: (key) => key.scope,
            Created: (key) => time(key.created_at),
            Expires: (key) => (key.expires_at ? time(key.expires_at) : 'never'),
            '': ({ id, name }) =>
              button({ type: 'button', class: 'grave', onclick: () => change(revokeAPIKey(id, name)) }, 'Revoke…'),
          }),
        loaded.api.length === 0 && p('With an API key, your back end can manage users and send messages.'),
        button({ type: 'button', class: 'main', onclick: () => change(createAPIKey()) }, 'Create API key…'),
      ),
  ],
}
