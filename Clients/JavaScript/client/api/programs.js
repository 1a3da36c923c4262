// The credentials that a user gives to other programs.

import { newId } from '../base/ids.js'

/** @typedef {import('../core/core.js').Core} Core */

/** Each client's last failed request, which a node may have carried out. @type {WeakMap<object, [string, string]>} */
const failed = new WeakMap()

/**
 * Creates a credential. Repeating the last failed request reuses its id, so that it cannot create a second one.
 * @param {Core['http']} http @param {string} path @param {object} body @returns {Promise<any>}
 */
async function create(http, path, body) {
  const request = path + JSON.stringify(body)
  const [former, formerId] = failed.get(http) ?? []
  const reusedId = former === request && failed.delete(http) && formerId
  const id = reusedId || newId()
  try {
    return await http.post(path, { ...body, request_id: id })
  } catch (/** @type {any} */ error) {
    // What the earlier attempt has created was revoked since.
    if (reusedId && error.code === 'id_reused') return create(http, path, body)
    // During an upgrade, a node of 1.5 refuses the id.
    if (error.code === 'invalid_field' && error.message.includes('request_id')) return http.post(path, body)
    failed.set(http, [request, id])
    throw error
  }
}

/** @param {Core} core @param {string} conversation @returns {import('../../client').Hooks} */
export function hooksOf({ http }, conversation) {
  const path = `/conversations/${conversation}/incoming-hooks`
  /** @param {any} told */
  const hookOf = ({ id, name, url, creator_id: creatorId, creator_name: creatorName = null, created_at }) =>
    ({ id, name, url, creatorId, creatorName, createdAt: Math.round(created_at * 1_000) })
  return {
    create: name => create(http, path, { name }).then(hookOf),
    list: async () => (await http.get(path)).hooks.map(hookOf),
    revoke: async id => void await http.delete(`${path}/${id}`),
  }
}

/** @param {Core} core @returns {import('../../client').AgentTokens} */
export function agentTokensOf({ http }) {
  /** @param {any} told */
  const tokenOf = ({ conversation_ids: conversationIds, created_at, expires_at, ...rest }) =>
    ({ ...rest, conversationIds, createdAt: created_at * 1_000, expiresAt: expires_at * 1_000 })
  return {
    create: ({ conversationIds: conversation_ids, expiresIn: expires_in, ...rest }) =>
      create(http, '/me/tokens', { conversation_ids, expires_in, ...rest }).then(tokenOf),
    list: async () => (await http.get('/me/tokens')).tokens.map(tokenOf),
    revoke: async id => void await http.delete(`/me/tokens/${id}`),
  }
}
