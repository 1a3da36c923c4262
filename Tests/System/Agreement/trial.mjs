import { setTimeout as pause } from 'node:timers/promises'
import { seeded } from '../../../Clients/JavaScript/test/support/seeded.js'
import { PROFILE_CHANGES } from './account-changes.mjs'
import { CHANGES, gapsInCoverage } from './changes.mjs'
import { isExcepted, isOfOpenAnswer, isOverOwnMessages, withoutLeftGroups } from './exceptions.mjs'
import { Office } from './office.mjs'
import { GUARANTEE, repeat, SETTLING, until } from './patience.mjs'
import { missingProperties } from './properties.mjs'
import { screenOf } from './screens.mjs'
import { sentencesOf, snapshotDifferences } from './snapshots.mjs'
import { changeAfterWelcome } from './welcome.mjs'

/** For so many milliseconds, the changes of profiles have the nodes to themselves. */
const HEAD_START = 200

/** Makes the changes of one seed around the devices of its history, and compares each of those with a new device. */
export class Trial {
  /** The longest time that the devices took to agree, in milliseconds. */
  slowest = 0
  /** What each user has on the screen, by their name. */
  #screens = {}
  #prepared = []
  /** The conversation whose megabytes make readers slow. No device opens it. */
  #flood
  #annUsesSwift

  /** @param {import('./play.mjs').Play} play */
  constructor(play, site) {
    this.play = play
    this.random = seeded(-play.seed)
    this.#annUsesSwift = this.random() < 0.5
    this.office = new Office(site, this.random)
  }

  get devices() { return this.play.devices.filter(({ sdk }) => sdk !== 'plain') }

