/**
 * What became of a message, as `/admin/messages/{id}` tells it.
 * @typedef {{
 *   node_id: string, answered: boolean, holds: boolean | null, synced_at: number | null, applied: boolean | null
 * }} Copy
 * @typedef {{
 *   user_id: string, device_id: string, acknowledged: boolean, came_later: boolean, online_since: string | null,
 *   explanation: string
 * }} Device
 * @typedef {{
 *   conversation_id: string, seq: number, sender_id: string, origin_device_id: string, sent_at: number,
 *   partition: number, leader: string, replicas: Copy[],
 *   readers: string[], read_by?: string[], devices: Device[], devices_unknown: string[]
 * }} Fate
 *
 * What that means for one device, or for a reader who has none from that time.
 * @typedef {{
 *   user: string, device: string | null, state: 'sent' | 'has' | 'waits' | 'later', why: string, since: string | null
 * }} Arrival
 */

/**
 * Those that wait for it come first.
 * @param {Fate} fate
 * @returns {Arrival[]}
 */
export function arrivals(fate) {
  const devices = fate.devices.map((device) => atDevice(device, fate))
  const owners = new Set(devices.filter(({ state }) => state !== 'later').map(({ user }) => user))
  const all = [...devices, ...fate.readers.filter((id) => !owners.has(id)).map((id) => atReader(id, fate))]
  return [...all.filter(({ state }) => state === 'waits'), ...all.filter(({ state }) => state !== 'waits')]
}

/** @param {Device} device @param {Fate} fate @returns {Arrival} */
function atDevice({ user_id: user, device_id: device, acknowledged, came_later, explanation, online_since }, fate) {
  const isOrigin = user === fate.sender_id && device === fate.origin_device_id
  const state = isOrigin ? 'sent' : acknowledged ? 'has' : came_later ? 'later' : 'waits'
  return { user, device, state, why: state === 'has' ? 'has confirmed that it arrived' : explanation, since: online_since }
}

/**
 * No device of this reader has the message or waits for it, so their read mark decides.
 * @param {string} user @param {Fate} fate @returns {Arrival}
 */
function atReader(user, { sender_id, read_by = [], devices, devices_unknown }) {
  const reader = { user, device: null, since: null }
  if (user === sender_id) return { ...reader, state: 'sent', why: 'sent the message' }
  if (read_by.includes(user)) return { ...reader, state: 'has', why: 'has read it' }
  if (devices_unknown.includes(user)) {
    return { ...reader, state: 'waits', why: 'their devices cannot be read: their partition has no leader' }
  }
  const hasDevice = devices.some((device) => device.user_id === user)
  return { ...reader, state: 'waits', why: hasDevice ? 'has not read it yet' : 'has never connected a device' }
}
