import { repeat } from './patience.mjs'
import { DECLARED_IN_JAVASCRIPT as DECLARED, EVENTS_IN_JAVASCRIPT } from './properties.mjs'

/** What makes two events of a kind the same event. */
const SUBJECTS = {
  message: ({ id }) => id,
  notice: ({ id }) => id,
  edited: ({ conversationId, seq, editedAt }) => `${conversationId} ${seq} ${editedAt}`,
  pinned: ({ conversationId, seq, pinned }) => `${conversationId} ${seq} ${pinned}`,
  gone: ({ conversationId, from, to }) => `${conversationId} ${from} ${to}`,
  pressed: ({ message, user }) => `${message.id} ${user.id}`,
}

/** These events tell of no single change. `status` and `signedOut` come only when a session ends. */
const NOT_COUNTED = ['change', 'status', 'signedOut', 'settings', 'team', 'unreachable']

/** The objects that an app keeps on its screen. Reading them asks no node, so it repairs nothing. */
export class Screen {
  #chats = {}
  #threads = {}
  #people = {}
  /** What an app loads once, and again only when an event says so. */
  #loaded = {}
  #events = []
  /** The messages of the chats when they were opened, by id. */
  #before = new Map()
  #openedAt = Infinity
  #stops = []

  /** Opens the chats with the threads of their `roots`, and watches the people. The last chat gets the focus. */
  static async open(roost, followed, { chats, roots, people }, former) {
    const screen = Object.assign(new Screen(), { roost, followed })
    while (roost.conversations().hasMore) await roost.conversations().loadMore()
    await Promise.all(chats.slice(0, -1).map(id => screen.#open(id, roots[id], former && former.#chats[id])))
    await screen.#open(chats.at(-1), roots[chats.at(-1)])
    screen.#stops.push(...people.map(id => roost.watchPerson(id, person => (screen.#people[id] = person))))
    for (const [kind, subjectOf] of Object.entries(SUBJECTS)) {
      screen.#stops.push(roost.on(kind, event => void screen.#events.push(`${kind} ${subjectOf(event)}`)))
    }
    await screen.#keepLoaded()
    screen.#before = new Map(screen.#messages().map(message => [message.id, message]))
    screen.#openedAt = roost.now()
    return screen
  }

  close() { for (const stop of this.#stops) stop() }

  snapshot() {
    const all = (objects, ...types) =>
      Object.fromEntries(Object.entries(objects).map(([key, object]) => [key, declaredOf(object, ...types)]))
    return {
      client: declaredOf(this.roost, 'Roost'),
      list: declaredOf(this.roost.conversations(), 'Conversations'),
      followed: declaredOf(this.followed, 'Threads'),
      chats: all(this.#chats, 'MessageList', 'Chat'),
      threads: all(this.#threads, 'MessageList', 'Thread'),
      people: copyOf(this.#people),
      loaded: copyOf(this.#loaded),
      wrongEvents: this.#wrongEvents(),
    }
  }

  /** What the SDK gives only when it is asked. A refusal counts as a result. */
  async ask() {
    const { roost } = this
    const calls = {
      scheduled: roost.scheduled(), agentTokens: roost.agentTokens.list(), teamInvites: roost.team.invites.list(),
    }
    for (const [id, chat] of Object.entries(this.#chats)) {
      if (chat.conversation.role !== 'owner' || chat.conversation.type === 'direct') continue
      calls[`invites of ${id}`] = chat.invites.list()
      calls[`hooks of ${id}`] = chat.hooks.list()
      calls[`restrictions of ${id}`] = chat.restrictions()
    }
    const results = await Promise.all(Object.values(calls).map(call => call.catch(error => error)))
    return copyOf(Object.fromEntries(Object.keys(calls).map((name, index) => [name, results[index]])))
  }

  async #keepLoaded() {
    const { roost } = this
    const blocked = async () => (await roost.blocked()).map(({ id }) => id).sort()
    const [settings, blocks, team] = Object.entries({
      settings: () => roost.settings(), blocked, team: () => roost.team.settings(),
    }).map(([name, load]) => this.#loader(name, load))
    let { role } = roost.me
    this.#stops.push(roost.on('settings', settings), roost.on('settings', blocks), roost.on('team', team))
    // Only an admin may load the team's settings.
    this.#stops.push(roost.subscribe(({ me }) => {
      if (me?.role !== role) team()
      role = me?.role
    }))
    await Promise.all([settings(), blocks(), team()])
  }

  /** Returns a function that loads the value again, after the loads that are under way. */
  #loader(name, load) {
    let last = Promise.resolve()
    const insist = () => repeat(() => load().catch(error => (error.retryable ? Promise.reject(error) : error)))
    return () => (last = last.then(insist).then(value => void (this.#loaded[name] = value), () => {}))
  }

  async #open(id, roots, opened) {
    const chat = opened ?? await this.roost.open(id, { history: 100 }).catch(unlessRefused)
    if (!chat) return
    this.#chats[id] = chat
    for (const root of roots) {
      const thread = await chat.thread(root).catch(unlessRefused)
      if (thread) this.#threads[`${id} ${root}`] = thread
    }
  }

  #messages() {
    return Object.values({ ...this.#chats, ...this.#threads }).filter(({ conversation }) => conversation.role)
      .flatMap(({ messages }) => messages)
  }

  #wrongEvents() {
    const due = this.#messages().flatMap(message => {
      const old = this.#before.get(message.id)
      const isNew = !old && message.sentAt > this.#openedAt && !message.mine && !message.deleted
      return [
        isNew && `message ${SUBJECTS.message(message)}`,
        old && !message.deleted && message.editedAt !== old.editedAt && `edited ${SUBJECTS.edited(message)}`,
        old && !message.deleted && message.pinned !== old.pinned && `pinned ${SUBJECTS.pinned(message)}`,
        old && message.deleted && !old.deleted && `gone ${message.conversationId} ${message.seq} ${message.seq}`,
      ].filter(Boolean)
    })
    return [
      ...EVENTS_IN_JAVASCRIPT.filter(kind => !(kind in SUBJECTS) && !NOT_COUNTED.includes(kind))
        .map(kind => `the event "${kind}" is neither counted nor listed in javascript-screen.mjs`),
      ...due.filter(event => !this.#events.includes(event)).map(event => `the event "${event}" has not come`),
      ...this.#events.filter((event, index) => this.#events.indexOf(event) < index)
        .map(event => `the event "${event}" has come again`),
    ]
  }
}

function unlessRefused(error) {
  if (!['not_member', 'unknown_conversation', 'unknown_message'].includes(error.code)) throw error
}

/** The properties that `client.d.ts` declares for these classes. */
const declaredOf = (object, ...types) =>
  Object.fromEntries(types.flatMap(type => DECLARED[type]).map(name => [name, copyOf(object[name])]))

/** Copies all properties of a value, also those that are not enumerable or are getters of its class. */
function copyOf(value) {
  if (typeof value !== 'object' || value === null) return value === Infinity ? 'for ever' : value
  if (value instanceof Error) return `the error ${value.code}`
  if (Array.isArray(value) || value instanceof Set) return [...value].map(copyOf)
  if (value instanceof Map) return copyOf(Object.fromEntries(value))
  const copy = {}
  for (let owner = value; owner && owner !== Object.prototype; owner = Object.getPrototypeOf(owner)) {
    for (const name of Object.getOwnPropertyNames(owner)) {
      if (typeof value[name] !== 'function') copy[name] = copyOf(value[name])
    }
  }
  return copy
}