  async begin() {
    await this.play.keepOnly(device => this.#isObserved(device))
    await this.office.open(this.play.users)
    await changeAfterWelcome(this.office)
    this.#flood = await this.office.group('flood', [this.office.bob])
    await this.#prepare(Object.keys(CHANGES))
    this.office.played.clear()
  }

  /** After a restore, this prepares the changes of profiles and a sample of the others anew. */
  prepareAgain() {
    return this.#prepare(Object.keys(CHANGES).filter(name => name in PROFILE_CHANGES || this.random() < 0.15))
  }

  /** Makes the `share` of the remaining changes, which begin at random within `spread` milliseconds. */
  async change({ share = 1, spread = 1_000 } = {}) {
    const changes = this.#prepared.splice(0, Math.ceil(share * this.#prepared.length))
    this.play.note(`changes: ${changes.map(({ name }) => name).join(', ')}`)
    await settled(changes.map(async ({ name, change, delay }) => {
      if (!(name in PROFILE_CHANGES)) await pause(HEAD_START + delay ** 2 * spread)
      await change().catch(error => Promise.reject(new Error(`"${name}" has failed: ${error.message}`)))
    }))
  }

  /** Sends Bob more than the buffers of a socket hold. */
  async flood() {
    const { office } = this
    const content = { filler: 'x'.repeat(60_000) }
    await Promise.all(Array.from({ length: 90 }, () => office.message(office.ann, this.#flood, { content })))
    await office.message(office.ann, this.#flood)
  }

  checkCoverage() {
    const gaps = gapsInCoverage(this.office.played)
    if (gaps.length > 0) throw new Error(gaps.join('\n  '))
  }

  /** A restore has ended all tokens and sessions. */
  async signInAgain() {
    this.office.expectations = []
    for (const { gate } of this.devices) gate.allowSessions()
    await this.office.close()
    await Promise.all([this.office.logInAgain(), this.play.signInAgain()])
    // A dial that an SDK has given up may still replace its session.
    await pause(2 * SETTLING)
    await this.#keepSessions()
  }

  /**
   * First compares what was on the screens all along, because opening a chat may repair them. Then opens the
   * conversations that have come since.
   */
  async compare() {
    const began = Date.now()
    await this.#withNewDevices(this.play.url, async twins => {
      await this.#agree(twins, began + GUARANTEE)
      this.slowest = Math.max(this.slowest, Date.now() - began)
      await this.#chooseScreens()
      await Promise.all([...this.devices, ...twins].map(device => this.#watch(device)))
      await this.#agree(twins, Date.now() + GUARANTEE, { asks: true })
    })
  }

  /** Compares new devices at another cluster with the last new ones here, by `differences(twin, snapshot)`. */
  async compareElsewhere(url, differences) {
    await this.#chooseScreens(name => this.office.actor({ url, username: this.office[name].username }).logIn())
    await this.#withNewDevices(url, twins => until(async () => {
      const found = await Promise.all(twins.map((twin, index) => differences(twin, this.devices[index].lastOfTwin)))
      return found.flat()
    }))
  }

  /** Calls `use` with a newly signed-in twin of each device, which has the same on its screen. */
  async #withNewDevices(url, use) {
    const twins = this.devices.map(device => this.play.twinOf(device))
    try {
      await settled(twins.map(twin => twin.start(url).then(() => this.#watch(twin))))
      await use(twins)
    } finally {
      await Promise.allSettled(twins.map(twin => twin.ask({ op: 'stop' })))
    }
  }

  async #prepare(names) {
    const entries = names.map(name => ({ name, order: this.random(), delay: this.random() }))
    // All entries begin in their order, so that each draws the same random numbers for the same seed.
    await settled(entries.map(async entry => {
      entry.change = await CHANGES[entry.name](this.office, entry.name)
    }))
    this.#prepared = entries.sort((one, other) => one.order - other.order)
    await this.#chooseScreens()
    await pause(SETTLING)
    await Promise.all(this.devices.map(device => this.#watch(device)))
    await pause(SETTLING)
    await this.#keepSessions()
  }

  #watch(device) { return repeat(() => device.ask({ op: 'watch', ...this.#screens[device.name] })) }

  async #chooseScreens(actorOf = name => this.office[name]) {
    await Promise.all(Object.keys(this.play.users).map(async name => {
      this.#screens[name] = await screenOf(await actorOf(name), this.office.hall, this.#flood)
    }))
  }

  /** Most changes concern Bob. Ann and Cy keep one device each, which saves a third of the work. */
  #isObserved({ name, sdk, wanted, options }) {
    if (name === 'bob') return sdk !== 'python' || options.onlyWatches
    return wanted === ((name === 'ann') === this.#annUsesSwift ? 'swift' : 'javascript')
  }

  #keepSessions() {
    const unsettled = () => this.devices.filter(({ gate }) => !gate.keepSession())
    return until(() => Promise.resolve(unsettled().map(({ label }) => `${label} has no lasting session`)))
  }

  #agree(twins, deadline, { asks = false } = {}) {
    let pairs = this.devices.map((device, index) => ({ device, twin: twins[index] }))
    return until(async () => {
      await Promise.all(pairs.map(async pair => (pair.wrong = await this.#differences(pair, asks))))
      pairs = pairs.filter(({ wrong }) => wrong.length > 0)
      return [
        ...pairs.flatMap(({ device, wrong }) => wrong.map(text => `${device.label}: ${text}`)),
        ...new Set(this.office.expectations.flatMap(missing => missing())),
      ]
    }, deadline - Date.now())
  }

  async #differences({ device, twin }, asks) {
    const { name, sdk, options, gate } = device
    const [{ wrongEvents = [], ...kept }, { wrongEvents: _, ...fresh }] =
      await Promise.all([device, twin].map(each => each.ask({ op: 'snapshot', asks })))
    device.lastOfTwin = fresh
    const found = snapshotDifferences(sdk, withoutLeftGroups(kept, fresh), withoutLeftGroups(fresh))
      .filter(difference => !isExcepted(difference, this.#screens[name], this.office, options))
      .filter(difference => !isOverOwnMessages(difference, fresh) && !isOfOpenAnswer(difference, fresh))
    return [
      ...(gate.hasSession ? [] : ['its session has ended']),
      ...missingProperties(sdk, fresh),
      ...new Set(wrongEvents),
      ...sentencesOf(found, 'on a new device'),
    ]
  }
}

/** Like `Promise.all`, but nothing is still running when it fails. */
async function settled(promises) {
  const errors = (await Promise.allSettled(promises)).flatMap(({ reason }) => reason?.message ?? [])
  if (errors.length > 0) throw new Error(errors.join('\n  '))
}
