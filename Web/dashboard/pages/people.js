import { html } from '../draw/elements.js'
import { count, several } from '../draw/words.js'
import { invite, revokeInvite } from '../model/actions.js'
import { isID } from '../model/people.js'
import { accountButtons } from '../parts/account.js'
import { search } from '../parts/header.js'
import { missing, toConversation, toUser } from '../parts/links.js'
import { menu } from '../parts/menu.js'
import { tableOf } from '../parts/table.js'
import { teamSummary } from '../parts/team.js'
import { time } from '../parts/time.js'

const { section, h1, p, a, div, form, input, button, bdi, span, details, summary } = html
/** Accounts on a page, and as many as a search finds. */
const pageSize = 100

/**
 * @typedef {import('../model/people.js').Account} Account
 * @typedef {{
 *   id: string, created_at: number, expires_at: number | null, max_uses: number | null, uses: number,
 *   conversation_ids?: string[], guest?: boolean
 * }} Invite
 * @typedef {import('./visit.js').Context} Context
 */

/**
 * The node pages only forwards. This has the page before each that was reached so.
 * @type {Map<string, string>}
 */
const previous = new Map()

/**
 * Accounts and invites. The page's name is what is searched for, or the id of the account after which it begins.
 * @type {import('./visit.js').Page}
 */
export const people = {
  title: () => 'People',
  every: 5,
  async load({ admin, people }, name) {
    // One more than is shown tells whether there is a next page.
    const query = isSearch(name) ? `q=${encodeURIComponent(name)}` : `limit=${pageSize + 1}&after=${name}`
    const [found, open, setup] = await Promise.all([
      admin.get(`/admin/users?${query}`),
      admin.getIfThere('/admin/invites'),
      admin.getIfThere('/admin/team'),
    ])
    const accounts = /** @type {Account[]} */ (found.slice(0, pageSize))
    const next = found.length > pageSize ? accounts[pageSize - 1].user_id : null
    if (next) previous.set(next, name)
    if (!isSearch(name)) accounts.sort((one, other) => one.username.localeCompare(other.username))
    const invites = /** @type {Invite[]} */ (open?.invites ?? [])
    const groups = await people.groupNames(invites.flatMap((one) => one.conversation_ids ?? []))
    return { accounts, next, invites, groups, setup }
  },
  draw(context, loaded, name) {
    const { watch, change } = context
    const look = /** @type {import('../model/look.js').Look} */ (watch.look)
    const total = look.partitions.reduce((sum, partition) => sum + (partition?.accounts ?? 0), 0)
    const text = isSearch(name) ? name : ''
    const open = /** @type {Invite[]} */ (loaded?.invites ?? [])
    return [
      h1({ class: 'title' }, 'People', span({ class: 'word' }, several(total, 'account'))),
      div(
        { class: 'tools', 'data-key': `tools ${text}` },
        form(
          { onsubmit: search },
          input({ name: 'text', type: 'search', value: text, dir: 'auto', ...searchField }),
          button('Search'),
        ),
        button({ type: 'button', class: 'main', onclick: () => change(invite(look.cluster.client_url)) }, 'Invite…'),
      ),
      loaded?.setup && teamSummary(loaded.setup, look.cluster.client_url, change),
      open.length > 0 &&
        details({ class: 'invites' }, summary(several(open.length, 'invite')), invites(open, loaded.groups, change)),
      loaded &&
        section(
          { class: 'people', 'data-key': 'accounts' },
          loaded.accounts.length > 0 && accounts(loaded.accounts, context),
          text ? aboutSearch(loaded.accounts.length, text) : aboutPage(loaded.accounts.length, name, loaded.next),
        ),
    ]
  },
}

const isSearch = (/** @type {string} */ name) => name !== '' && !isID(name)
const searchField = {
  'aria-label': 'Search people',
  placeholder: 'Name or username',
  autocomplete: 'off',
  autocapitalize: 'off',
  spellcheck: 'false',
}

/**
 * After single sign-on a username may be an opaque id, and then only "About" tells two people of one name apart.
 * It is always shown, because the namesake may be on another page.
 * @param {Account[]} list @param {Context} context
 */
const accounts = (list, context) =>
  tableOf('Accounts', list, (account) => account.user_id, {
    Username: ({ user_id: id, username, linked_to: identity }) => [
      toUser(id, bdi(username)),
      identity && div({ class: 'hint' }, 'signs in as ', bdi(identity)),
    ],
    Name: ({ name, about }) => [bdi(name || '–'), about && div({ class: 'hint' }, bdi(about))],
    Role: ({ role, guest, bot }) => [guest ? 'guest' : role, bot && ', bot'],
    Account: ({ deleted, revoked, removed, disabled, totp }) => [
      deleted ? 'deleted' : revoked ? 'revoked' : removed ? 'removed' : disabled ? missing('disabled') : 'active',
      totp && ', second factor',
    ],
    Created: (account) => (Date.parse(account.created_at) ? time(account.created_at) : 'by an import'),
    '': (account) => div({ class: 'choices' }, menu(`Change ${account.username}`, accountButtons(account, context))),
  })

/** @param {number} found @param {string} text */
const aboutSearch = (found, text) =>
  p(
    { class: 'hint' },
    !found && ['No username or display name has words that begin with “', bdi(text), '”. '],
    !found && /^[a-z]$/i.test(text) && 'Type at least two letters. ',
    found >= pageSize && `Only ${pageSize} are shown: type more of the name. `,
    a({ href: '#/people' }, 'Show everybody'),
  )

/** @param {number} shown @param {string} after @param {string | null} next */
function aboutPage(shown, after, next) {
  if (!after && !next) return !shown && p('Nobody has signed up yet. Invite somebody.')
  const back = previous.get(after)
  return p(
    { class: 'hint pages' },
    after && a({ href: `#/people/${back ?? ''}` }, back === undefined ? 'First page' : 'Previous page'),
    next && a({ href: `#/people/${next}` }, 'Next page'),
    span('Pages go by user id, not by name: search to find somebody.'),
  )
}

/** @param {Invite[]} list @param {Map<string, string>} groups @param {Context['change']} change */
const invites = (list, groups, change) =>
  tableOf('Invites', list, (one) => one.id, {
    Created: (one) => time(one.created_at),
    Expires: (one) => (one.expires_at ? time(one.expires_at) : 'never'),
    'Signed up': ({ uses, max_uses: most }) => (most ? `${count(uses)} of ${count(most)}` : count(uses)),
    For: ({ guest }) => (guest ? 'guests' : 'members'),
    Joins: ({ conversation_ids: ids = [] }) =>
      ids.length ? ids.map((id, index) => [index > 0 && ', ', toConversation(id, bdi(groups.get(id)))]) : 'no group',
    '': ({ id }) =>
      div(
        { class: 'choices' },
        button({ type: 'button', class: 'grave', onclick: () => change(revokeInvite(id)) }, 'Revoke…'),
      ),
  })
