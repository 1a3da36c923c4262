/** Nodes describe a conversation with more members than this only to those whom a change concerns. */
const LARGE = 1_024
const PAGE = 1_000

/**
 * Keeps the members of open chats up to date where nodes do not send them: in a lean session's named groups, in a large
 * conversation, and beyond the first hundred.
 */
export class Rosters {
  #core
  /**
   * All members of the open chats that have asked for them.
   * @type {Map<string, import('../base/wire').MemberRecord[]>}
   */
  everybody = new Map()
  /** @type {Set<string>} the conversations whose members will be loaded again */
  #due = new Set()
  /** @type {Map<string, Promise<void>>} the last load of each conversation, so that none overtakes another */
  #loading = new Map()
  /** @type {Set<string>} the open chats that the user has left, whose members are loaded if they return */
  #left = new Set()
  /** The conversation that the session was last asked to describe, until it has done that. */
  #described = ''
  #isConnecting = false

  /** @param {import('./core.js').Core} core */
  constructor(core) {
    this.#core = core
  }

  /** @param {string} id */
  opened(id) {
    // The welcome loads the members of all open chats.
    if (this.#isConnecting) return
    if (this.#isUntold(id)) this.#core.tabs.ask('describe', id)
  }

  /** @param {string} id of the conversation whose members the session will send, or '' if it will send none */
  expect(id) {
    const { people, state } = this.#core
    this.#described = id
    people.expect(state.conversations.get(id)?.members ?? [])
  }

  /** @param {import('../base/wire').Frame} frame which the state has taken */
  hear({ op, kind, marks, status, conversation, conversation_id: id = conversation?.id }) {
    const { catalog, state: { conversations, timelines }, tabs } = this.#core
    const [known, all] = [conversations.get(id), this.everybody.get(id)]
    if (op === 'status' || op === 'welcome') this.#isConnecting = status === 'connecting'
    if (op === 'cleared') this.everybody.clear()
    const hasOthers = conversation?.members?.length > 1 || conversation?.member_count === 1
    if (this.#described && (op === 'status' || (id === this.#described && (known?.left || hasOthers)))) this.expect('')
    for (const open of op === 'welcome' ? timelines.keys() : []) {
      this.opened(open)
      this.#loadSoon(open)
    }
    if ((op === 'reload' || kind === 'members') && timelines.has(id)) this.#refresh(id)
    if (known?.left && timelines.has(id)) this.#left.add(id)
    else if (known && this.#left.delete(id) && timelines.has(id)) this.#refresh(id)
    if (op === 'conversation' && all && all.length !== known?.member_count) this.#loadSoon(id)
    if (!this.#core.isLean || !tabs.isLeader || !known) return
    // The tick of a lean row no longer holds if a member has been enabled.
    if (op === 'receipts' && marks && (known.read_by_all || known.delivered_to_all)) return void catalog.refetch(id)
    // Ticks are worked out from the marks of all members.
    if (known.last_message?.sender_id !== this.#core.state.me) return
    const lacksMembers = op === 'receipts' && marks && known.members.length !== known.member_count
    if (lacksMembers || (kind === 'members' && known.member_count <= 100)) catalog.refetch(id)
  }

  /** @param {string} id */
  load(id) {
    const work = async () => {
      const members = await allOf(this.#core, id, 'members')
      for (const member of members) this.#core.people.learn(member)
      this.everybody.set(id, members)
      this.#core.owner.changed(id)
    }
    const loading = this.#loading.get(id)?.then(work, work) ?? work()
    this.#loading.set(id, loading)
    return loading.finally(() => this.#loading.get(id) === loading && this.#loading.delete(id))
  }

  /** @param {string} id */
  #isUntold(id) {
    const { left, name, member_count = 0 } = this.#core.state.conversations.get(id) ?? {}
    return !left && ((this.#core.isLean && Boolean(name)) || member_count > LARGE)
  }

  /** @param {string} id */
  #refresh(id) {
    if (this.#isUntold(id)) this.#core.catalog.refetch(id)
    this.#loadSoon(id)
  }

  /**
   * It waits a millisecond for each member, so that a run of changes costs few requests.
   * @param {string} id
   */
  async #loadSoon(id) {
    const count = this.everybody.get(id)?.length
    if (!count || this.#due.has(id)) return
    this.#due.add(id)
    await this.#core.environment.pause(count)
    this.#due.delete(id)
    if (this.#core.isWanted && this.everybody.has(id)) await this.load(id).catch(() => this.everybody.delete(id))
  }
}

/**
 * Loads every page of a conversation's list of people.
 * @param {import('./core.js').Core} core @param {string} id @param {'members' | 'restrictions'} list
 * @returns {Promise<any[]>}
 */
export async function allOf({ http }, id, list) {
  const all = []
  let after = null
  do {
    /** @type {Record<string, any>} */
    const page = await http.get(`/conversations/${id}/${list}`, { after, limit: PAGE })
    all.push(...page[list])
    after = page.next_cursor
  } while (after)
  return all
}
