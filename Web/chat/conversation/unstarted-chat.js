import { roost } from '../base/roost.js'
import { conversationWith, mayWriteTo } from './rights.js'

/** @typedef {import('/client.js').User} User */

/** @type {User | undefined} Whose address was asked for last: opening it needs no connection. */
let chosen

/**
 * What stands in the address in place of a conversation's id, as long as there is none with this person.
 * @param {User} person
 */
export const placeholderOf = person => `@${encodeURIComponent(person.username)}`

/**
 * The username or id in a placeholder.
 * @param {string} placeholder
 */
export const userIn = placeholder => decodeURIComponent(placeholder.slice(1))

/** @param {User} person */
export function addressFor(person) {
  chosen = person
  return conversationWith(person)?.id ?? placeholderOf(person)
}

/** A chat with somebody to whom one has not written yet. Only this page knows of it, until `start`. */
export class UnstartedChat {
  /** @type {import('/client.js').Message[]} */
  messages = []
  /** @type {import('/client.js').Member[]} */
  members = []
  hasOlder = false
  hasNewer = false
  #stop

  /**
   * Null if there is nobody by that name to whom the user may write.
   * @param {string} placeholder @param {(conversationId: string) => void} started called once there is a conversation
   */
  static async open(placeholder, started) {
    const user = userIn(placeholder)
    /** @param {User | null | undefined} person */
    const fits = person => person?.username === user || person?.id === user
    const known = [chosen, ...roost.conversations().items.map(({ peer }) => peer)].find(fits)
    const person = known ?? (await roost.findPeople(user)).find(fits)
    return person && mayWriteTo(person) ? new UnstartedChat(person, started) : null
  }

  /** @param {User} person @param {(conversationId: string) => void} started */
  constructor(person, started) {
    const isSelf = person.id === roost.me?.id
    this.id = placeholderOf(person)
    this.person = person
    this.conversation = {
      id: this.id, type: isSelf ? 'self' : 'direct', title: person.name, avatar: person.avatar,
      peer: isSelf ? null : person, typing: [], canSend: !person.disabled,
    }
    const look = () => {
      const found = conversationWith(person)
      if (found) started(found.id)
    }
    this.#stop = roost.conversations().on('change', look)
    this.#loadOlderChats().then(look, () => {})
  }

  /** Creates the conversation, and opens a chat that the caller has to close. */
  start() { return roost.openDirect(this.person.id) }

  getSnapshot() { return this }

  close() { this.#stop() }

  async #loadOlderChats() {
    const list = roost.conversations()
    if (list.hasMore && !conversationWith(this.person)) await list.find(this.person.username)
  }
}
