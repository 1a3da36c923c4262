import { ask } from '../ask.js'
import { forgetDrafts } from '../chat/drafts.js'
import { element } from '../dom.js'
import { attempt } from '../errors.js'
import { note, noteAfterReload } from '../notes.js'
import { isOn, subscribe, turnOff, turnOn, unsubscribe } from '../notifications.js'
import { roost } from '../roost.js'
import { day, lastSeen } from '../text/time.js'
import { field, form, openDialog, option, personRow, select } from './dialog.js'

/** Everything about oneself. A section asks the server only once it is unfolded. */
export function show() {
  openDialog('Profile and settings',
    profile(),
    section('Notifications', notifications),
    section('Privacy', privacy),
    section('Devices', devices),
    section('Password', password),
    section('Delete account', deletion),
    signOut())
}

function section(title, content) {
  const made = element('details', { name: 'settings' }, element('summary', {}, title))
  made.addEventListener('toggle', async () => {
    if (made.open) made.append(await content())
    else made.lastElementChild.remove()
  })
  return made
}

/** The name that others see. */
function profile() {
  const { name, username } = roost.me
  const input = field(`Your name (@${username})`, { name: 'name', value: name, maxLength: 256, autocomplete: 'name' })
  return form({ className: 'line' }, [input], 'Save', async values => {
    if (await attempt(roost.updateProfile({ name: values.name.trim() || null }))) note('Saved')
  })
}

/** The browser asks once, and keeps the answer. */
function notifications() {
  const permission = isSecureContext && globalThis.Notification?.permission || 'denied'
  const box = option('Notify me of messages while Roost is in the background or closed', {
    checked: isOn(), disabled: permission === 'denied',
    onchange: async ({ target }) => {
      if (!target.checked) return attempt(turnOff())
      target.checked = await Notification.requestPermission() === 'granted'
      if (target.checked && !await turnOn()) note('This browser can notify you only while Roost is open')
    },
  })
  if (permission === 'denied') box.append(element('small', {}, whyNoNotifications()))
  return box
}

function whyNoNotifications() {
  if (!isSecureContext) return 'Notifications need an address that begins with https://. Ask whoever runs this server.'
  if (!globalThis.Notification) return 'This browser has no notifications. On an iPhone, add Roost to the Home Screen.'
  return 'Notifications are blocked for this site. Allow them in the settings of your browser.'
}

/** What others learn of one, and whom one does not want to hear. */
async function privacy() {
  const [settings, blocked] = await Promise.all([attempt(roost.settings()), attempt(roost.blocked())])
  const hide = (label, key) => option(label, {
    checked: settings?.[key], disabled: !settings,
    onchange: ({ target }) => attempt(roost.updateSettings({ [key]: target.checked })),
  })
  const reachable = select('Who may write to me first', {
    everyone: 'Everyone', contacts: 'People I have written to', nobody: 'Nobody',
  }, settings?.reachableBy, reachableBy => attempt(roost.updateSettings({ reachableBy })))
  const list = element('ul', { ariaLabel: 'Blocked people' }, ...(blocked ?? []).map(blockedRow))
  return element('div', {},
    hide('Hide when I was here last', 'hideLastSeen'),
    hide('Hide what I have read, and not be told it of others', 'hideReceipts'),
    reachable, element('h3', { hidden: !blocked?.length }, 'Blocked'), list)
}

function blockedRow(person) {
  const row = personRow(person, `@${person.username}`, element('button', { type: 'button', onclick: async () => {
    if (await attempt(roost.unblock(person.id).then(() => true))) row.remove()
  } }, 'Unblock'))
  return row
}

/** Where one is signed in. What one does not know any more, one signs out. */
async function devices() {
  const list = element('ul')
  for (const device of await attempt(roost.devices()) ?? []) list.append(deviceRow(device))
  return list
}

function deviceRow({ id, current, online, createdAt, lastSeen: seen }) {
  const state = current || online ? 'online' : seen ? lastSeen(seen, roost.now()) : 'never used'
  const item = element('li', { className: 'person' }, element('span', {},
    element('strong', { className: 'clip' }, nameOf(id, current)),
    element('small', { className: 'clip' }, `${state} · added: ${day(createdAt, roost.now())}`)))
  if (!current) item.append(element('button', { type: 'button', onclick: () => remove(id, item) }, 'Sign out'))
  return item
}

/** Browsers have numbers instead of names. */
const nameOf = (id, current = false) =>
  current ? 'This device' : /^[0-9a-f-]{36}$/.test(id) ? `A browser (${id.slice(-4)})` : id

async function remove(id, item) {
  if (!await ask(`Sign out ${nameOf(id)}?`, ['Sign out'])) return
  if (await attempt(roost.removeDevice(id).then(() => true))) item.remove()
}

function password() {
  const old = field('Old password', { name: 'old', type: 'password', required: true, autocomplete: 'current-password' })
  const fresh = field('New password', { name: 'fresh', type: 'password', required: true, autocomplete: 'new-password' })
  // So that password managers know whose it is.
  const username = element('input', { autocomplete: 'username', value: roost.me.username, hidden: true })
  return form({}, [username, old, fresh], 'Change password', async (values, form) => {
    if (!await attempt(roost.changePassword(values.old, values.fresh).then(() => true), 'password')) return
    form.reset()
    subscribe()
    note('Your password is changed')
  })
}

const signOut = () =>
  element('button', { type: 'button', onclick: () => leave(logout) }, 'Sign out')

const logout = () => unsubscribe().catch(() => {}).then(() => roost.logout())

/** The password again: somebody else may sit at this device. */
function deletion() {
  const warning = element('p', {}, 'Your account is deleted for good. Nobody can bring it back.')
  const password = field('Password', {
    name: 'password', type: 'password', required: true, autocomplete: 'current-password',
  })
  const messages = option('Also delete all my messages, for everyone', { name: 'messages', value: 'remove' })
  const end = values => leave(async () => {
    await roost.deleteAccount(values.password, { messages: values.messages })
    noteAfterReload('Your account has been deleted')
  })
  return form({ className: 'final' }, [warning, messages, password], 'Delete my account', end)
}

async function leave(end) {
  if (!await attempt(end().then(() => true), 'password')) return
  await forgetDrafts().catch(() => {})
  location.replace('.')
}
