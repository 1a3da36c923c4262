import { element } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { locale, t } from '../../base/language.js'
import { show } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { routeOf } from '../../base/route.js'
import { day, lastSeen, lastSeenAround } from '../../base/text/time.js'
import { ask } from '../../base/ui/ask.js'
import { option } from '../../base/ui/dialog.js'
import { mayDropUnsent } from '../unsent/question.js'
import { nameOfDevice } from './name.js'

/** @typedef {import('/client.js').Device} Device */

/** After an approval, the list is loaded again until the new device is online, but at most this often. */
const MAX_LOADS = 15
const RELOAD_MS = 2000

/** The part of the settings that lists where the user is signed in, signs a device out, and links a new one. */
export async function deviceList() {
  const list = element('ul', { className: 'devices', ariaLabel: t('Devices'), tabIndex: -1 })
  // A former sign-in may still hold messages, or sign on again by itself, so it can be removed.
  const formerList = element('ul', { className: 'devices', ariaLabel: t('No longer signed in') })
  const former = element('div', { hidden: true }, element('h3', {}, t('No longer signed in')), formerList)
  const link = element('button', { type: 'button', onclick: () => show('shell/devices/offer.js', awaitNewDevice) },
    t('Link a device'))
  // A page that has the element signs its users in by itself.
  link.hidden = !routeOf().isInAddress
  /** @type {Device[]} */
  let devices = []
  await attempt(load())
  return element('div', {}, link, list, former)

  async function load() {
    devices = await roost.devices()
    const hadFocus = list.matches(':focus-within') || former.matches(':focus-within')
    const rows = (/** @type {boolean} */ isSignedIn) => devices.filter(({ signedIn }) => signedIn === isSignedIn)
      .map(device => rowOf(device, devices, () => signOut(device)))
    list.replaceChildren(...rows(true))
    formerList.replaceChildren(...rows(false))
    former.hidden = !formerList.children.length
    if (hadFocus) list.focus()
  }

  async function awaitNewDevice() {
    const known = devices.map(({ id }) => id)
    for (let loads = 0; loads < MAX_LOADS && list.isConnected; loads++) {
      await load().catch(() => {})
      if (devices.some(({ id, online }) => online && !known.includes(id))) return
      await new Promise(resolve => setTimeout(resolve, RELOAD_MS))
    }
  }

  /** @param {Device} device */
  async function signOut(device) {
    // The device may have linked another since the list was drawn.
    const latest = await attempt(roost.devices())
    if (!latest) return
    const names = linkedThrough(device, latest).map(each => each.current ? t('This device') : nameOfDevice(each))
    const linked = option(t('Also sign out the devices that it has linked'), {},
      new Intl.ListFormat(locale).format(names))
    const name = nameOfDevice(device)
    const question = device.signedIn ? t('Sign out {name}?', { name }) : t('Remove {name}?', { name })
    const warning = element('p', {}, t('Its drafts and unsent messages are deleted.'))
    if (!await ask(question, [actionFor(device)], warning, names.length ? linked : '')) return
    const endsHere = linked.control.checked && linkedThrough(device, latest).some(({ current }) => current)
    if (endsHere && !await mayDropUnsent(t('Sign out anyway'))) return
    await attempt(roost.removeDevice(device.id, { linked: linked.control.checked }).then(load))
  }
}

/** @param {Device} device */
const actionFor = ({ signedIn }) => signedIn ? t('Sign out') : t('Remove')

/**
 * The devices that one has linked, and those that they have linked. Two devices may have linked each other.
 * @param {Device} first @param {Device[]} devices
 */
function linkedThrough(first, devices) {
  const ids = new Set([first.id])
  for (const id of ids) for (const device of devices) if (device.linkedBy === id) ids.add(device.id)
  return devices.filter(({ id }) => id !== first.id && ids.has(id))
}

/** @param {Device} device */
function presenceOf({ online, lastSeen: seen, lastSeenIsApproximate }) {
  if (online) return t('online')
  if (!seen) return t('never used')
  return lastSeenIsApproximate ? lastSeenAround(seen) : lastSeen(seen, roost.now())
}

/** @param {Device} device @param {Device[]} devices @param {() => void} signOut */
function rowOf(device, devices, signOut) {
  const { current, createdAt } = device
  const name = nameOfDevice(device)
  const state = current ? t('This device') : presenceOf(device)
  const label = actionFor(device)
  const button = element('button', { type: 'button', ariaLabel: `${label}: ${name}`, onclick: signOut }, label)
  return element('li', { className: 'person' },
    element('span', {},
      element('strong', { className: 'clip', dir: 'auto' }, name),
      element('small', { className: 'clip' }, state, ' · ', t('added: {day}', { day: day(createdAt, roost.now()) })),
      element('small', {}, originOf(device, devices))),
    current ? '' : button)
}

/** @param {Device} device @param {Device[]} devices */
function originOf({ cameBy, linkedBy, signedIn }, devices) {
  if (cameBy !== 'link') return signedIn ? t('Signed in directly') : ''
  const parent = devices.find(({ id }) => id === linkedBy)
  if (parent?.current) return t('Linked from this device')
  return parent ? t('Linked from {name}', { name: nameOfDevice(parent) }) : t('Linked from another device')
}
