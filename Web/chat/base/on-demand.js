import { explain } from './errors.js'
import { FILES, keep, onDevice, own } from './storage.js'
import { addStyles } from './styles.js'
import { note } from './ui/notes.js'
import { updateNow } from './updates.js'

const NAMES = [
  'conversation/attachments/camera.js', 'conversation/dialogs/details.js', 'shell/dialogs/directory.js', 'conversation/dialogs/emoji-picker.js', 'conversation/attachments/viewer.js', 'conversation/dialogs/forward.js', 'conversation/groups/accept-invite.js', 'shell/dialogs/invite.js', 'conversation/groups/invite-links.js',
  'shell/dialogs/new-chat.js', 'shell/dialogs/new-group.js', 'shell/dialogs/people.js', 'conversation/dialogs/person.js', 'conversation/dialogs/reactions.js', 'conversation/dialogs/receipts.js', 'features/voice-notes/recorder.js', 'features/reports/report.js', 'conversation/groups/restrict.js',
  'conversation/dialogs/selection.js', 'shell/dialogs/settings.js', 'conversation/dialogs/help.js',
  'features/calls/meeting.js', 'conversation/list/hover.js', 'conversation/intro.js', 'conversation/groups/join.js', 'conversation/composer/mention-hint.js', 'features/mentions/list.js',
  'features/previews/late.js', 'features/programs/agents.js', 'features/programs/buttons.js', 'features/programs/hooks.js',
  'conversation/attachments/animation.js', 'conversation/attachments/voice-note.js', 'base/markdown/view.js', 'shell/sidebar/search-results.js',
  'conversation/composer/mention-list.js', 'features/mentions/jump.js', 'shell/welcome/waiting.js', 'features/pins/bar.js',
  'features/history/floating-date.js', 'features/history/go-to-day.js',
  'features/location/location.js', 'features/later/saved/card.js', 'features/later/saved/line.js', 'features/later/saved/save.js',
  'features/later/dialog.js', 'features/later/marks.js',
  'features/later/scheduled/line.js', 'features/later/scheduled/remind.js', 'features/later/scheduled/send-later.js',
  'features/calls/actions.js', 'features/calls/line.js', 'features/calls/window.js',
  'features/polls/new-poll.js', 'features/polls/poll.js', 'features/polls/votes.js', 'features/previews/card.js', 'features/previews/draft-preview.js',
  'conversation/attachments/pictures.js',
  'conversation/attachments/thumbnail.js', 'conversation/composer/emoji-completion.js', 'base/text/contacts.js', 'features/threads/rootless-bar.js',
  'features/threads/list.js', 'features/threads/locate.js', 'features/threads/marks.js', 'features/threads/panel.js', 'conversation/dialogs/notification-level.js',
  'features/selecting/selection.js', 'conversation/composer/unfinished-edits.js',
]

// A module that loads on demand is named by its path from the chat's folder, and so is a stylesheet.

const VISITED = own('roost.visited')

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
