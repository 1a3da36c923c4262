/**
 * @typedef {import('../../client').User} User
 * @typedef {import('../../client').UserStatus} Status
 * @typedef {{
 *   user_id: string, username?: string, name?: string | null, avatar?: string | null, about?: string | null,
 *   bot?: boolean, guest?: boolean, deleted?: boolean, disabled?: boolean, status?: Status | null, revision?: number,
 *   joined?: boolean, removed?: boolean
 * }} Told
 */

/** Who is who. Those of whom only the id is known are looked up, many at once. */
export class People {
  /** @type {Map<string, User>} */
  #users = new Map()
  /** @type {Set<string>} */
  #missing = new Set()
  /** @type {Map<string, number>} */
  #revisions = new Map()
  /** @type {Set<string>} those who are looked up again when they are next shown */
  #doubted = new Set()
  /** @type {Set<string>} those of whom a node has sent a copy since `forgetFresh` */
  #fresh = new Set()
  /** @type {Set<string>} those whose copies a node is about to send, so that a doubt about them needs no lookup */
  #expected = new Set()
  /** @type {Set<string>} those whose lookup has failed */
  #failed = new Set()
  /** It rises whenever somebody may have to be shown differently, or looked up again. */
  version = 0
  /** It is told when a status ends, in seconds. */
  expireAt = (/** @type {number} */ _seconds) => {}

  /**
   * @param {(ids: string[]) => Promise<Told[]>} lookUp at most 100 @param {() => void} changed
   * @param {(user: Told) => void} renamed somebody has another name or avatar than was known, or has one at last
   */
  constructor(lookUp, changed, renamed = () => {}) {
    this.renamed = renamed
    this.lookUp = lookUp
    this.changed = changed
  }

  /**
   * Without a name until that is known.
   * @param {string} id @returns {User}
   */
  get(id) {
    const known = this.#users.get(id)
    if (!this.#expected.has(id) && this.#doubted.delete(id)) this.refresh(id)
    if (known) return known
    const nobody = userOf({ user_id: id })
    this.#users.set(id, nobody)
    this.refresh(id)
    return nobody
  }

  /**
   * Returns the users whose names this device already knows. It makes no request.
   * @param {string[]} ids @returns {User[]}
   */
  known(ids = []) {
    return [ids].flat().flatMap(id => this.#users.get(id) ?? []).filter(({ username }) => username)
  }

  /**
   * Whether a user is known to be disabled. Only such a user is looked up again, if their profile is in doubt.
   * @param {string} id
   */
  isDisabled(id) {
    return Boolean(this.#users.get(id)?.disabled) && this.get(id).disabled
  }

  /** @param {string} id */
  refresh(id) {
    if (this.#missing.size === 0) queueMicrotask(() => this.#find())
    this.#missing.add(id)
  }

  /**
   * Takes a copy, unless a newer one is known.
   * @param {Told} told @returns {User}
   */
  learn(told) {
    const { user_id: id, revision = this.#revisions.get(id) ?? 0 } = told
    if (!told.username || revision < (this.#revisions.get(id) ?? 0)) return this.get(id)
    this.#revisions.set(id, revision)
    this.#fresh.add(id)
    this.#doubted.delete(id)
    const [known, user] = [this.#users.get(told.user_id), userOf(told)]
    if (known && isSame(known, user)) return known
    this.#missing.delete(user.id)
    this.#hold(user)
    if (known) {
      this.renamed(told)
      this.changed()
    }
    return user
  }

  /** @param {string} id of somebody whose name is to be stored, if it is known */
  keep(id) {
    const known = this.#users.get(id)
    if (known?.username) this.renamed({ ...known, user_id: id, status: statusRecord(known.status) })
  }

  /** @param {Told[]} stored of each user, the last entry counts */
  restore(stored) {
    const names = new Map(stored.filter(({ username }) => username).map(told => [told.user_id, userOf(told)]))
    for (const [id, user] of names) if (!this.#users.get(id)?.username) this.#hold(user)
  }

  /**
   * Removes the statuses that have ended.
   * @param {number} now in seconds
   */
  expire(now) {
    for (const user of this.#users.values()) {
      this.#hold((user.status?.until ?? Infinity) <= now * 1_000 ? { ...user, status: null } : user)
    }
    this.changed()
  }

  /** @param {User} user */
  #hold(user) {
    this.version++
    this.#users.set(user.id, user)
    if (user.status?.until) this.expireAt(user.status.until / 1_000)
  }

  forget() {
    this.version++
    for (const each of [this.#users, this.#missing, this.#revisions, this.#doubted, this.#failed]) each.clear()
  }

  /** Makes the copies that have come so far count as old for `doubtAllBut`. */
  forgetFresh() {
    this.#fresh.clear()
  }

  /** @param {Told[]} users all whose copies are on their way. Others are looked up again if they are in doubt. */
  expect(users) {
    this.#expected = new Set(users.map(({ user_id }) => user_id))
    this.version++
    this.changed()
  }

  /** @param {Set<string>} current those whose names the list keeps up to date */
  doubtAllBut(current) {
    this.version++
    this.#doubted = new Set([...this.#users.keys()].filter(id => !current.has(id) && !this.#fresh.has(id)))
    this.changed()
  }

  /** Those who could not be looked up are asked for again: there is a connection now. */
  retry() {
    for (const { id, username } of this.#users.values()) if (this.#failed.delete(id) || !username) this.#missing.add(id)
    this.#find()
  }

  async #find() {
    const ids = [...this.#missing].slice(0, 100)
    if (ids.length === 0) return
    for (const id of ids) this.#missing.delete(id)
    try {
      for (const told of await this.lookUp(ids)) this.learn(told)
    } catch {
      for (const id of ids) this.#failed.add(id)
      return // until there is a connection
    }
    await this.#find()
  }
}

/** @param {User} one @param {User} other */
const isSame = (one, other) => JSON.stringify(one) === JSON.stringify(other)

/** @param {Told} told @returns {User} */
function userOf({ user_id: id, username = '', name, avatar = null, about = null, status = null, ...marks }) {
  const { bot = false, guest = false, deleted = false, disabled = false, joined = true, removed = false } = marks
  return {
    id, username, name: deleted ? 'Deleted account' : name || username, avatar, about, bot, guest, deleted, disabled,
    joined, removed, status: status && { ...status, until: status.until && status.until * 1_000 },
  }
}

/** @param {Partial<Status> | null} [status] @returns {any} it with its time in seconds, as nodes have it */
export const statusRecord = status => status && { ...status, until: status.until && status.until / 1_000 }

/** Only the user's own account has these fields. */
const OWN_DEFAULTS = {
  group_call_url: null, has_password: true, totp: false, recovery_codes_left: 0, reset_link: null, reset_links: null,
}

/**
 * A stored profile after a newer one, in which nodes leave out some fields unless they are set.
 * @template {Partial<Told>} Stored @param {Stored | undefined} stored @param {Stored} told @returns {Stored}
 */
export const withProfile = (stored, told) => ({
  ...stored, about: null, bot: false, guest: false, joined: true, removed: false, status: null,
  ...('role' in told && OWN_DEFAULTS), ...told,
})
