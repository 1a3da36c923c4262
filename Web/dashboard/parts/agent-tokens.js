import { html } from '../draw/elements.js'
import { count } from '../draw/words.js'
import { tableOf } from './table.js'
import { time } from './time.js'

const { section, h2, button, bdi } = html

/**
 * @typedef {{
 *   id: string, name: string, scope: string, conversation_ids: string[] | null, created_at: number, expires_at: number
 * }} Token
 */

/**
 * Lists the tokens that a user has given to agents, each with a button that revokes it.
 * @param {string} user @param {Token[]} tokens @param {import('../pages/visit.js').Context['change']} change
 */
export const agentTokens = (user, tokens, change) =>
  section(
    h2('Agent tokens'),
    tableOf('Agent tokens', tokens, (token) => token.id, {
      Name: (token) => bdi(token.name),
      Scope: (token) => (token.scope === 'write' ? 'reads and writes' : 'reads'),
      Conversations: ({ conversation_ids: ids }) => (ids ? count(ids.length) : 'all'),
      Created: (token) => time(token.created_at),
      Expires: (token) => time(token.expires_at),
      '': (token) => button({ type: 'button', class: 'grave', onclick: () => change(revoke(user, token)) }, 'Revoke…'),
    }),
  )

/** @param {string} user @param {Token} token @returns {import('./confirm.js').Change} */
const revoke = (user, { id, name }) => ({
  title: `Revoke the agent token ${name}?`,
  button: 'Revoke',
  isGrave: true,
  done: 'The token is revoked.',
  what: 'It stops working at once. Its messages stay, and its user stays logged in and can make another.',
  carryOut: (admin) => admin.delete(`/admin/users/${user}/tokens/${id}`),
})
