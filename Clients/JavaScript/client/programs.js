// The credentials that a user gives to other programs.

/** @typedef {import('./core.js').Core} Core */

/** @param {Core} core @param {string} conversation @returns {import('../client').Hooks} */
export function hooksOf({ http }, conversation) {
  const path = `/conversations/${conversation}/incoming-hooks`
  /** @param {any} told */
  const hookOf = ({ id, name, url, creator_id: creatorId, creator_name: creatorName = null, created_at }) =>
    ({ id, name, url, creatorId, creatorName, createdAt: Math.round(created_at * 1_000) })
  return {
    create: name => http.post(path, { name }).then(hookOf),
    list: async () => (await http.get(path)).hooks.map(hookOf),
    revoke: async id => void await http.delete(`${path}/${id}`),
  }
}

/** @param {Core} core @returns {import('../client').AgentTokens} */
export function agentTokensOf({ http }) {
  /** @param {any} told */
  const tokenOf = ({ conversation_ids: conversationIds, created_at, expires_at, ...rest }) =>
    ({ ...rest, conversationIds, createdAt: created_at * 1_000, expiresAt: expires_at * 1_000 })
  return {
    create: ({ conversationIds: conversation_ids, expiresIn: expires_in, ...rest }) =>
      http.post('/me/tokens', { conversation_ids, expires_in, ...rest }).then(tokenOf),
    list: async () => (await http.get('/me/tokens')).tokens.map(tokenOf),
    revoke: async id => void await http.delete(`/me/tokens/${id}`),
  }
}
