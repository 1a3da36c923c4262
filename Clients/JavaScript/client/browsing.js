// Reads an open group without joining it. It is loaded on demand, and is given the parts of the client that it needs.

import { inBackground } from './base/environment.js'

/**
 * @typedef {import('./core/core.js').Core} Core
 * @typedef {import('./base/wire').Frame} Frame
 *
 * @typedef {object} Parts
 * @property {typeof import('./api/chat.js').Chat} Chat
 * @property {typeof import('./core/catalog.js').Catalog} Catalog
 * @property {typeof import('./core/rosters.js').Rosters} Rosters
 * @property {typeof import('./base/errors.js').RoostError} RoostError
 * @property {typeof import('./state/state.js').State} State
 * @property {typeof import('./state/views.js').Views} Views
 */

/** Nodes deliver nothing to those who have not joined, so what is shown is loaded again after so many milliseconds. */
const RELOAD_AFTER = 60_000

/**
 * Returns a chat with a state of its own. So the group is not in the list, and nothing of it is stored.
 * @param {Core} client @param {string} id @param {number} history
 * @param {Set<{ changed(): void }>} followers which the client tells of each change @param {Parts} parts
 */
export async function browse(client, id, history, followers, { Catalog, Chat, RoostError, Rosters, State, Views }) {
  const { environment, http, people } = client
  const { date, user, hasThreads, hasEvents, blocked, clockOffset } = client.state
  const state = Object.assign(new State(date), { user, hasThreads, hasEvents, blocked, clockOffset })
  const views = new Views(state, people, () => client.now())
  let isReadable = false
  /** @type {{ reload?: ReturnType<typeof setTimeout>, expiry?: ReturnType<typeof setTimeout> }} */
  const timers = {}

  class GroupCatalog extends Catalog {
    /** @override */
    async fetch() {
      const { readable, ...listing } = await http.get(`/directory/${encodeURIComponent(id)}`)
      isReadable = readable
      const rules = { visibility: 'open', history: readable ? 'all' : 'joined' }
      // The last seq is not known. This value makes every message count as read.
      const rest = { name: listing.name ?? 'Open group', members: [], last_seq: Number.MAX_SAFE_INTEGER }
      this.learn([{ ...listing, ...rules, ...rest }])
    }

    /** @override @param {string} group @param {Record<string, number | string | null>} query */
    async messages(group, query) {
      return isReadable ? super.messages(group, query) : []
    }
  }

  /** @type {any} This is all that a chat needs of a `Core`. */
  const core = {
    environment, http, people, state, views, learn, files: client.files, nodes: client.nodes, isWanted: true,
    listeners: new Set(),
    tabs: { isLeader: false, ask() {} },
    buffer: { get: async () => undefined, range: async () => [] },
    owner: { changed: () => chat.changed() },
    handedOut: { add: (/** @type {import('./base/wire').MessageRecord} */ record) => views.message(record) },
    expiry: { watch: planExpiry },
    operations: { target: (/** @type {string} */ _id, /** @type {unknown} */ message) => message, change },
  }
  core.catalog = new GroupCatalog(core)
  core.rosters = new Rosters(core)
  const chat = Object.assign(new Chat(core, id, stop), { isBrowsed: true, send: refuse, stream: refuse })

  /** @param {Frame[]} frames */
  function learn(frames) {
    for (const frame of frames) state.receive({ ...frame, left: true })
    if (state.conversations.has(id)) chat.changed()
  }

  function refuse() {
    return Promise.reject(new RoostError('not_member', 'join the group first', { status: 403 }))
  }

  /**
   * The only change of a message that needs no membership is its deletion by an admin of the team.
   * @param {string} op @param {string} _id @param {import('../client').Message} message
   */
  async function change(op, _id, { seq }) {
    if (op !== 'delete') return refuse()
    await http.delete(`/team/conversations/${id}/messages/${seq}`)
    client.handedOut.gone({ conversationId: id, from: Number(seq), to: Number(seq) })
    await core.catalog.messages(id, { seqs: seq })
    return null
  }

  function planExpiry() {
    const left = (state.timelines.get(id)?.expiresAt ?? Infinity) - state.now
    environment.clearTimer(timers.expiry)
    if (!core.isWanted || left === Infinity) return
    const expire = () => learn([{ op: 'expired', conversation_id: id }])
    timers.expiry = inBackground(environment.setTimer(expire, Math.max(0, Math.ceil(left * 1_000))))
  }

  function planReload() {
    if (core.isWanted) timers.reload = inBackground(environment.setTimer(() => reload().then(planReload), RELOAD_AFTER))
  }

  async function reload() {
    await core.catalog.fetch().catch((/** @type {InstanceType<Parts['RoostError']>} */ error) => {
      if (error.status !== 403 && error.status !== 404) return
      isReadable = false
      learn([{ op: 'settings', conversation_id: id, settings: { visibility: 'private', history: 'joined' } }])
    })
    if (!isReadable) return forget()
    state.stale.add(id)
    chat.changed()
  }

  function forget() {
    learn([{ op: 'skipped', conversation_id: id, from: 0, to: Infinity }])
  }

  /** @param {Frame} frame */
  function hear({ op }) {
    if (op !== 'cleared') return
    isReadable = false
    forget()
    chat.end()
  }

  function stop() {
    core.isWanted = false
    Object.values(timers).forEach(environment.clearTimer)
    client.listeners.delete(hear)
    followers.delete(chat)
  }

  await core.catalog.fetch()
  client.listeners.add(hear)
  followers.add(chat)
  await chat.open(history)
  planReload()
  return chat
}
