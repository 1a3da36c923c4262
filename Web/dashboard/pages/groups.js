import { html } from '../draw/elements.js'
import { count } from '../draw/words.js'
import { invite } from '../model/actions.js'
import { findGroups, groupsPage, kindOf, nameOf } from '../model/groups.js'
import { toConversation } from '../parts/links.js'
import { tableOf } from '../parts/table.js'
import { time } from '../parts/time.js'

const { section, h1, p, a, div, form, input, button, bdi } = html

/** @typedef {import('../model/groups.js').Group} Group */

/**
 * All groups and channels, by name. The page's name is a query string, as `groupsPage` writes it.
 * @type {import('./visit.js').Page}
 */
export const groups = {
  title: () => 'Groups',
  // Each load reads the names of all groups.
  every: 30,
  load: ({ admin }, name) => findGroups(admin, placeIn(name)),
  draw({ watch, change }, loaded, name) {
    const { text, cursor } = placeIn(name)
    const look = /** @type {import('../model/look.js').Look} */ (watch.look)
    const inviteTo = (/** @type {Group} */ group) => change(invite(look.cluster.client_url, [group]))
    return [
      h1({ class: 'title' }, 'Groups'),
      div(
        { class: 'tools', 'data-key': `tools ${text}` },
        form(
          { onsubmit: search },
          input({ name: 'text', type: 'search', value: text, dir: 'auto', ...searchField }),
          button('Search'),
        ),
      ),
      loaded &&
        section(
          { class: 'groups', 'data-key': 'groups' },
          loaded.conversations.length > 0 ? table(loaded.conversations, inviteTo) : p(whyEmpty(text, cursor)),
          p(
            { class: 'hint pages' },
            cursor && a({ href: groupsPage({ text }) }, 'First page'),
            loaded.next_cursor && a({ href: groupsPage({ text, cursor: loaded.next_cursor }) }, 'Next page'),
            text && a({ href: '#/groups' }, 'Show all groups'),
          ),
        ),
    ]
  },
}

const searchField = { 'aria-label': 'Search groups', placeholder: 'Name of a group', autocomplete: 'off' }

/** @param {string} name */
function placeIn(name) {
  const query = new URLSearchParams(name)
  return { text: query.get('q') ?? '', cursor: query.get('cursor') ?? '' }
}

/** @param {Event} event */
function search(event) {
  event.preventDefault()
  const text = new FormData(/** @type {HTMLFormElement} */ (event.target)).get('text')
  location.hash = groupsPage({ text: String(text).trim() })
}

/** @param {string} text @param {string} cursor */
function whyEmpty(text, cursor) {
  if (cursor) return 'There are no more groups.'
  if (text) return ['No group’s name has words that begin with “', bdi(text), '”.']
  return 'Nobody has made a group yet. Groups are made in the chat, with “New chat” and then “New group”.'
}

/** @param {Group[]} list @param {(group: Group) => void} inviteTo */
const table = (list, inviteTo) =>
  tableOf('Groups', list, (group) => group.id, {
    Name: (group) => toConversation(group.id, bdi(nameOf(group))),
    Kind: kindOf,
    Members: (group) => count(group.member_count),
    Created: (group) => time(group.created_at),
    '': (group) =>
      div(
        { class: 'choices' },
        group.member_count > 0 &&
          button(
            { type: 'button', 'aria-label': `Invite: ${nameOf(group)}`, onclick: () => inviteTo(group) },
            'Invite…',
          ),
      ),
  })
