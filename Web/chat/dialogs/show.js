import { note } from '../notes.js'

const NAMES = ['camera', 'details', 'emoji-picker', 'file', 'new-group', 'receipts', 'report', 'settings']

/** Loads all dialogs, so that they open also after the node that served this page has failed. */
export const preload = () => Promise.allSettled(NAMES.map(name => import(`./${name}.js`)))

/** Dialogs are loaded when they are wanted. */
export async function show(name, ...what) {
  const dialog = await import(`./${name}.js`).catch(() => note('No connection. Try again in a moment.'))
  dialog?.show(...what)
}
