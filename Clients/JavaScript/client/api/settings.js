import { RoostError } from '../base/errors.js'
import { milliseconds } from '../state/message-view.js'
import { statusRecord } from '../core/people.js'

/** @typedef {import('../core/core.js').Core} Core */

/** @param {Core} core @returns {Promise<import('../../client').Settings>} */
export async function settings({ http }) {
  const [{ hide_last_seen, reachable_by }, { hide_receipts, quiet_until, quiet_hours = null }] =
    await Promise.all([http.get('/settings'), http.get('/me')])
  return {
    hideLastSeen: hide_last_seen, hideReceipts: hide_receipts, reachableBy: reachable_by,
    quietUntil: milliseconds(quiet_until), quietHours: quiet_hours,
  }
}

/** @param {Core} core @param {Partial<import('../../client').Settings>} change */
export async function updateSettings(core, { hideLastSeen, hideReceipts, reachableBy, quietUntil, quietHours }) {
  if (quietUntil !== undefined || quietHours !== undefined) {
    await changeMe(core, { quiet_until: quietUntil && quietUntil / 1_000, quiet_hours: quietHours })
  }
  if (hideReceipts !== undefined) await core.http.put('/me', { hide_receipts: hideReceipts })
  if (hideLastSeen !== undefined || reachableBy !== undefined) {
    await core.http.put('/settings', { hide_last_seen: hideLastSeen, reachable_by: reachableBy })
  }
  return settings(core)
}

/** @param {Core} core @returns {Promise<import('../../client').Device[]>} */
export async function devices({ account, http }) {
  const current = await account.deviceId()
  const [all, { meta }] = await Promise.all([http.get('/devices'), http.get('/me')])
  return all.map((/** @type {any} */ device) => ({
    id: device.device_id,
    name: nameIn(meta, device.device_id) ?? device.device_name ?? null,
    cameBy: device.came_by === 'link' ? 'link' : 'signIn',
    linkedBy: device.linked_by ?? null,
    current: device.device_id === current,
    signedIn: device.signed_in ?? true,
    online: device.status === 'online',
    createdAt: Date.parse(device.created_at),
    lastSeen: device.last_online ? Date.parse(device.last_online) : null,
    ...device.approximate && { lastSeenIsApproximate: true },
  }))
}

/** The names of all devices have to fit into the user's `meta`. A name with more characters is `invalid_field`. */
const MAX_NAME = 40

/** @param {any} meta @param {string} id @returns {string | null} */
function nameIn(meta, id) {
  const name = meta?.roost_devices?.[id]
  return typeof name === 'string' ? name : null
}

/**
 * The name is kept in the user's `meta`, which only they can read. A device's id is in every message that it sends.
 * @param {Core} core @param {string} name
 */
export async function nameDevice({ account, http, state }, name) {
  if (name.length > MAX_NAME) throw new RoostError('invalid_field', `name must have at most ${MAX_NAME} characters`)
  const id = await account.deviceId()
  if (nameIn(state.user?.meta, id) === name) return
  /** @type {{ device_id: string }[]} */
  const all = await http.get('/devices')
  const { meta } = await http.get('/me')
  // An application may keep something there to which nothing can be added.
  if (typeof meta !== 'object' || Array.isArray(meta)) return
  const others = all.map(({ device_id }) => [device_id, nameIn(meta, device_id)]).filter(([, known]) => known)
  await http.put('/me', { meta: { ...meta, roost_devices: Object.fromEntries([...others, [id, name]]) } })
}

/** @param {import('../core/core.js').Core} core @param {import('../../client').ProfileChange} profile */
export async function updateProfile(core, { original, ...profile }) {
  const avatar = await core.files.avatar(profile.avatar, original)
  await changeMe(core, { ...profile, avatar, status: statusRecord(profile.status) })
}

/** @param {Core} core @param {Record<string, unknown>} change */
async function changeMe(core, change) {
  const answer = await core.http.put('/me', change)
  core.learn([{ op: 'me', user: await core.account.keepUser(answer) }])
}
