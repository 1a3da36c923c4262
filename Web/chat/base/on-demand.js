import { explain } from './errors.js'
import { FILES, keep, onDevice, own } from './storage.js'
import { addStyles } from './styles.js'
import { note } from './ui/notes.js'
import { updateNow } from './updates.js'


// A module that loads on demand is named by its path from the chat's folder, and so is a stylesheet.

const VISITED = own('roost.visited')

/** @type {string[]} The modules that later visits load in the background. Each floor adds its own. */
export const preloads = []
export const isFirstVisit = !onDevice.getItem(VISITED)
/** A browser does not ask twice for a module that has failed, so the next try has another address. */
const failures = new Map()
const loading = new Map()
/** The modules that are ready, by their names. */
export const loaded = new Map()
/** The stylesheets that imported modules have asked for, each with its request unless that has failed. */
const neededStyles = new Map()

/** For a module that others import: whatever loads with it is ready only once this stylesheet applies. */
export const needStyles = name => neededStyles.set(name, null)

function addNeededStyles(name) {
  const request = neededStyles.get(name) ?? addStyles(name).catch(error => {
    needStyles(name)
    throw error
  })
  neededStyles.set(name, request)
  return request
}

/** A module that exports `styles`, the path of a stylesheet, is ready once that file applies too. */
export function load(name) {
  if (!loading.has(name)) loading.set(name, fetchModule(name).finally(() => loaded.has(name) || loading.delete(name)))
  return loading.get(name)
}

async function fetchModule(name) {
  const failed = failures.get(name) ?? 0
  const module = await import(`${FILES}${name}${failed ? `?${failed}` : ''}`).catch(error => {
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
  for (const name of [...preloads, ...more]) await load(name).catch(() => {})
}

/** Dialogs are loaded when they are wanted. They open each other through this too, which can try again. */
export async function show(name, ...what) {
  const dialog = await load(name).catch(async () => {
    dispatchEvent(new Event('roost-load-failed'))
    // While the page reloads, the caller must not go on: a step back in the history would cancel the reload.
    if (await updateNow()) await new Promise(() => {})
    note(explain({ code: 'unreachable' }))
  })
  return dialog?.show(...what)
}
