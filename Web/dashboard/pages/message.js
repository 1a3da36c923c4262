import { headline } from '../model/delivery.js'
import { deviceName, ReadersDevices } from '../model/device-names.js'
import { arrivals } from '../model/fate.js'
import { html } from '../draw/elements.js'
import { journey } from '../parts/journey.js'
import { missing, toConversation, toNode, toUser } from '../parts/links.js'
import { pushesOf } from '../parts/pushes.js'
import { tableOf } from '../parts/table.js'
import { time } from '../parts/time.js'

const { section, h1, h2, p, code, bdi } = html
const readersDevices = new ReadersDevices()

/**
 * @typedef {import('../model/fate.js').Fate} Fate
 * @typedef {import('../model/fate.js').Arrival} Arrival
 * @typedef {(user: string) => string} Names
 * @typedef {(user: string, device: string) => string} DeviceNames
 */

/**
 * Why did Bob not get it? Where a message is, and what each device has done with it.
 * @type {import('./visit.js').Page}
 */
export const message = {
  title: () => 'Message',
  every: 3,
  async load({ admin, people }, id) {
    const fate = /** @type {Fate} */ (await admin.get(`/admin/messages/${id}`))
    const [names, devices, pushes] = await Promise.all([
      // Names are loaded a few at a time, so they are asked for in the order in which they are shown.
      people.names([fate.sender_id, ...arrivals(fate).map(({ user }) => user)]),
      readersDevices.load(admin, id, fate.devices),
      admin.getIfThere(`/admin/messages/${id}/push`),
    ])
    return { fate, names, devices, pushes: pushes?.devices }
  },
  draw(_, loaded, id) {
    if (!loaded) return null
    const fate = /** @type {Fate} */ (loaded.fate)
    const name = /** @type {Names} */ ((user) => loaded.names.get(user) ?? user)
    const nameOfDevice = /** @type {DeviceNames} */ ((user, id) => deviceName(id, loaded.devices.get(user) ?? []))
    const all = arrivals(fate)
    const conversation = toConversation(fate.conversation_id, 'this conversation')
    return [
      h1({ class: 'title' }, headline(all, name, nameOfDevice)),
      p('A message in ', conversation, '.'),
      journey(fate, all, name(fate.sender_id), nameOfDevice(fate.sender_id, fate.origin_device_id)),
      section(
        h2('Who has it'),
        arrivalsTable(all, name, nameOfDevice, loaded.pushes),
        p({ class: 'hint' }, 'Who is missing here was not a member of the conversation when it was sent.'),
      ),
      section(h2(`Stored in partition ${fate.partition}, led by ${fate.leader}`), copiesTable(fate)),
      p({ class: 'hint' }, `It is entry ${fate.seq} of its conversation. `, code({ class: 'id' }, id)),
    ]
  },
}

/**
 * @param {Arrival[]} all @param {Names} name @param {DeviceNames} nameOfDevice
 * @param {import('../parts/pushes.js').Pushes[]} [pushes]
 */
const arrivalsTable = (all, name, nameOfDevice, pushes) =>
  tableOf('Devices of those who may read it', all, ({ user, device }) => `${user} ${device}`, {
    Reader: ({ user }) => toUser(user, name(user)),
    Device: ({ user, device }) => (device ? bdi({ title: device }, nameOfDevice(user, device)) : '–'),
    'Has it': ({ state }) => ({ waits: missing('not yet'), sent: 'sent it', has: 'yes', later: 'came later' })[state],
    Why: ({ why, since }) => [why, since && [' (online since ', time(since), ')']],
    Push: ({ user, device, state }) =>
      device && state !== 'sent' ? pushesOf(pushes, (one) => one.user_id === user && one.device_id === device) : '–',
  })

/** @param {Fate} fate */
const copiesTable = ({ replicas }) =>
  tableOf('Copies', replicas, (copy) => copy.node_id, {
    Node: (copy) => toNode(copy.node_id),
    'Has it': ({ answered, holds, applied }) => {
      if (!holds) return missing(answered ? 'no' : 'did not answer')
      return applied ? 'yes' : 'yes, but it cannot be read there yet'
    },
    'On disk since': (copy) => (copy.synced_at ? time(copy.synced_at) : '–'),
  })
