import { isID, People } from './people.js'

/** @typedef {{ device_id: string, name?: string | null }} Device */

/**
 * Returns what to call a device. The end of its id is added if its name does not tell it from its owner's others.
 * @param {string} id @param {Device[]} devices all devices of its owner
 */
export function deviceName(id, devices) {
  const name = devices.find((device) => device.device_id === id)?.name
  if (name && devices.filter((other) => other.name === name).length === 1) return name
  return name || isID(id) ? `${name ?? 'A browser'} (${id.slice(-4)})` : id
}

/** The devices of those who may read the message that is being looked at. */
export class ReadersDevices {
  #messageID = ''
  /** @type {Map<string, Device[]>} */
  #byUser = new Map()

  /**
   * Asks only for the owners of devices that are not known yet, and for a few of them at a time.
   * @param {import('./admin.js').Admin} admin @param {string} messageID @param {import('./fate.js').Device[]} devices
   */
  async load(admin, messageID, devices) {
    if (messageID !== this.#messageID) [this.#messageID, this.#byUser] = [messageID, new Map()]
    const byUser = this.#byUser
    const unknown = devices.filter((one) => !byUser.get(one.user_id)?.some((known) => known.device_id === one.device_id))
    const owners = [...new Set(unknown.map((device) => device.user_id))].slice(0, People.mostNames)
    await Promise.all(
      owners.map(async (id) => byUser.set(id, (await admin.getIfThere(`/admin/users/${id}`))?.devices ?? [])),
    )
    return byUser
  }
}
