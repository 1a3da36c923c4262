let last = 0
let count = 0

/**
 * A UUIDv7. Those that are made one after the other sort so, also within a millisecond and where the clock was set
 * back: the order in which operations are kept. (`crypto.randomUUID` is missing on pages without TLS.)
 */
export function newId(now = Date.now()) {
  count = now > last ? 0 : count + 1
  last = Math.max(now, last) + (count >> 12)
  count &= 0xfff
  // React Native has no `crypto`. Ids must be unique, but are no secrets.
  const bytes = globalThis.crypto?.getRandomValues?.(new Uint8Array(16)) ??
    new Uint8Array(16).map(() => Math.random() * 256)
  const view = new DataView(bytes.buffer)
  view.setUint32(0, last / 0x10000)
  view.setUint16(4, last % 0x10000)
  view.setUint16(6, 0x7000 | count)
  bytes[8] = 0x80 | (bytes[8] & 0x3f)
  const hex = Array.from(bytes, byte => byte.toString(16).padStart(2, '0')).join('')
  return hex.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5')
}

/**
 * When it was made, in milliseconds.
 * @param {string} id
 */
export const timeOf = id => parseInt(id.slice(0, 8) + id.slice(9, 13), 16)
