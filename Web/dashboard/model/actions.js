/**
 * What operators can do.
 * @typedef {import('../parts/confirm.js').Change} Change
 */

/** @param {string} id @returns {Change} */
export const drain = (id) => ({
  title: `Drain ${id}?`,
  button: 'Drain',
  done: `${id} is drained.`,
  what:
    `${id} hands its partitions over and sends its clients to other nodes. ` +
    'It takes no more sessions until it is restarted. Nothing is lost.',
  carryOut: (admin) => admin.post('/admin/drain', { node_id: id }),
})

/** @param {string} id @returns {Change} */
export const leave = (id) => ({
  title: `Let ${id} leave the cluster?`,
  button: 'Let it leave',
  typed: id,
  done: `${id} is leaving.`,
  what: `${id} gives its copies to the other nodes. Then it leaves for good, and stops. This cannot be undone.`,
  carryOut: (admin) => admin.post('/admin/leave', { node_id: id }),
})

/** @param {string} id @param {boolean} isUp @returns {Change} */
export const remove = (id, isUp) => ({
  title: `Remove ${id} for good?`,
  button: 'Remove',
  typed: id,
  isGrave: true,
  done: `${id} is removed. The others fill new copies.`,
  what:
    (isUp ? `${id} is running: it is cut off at once. ` : '') +
    `The others take ${id} for gone for good and make new copies of what it had. With its data it can never come back.`,
  carryOut: (admin) => admin.post('/admin/remove', { node_id: id, force: String(isUp) }),
})

/** @param {string} id @param {string} name @returns {Change} */
export const logOut = (id, name) => ({
  title: `Log ${name} out?`,
  button: 'Log out',
  done: `${name} is logged out.`,
  what: `All sessions of ${name} end within a second, on all devices. They can log in again.`,
  carryOut: (admin) => admin.post(`/admin/users/${id}/logout`),
})

/** @param {string} id @param {string} name @returns {Change} */
export const disable = (id, name) => ({
  title: `Disable ${name}?`,
  button: 'Disable',
  isGrave: true,
  done: `${name} is disabled.`,
  what: `All sessions of ${name} end, and they cannot log in until the account is enabled again. Their messages stay.`,
  carryOut: (admin) => admin.post(`/admin/users/${id}/disable`),
})

/** @param {string} id @param {string} name @returns {Change} */
export const enable = (id, name) => ({
  title: `Enable ${name}?`,
  button: 'Enable',
  done: `${name} is enabled.`,
  what: `${name} can log in again.`,
  carryOut: (admin) => admin.post(`/admin/users/${id}/enable`),
})

/** @returns {Change} */
export const rotateKeys = () => ({
  title: 'Make a new signing key?',
  button: 'Rotate',
  done: 'A new key signs in a second or two.',
  what:
    'New logins are signed by a new key as soon as every node has it. ' +
    'Nobody is logged out: the old key goes when all that it signed has expired.',
  carryOut: (admin) => admin.post('/admin/keys/rotate'),
})

/** @param {string} id @returns {Change} */
export const removeKey = (id) => ({
  title: 'Remove this key?',
  button: 'Remove',
  typed: id.slice(0, 8),
  isGrave: true,
  done: 'The key is removed.',
  what: 'Everybody whose login was signed by it is logged out at once. Do this when the key got into other hands.',
  carryOut: (admin) => admin.delete(`/admin/keys/${id}`),
})

/** @param {string} conversation @param {number} seq @returns {Change} */
export const closeReports = (conversation, seq) => ({
  title: 'Close the reports of this message?',
  button: 'Close reports',
  done: 'The reports are closed.',
  what: 'They leave this list. The message stays, and nobody is told.',
  carryOut: (admin) => admin.delete(`/admin/reports/${conversation}/${seq}`),
})

/** @param {string} id @param {string} name @returns {Change} */
export const revokeAPIKey = (id, name) => ({
  title: `Revoke the API key ${name}?`,
  button: 'Revoke',
  typed: name,
  isGrave: true,
  done: 'The key is revoked.',
  what: 'Every node refuses it within a second. Tokens that were made with it stay valid.',
  carryOut: (admin) => admin.delete(`/admin/apikeys/${id}`),
})

/** @param {string} name @returns {Change} */
export const pauseHook = (name) => ({
  title: `Pause the webhook ${name}?`,
  button: 'Pause',
  done: `${name} is paused.`,
  what: 'Its events wait until you resume it.',
  carryOut: (admin) => admin.post(`/admin/hooks/${name}/pause`),
})

/** @param {string} name @returns {Change} */
export const resumeHook = (name) => ({
  title: `Resume the webhook ${name}?`,
  button: 'Resume',
  done: `${name} is resumed.`,
  what: 'It continues where it stopped.',
  carryOut: (admin) => admin.post(`/admin/hooks/${name}/resume`),
})
