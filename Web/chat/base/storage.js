/**
 * Where a browser forbids storage, even asking for it throws. Then things are kept until the page is closed.
 * @param {'localStorage' | 'sessionStorage'} name @returns {Pick<Storage, 'getItem' | 'setItem' | 'removeItem'>}
 */
function storage(name) {
  try {
    if (window[name]) return window[name]
  } catch {
    // As if there were none.
  }
  const items = new Map()
  return {
    getItem: key => items.get(key) ?? null,
    setItem: (key, value) => void items.set(key, value),
    removeItem: key => void items.delete(key),
  }
}

/**
 * The address of the chat's own files. For the built-in page, it ends with their version. Other modules must not use
 * their own address, because the build moves them into chunks. This module is then no longer in `base/`.
 */
export const FILES = new URL('.', import.meta.url).href.replace(/base\/$/, '')
/** The address of the node that has served the chat. It may have a path. */
export const HERE = FILES.replace(/v\/[\da-f]{12}\/$/, '')

/**
 * The name of something stored. Clusters under other paths of this origin have the same storage.
 * @param {string} name
 */
export const own = name => new URL(name, HERE).pathname.slice(1)

export const onDevice = storage('localStorage')
export const inTab = storage('sessionStorage')

/**
 * Stores something on this device if there is room. Nothing may depend on it.
 * @param {string} key @param {string} value
 */
export function keep(key, value) {
  try {
    onDevice.setItem(key, value)
  } catch {
    // There is no room.
  }
}
