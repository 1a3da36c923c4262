/** The highest number of a device. By default, a user has no more devices than this. */
const MAX_NUMBER = 32

/** @type {Set<string>} the devices of the open clients in this process, each as `user/device` */
const claimed = new Set()

/**
 * The device of a program that has neither named one nor has a store to keep one in. Its id is derived from the name of
 * the program's file, so each run is the same device, and gets what was sent since the run before.
 *
 * Number 0 is for a run that listens for messages. Other runs begin at 1, because they would acknowledge messages that
 * nobody has handled. They also step aside to the next number for a newer run, so any number of them can overlap.
 */
export class ProgramDevice {
  #prefix
  #isListening
  /** @type {number | undefined} */
  #number = undefined
  #claim = ''

  /** @param {string} path of the program's file @param {() => boolean} isListening */
  constructor(path, isListening) {
    // The folder is left out, because it may change with each release. Other users see the id, so the name is hashed.
    const name = path.split(/[\\/]/).pop() ?? ''
    const hash = [...name].reduce((sum, each) => Math.imul(sum ^ each.charCodeAt(0), 0x01000193), 0x811c9dc5)
    this.#prefix = `js-${(hash >>> 0).toString(16)}`
    this.#isListening = isListening
  }

  get id() {
    this.#number ??= this.#isListening() ? 0 : 1
    return `${this.#prefix}-${this.#number}`
  }

  /**
   * Chooses a device that no other client of this user has in this process, and holds it until `release`.
   * @param {string} user
   */
  claim(user) {
    this.release()
    while (claimed.has(`${user}/${this.id}`)) this.#next()
    this.#claim = `${user}/${this.id}`
    claimed.add(this.#claim)
  }

  release() {
    claimed.delete(this.#claim)
    this.#claim = ''
  }

  /**
   * Another run has taken the device. Returns whether this run goes on as another one. A run that listens does not,
   * because both would handle every message, and its next run would handle them again.
   */
  stepAside() {
    if (this.#isListening() || Number(this.#number) >= MAX_NUMBER) {
      console.error('Roost: a newer run of this program has taken over. To run both, give each its own `device`')
      return false
    }
    this.#next()
    return true
  }

  #next() {
    this.#number = Number(this.#number) + 1
  }
}

/**
 * Returns the device for a client without `device` and `store`, or null if this is no program with a file.
 * @param {string | undefined} path @param {() => boolean} isListening
 */
export function programDevice(path, isListening) {
  if (path !== undefined) return new ProgramDevice(path, isListening)
  console.warn('Roost: pass a `store`, or each start is a new device, which misses what was sent meanwhile')
  return null
}
