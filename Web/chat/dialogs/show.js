import { explain } from '../errors.js'
import { note } from '../notes.js'

const NAMES = [
  'camera', 'details', 'emoji-picker', 'file', 'new-chat', 'new-group', 'reactions', 'receipts', 'report', 'settings',
]

/** Loads all dialogs, so that they open also after the node that served this page has failed. */
export const preload = (...more) => Promise.allSettled([...NAMES, ...more].map(name => import(`./${name}.js`)))

/** Dialogs are loaded when they are wanted. */
export async function show(name, ...what) {
  const dialog = await import(`./${name}.js`).catch(() => note(explain({ code: 'unreachable' })))
  dialog?.show(...what)
}
