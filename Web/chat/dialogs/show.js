import { explain } from '../errors.js'
import { note } from '../notes.js'
import { FILES, keep, onDevice, own } from '../storage.js'
import { addStyles } from '../styles.js'
import { updateNow } from '../updates.js'

const NAMES = [
  'camera', 'details', 'directory', 'emoji-picker', 'file', 'forward', 'invitation', 'invite', 'invite-links',
  'new-chat', 'new-group', 'people', 'person', 'reactions', 'receipts', 'recorder', 'report', 'restrict',
  'selection', 'settings', 'help',
  '../calls/meeting', '../chat/hover', '../chat/intro', '../groups/join', '../mentions/hint', '../mentions/list',
  '../previews/late', '../programs/agents', '../programs/buttons', '../programs/hooks',
  '../attachments/animation', '../attachments/voice-note', '../markdown/view', '../sidebar/search-results',
  '../chat/mention-list', '../mentions/jump', '../sidebar/waiting', '../pins/bar',
  '../history/floating-date', '../history/go-to-day',
  '../phone/location', '../saved/card', '../saved/line', '../saved/save',
  '../later/dialog', '../later/marks',
  '../scheduled/line', '../scheduled/remind', '../scheduled/send-later',
  '../calls/actions', '../calls/line', '../calls/window',
  '../polls/new-poll', '../polls/poll', '../polls/votes', '../previews/card', '../previews/draft-preview',
  '../attachments/pictures',
  '../attachments/thumbnail', '../chat/emoji-completion', '../text/contacts', '../threads/rootless-bar',
  '../threads/list', '../threads/locate', '../threads/marks', '../threads/panel', '../quiet/level',
  '../selecting/selection', '../chat/unfinished-edits',
]
const VISITED = own('roost.visited')

export const isFirstVisit = !onDevice.getItem(VISITED)
/** A browser does not ask twice for a module that has failed, so the next try has another address. */
const failures = new Map()
const loading = new Map()
/** The modules that are ready, by their names. */
export const loaded = new Map()
/** The files in `styles/` that imported modules have asked for, each with its request unless that has failed. */
const neededStyles = new Map()

/** For a module that others import: whatever loads with it is ready only once this file in `styles/` applies. */
export const needStyles = name => neededStyles.set(name, null)

function addNeededStyles(name) {
  const request = neededStyles.get(name) ?? addStyles(name).catch(error => {
    needStyles(name)
    throw error
  })
  neededStyles.set(name, request)
  return request
}

/** A module that exports `styles`, the name of a file in `styles/`, is ready once that file applies too. */
export function load(name) {
  if (!loading.has(name)) loading.set(name, fetchModule(name).finally(() => loaded.has(name) || loading.delete(name)))
  return loading.get(name)
}

async function fetchModule(name) {
  const failed = failures.get(name) ?? 0
  const module = await import(`${FILES}dialogs/${name}.js${failed ? `?${failed}` : ''}`).catch(error => {
    failures.set(name, failed + 1)
    throw error
  })
  await Promise.all([...neededStyles.keys()].map(addNeededStyles))
  if (module.styles) await addStyles(module.styles)
  loaded.set(name, module)
  return module
}

/** Calls `use` with a module: at once if it is ready, so that nothing flickers, and never if it fails to load. */
export const withModule = (name, use) => loaded.has(name) ? use(loaded.get(name)) : load(name).then(use, () => {})

/**
 * Loads all dialogs, so that they open also after the node that served this page has failed. A first visit is kept
 * small instead.
 */
export async function preload(...more) {
  keep(VISITED, 'true')
  if (isFirstVisit) return
  // One at a time, or the chat's own requests would wait behind a hundred others.
  for (const name of [...NAMES, ...more]) await load(name).catch(() => {})
}

/** Dialogs are loaded when they are wanted. They open each other through this too, which can try again. */
export async function show(name, ...what) {
  const dialog = await load(name).catch(async () => {
    // While the page reloads, the caller must not go on: a step back in the history would cancel the reload.
    if (await updateNow()) await new Promise(() => {})
    note(explain({ code: 'unreachable' }))
  })
  return dialog?.show(...what)
}
