/** @typedef {import('./core.js').Core} Core */

/** @param {Core} core @returns {Promise<import('../client').Settings>} */
export async function settings({ http }) {
  const [{ hide_last_seen, reachable_by }, { hide_receipts }] =
    await Promise.all([http.get('/settings'), http.get('/me')])
  return { hideLastSeen: hide_last_seen, hideReceipts: hide_receipts, reachableBy: reachable_by }
}

/** @param {Core} core @param {Partial<import('../client').Settings>} change */
export async function updateSettings(core, { hideLastSeen, hideReceipts, reachableBy }) {
  if (hideReceipts !== undefined) await core.http.put('/me', { hide_receipts: hideReceipts })
  await core.http.put('/settings', { hide_last_seen: hideLastSeen, reachable_by: reachableBy })
  return settings(core)
}

/** @param {Core} core @returns {Promise<import('../client').Device[]>} */
export async function devices({ account, http }) {
  const current = await account.deviceId()
  const all = await http.get('/devices')
  return all.map((/** @type {any} */ device) => ({
    id: device.device_id,
    current: device.device_id === current,
    online: device.status === 'online',
    createdAt: Date.parse(device.created_at),
    lastSeen: device.last_online ? Date.parse(device.last_online) : null,
  }))
}
