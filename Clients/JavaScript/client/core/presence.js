import { newId } from '../base/ids.js'

/** As many as nodes take, less a reserve. */
const MAX_WATCHED = 500

/**
 * Whose coming and going is shown: that of the others in direct conversations, and of the members of the chat on
 * screen. The user's own presence tells when they are quiet.
 * @param {import('../state/state.js').State} state @param {string | null} focus
 */
function whomToWatch({ conversations, me }, focus) {
  const direct = [...conversations.values()].filter(({ type }) => type === 'direct')
  const open = conversations.get(focus ?? '')
  const users = [...(open ? [open] : []), ...direct].flatMap(({ members }) => members.map(({ user_id }) => user_id))
  return [...new Set(conversations.size ? [me, ...users] : [])].slice(0, MAX_WATCHED).sort()
}

/**
 * Most copies of a conversation bring only new counts, and are not worth a look at all conversations.
 * @param {import('../base/wire').Frame} frame
 */
export const mayChangeWatched = ({ op, conversation }) =>
  op === 'listed' || (op === 'conversation' && Boolean(conversation.members || conversation.deleted))

/** Tells a node what is on screen, and whose coming and going this device wants to hear of. */
export class Watcher {
  /** @type {string | null} */
  #focus = null
  #watched = ''
  /** The id of the last subscription. */
  #id = ''
  /** @type {string[]} those whom one may not see before they have written */
  #refused = []

  /**
   * @param {import('../state/state.js').State} state
   * @param {(frame: import('../base/wire').Frame) => void} say in each session
   */
  constructor(state, say) {
    this.state = state
    this.say = say
  }

  /** @param {string | null} conversation */
  focus(conversation) {
    this.#focus = conversation
    this.say({ op: 'focus', conversation_id: conversation })
    this.update()
  }

  /**
   * Adds to `subscribed` whose presence it keeps up to date. The `offline` frame that ends a refused user's presence is
   * dropped, because that is unknown now. So is the answer to an older subscription.
   * @param {import('../base/wire').Frame} frame @returns {import('../base/wire').Frame[]}
   */
  pass(frame) {
    if (frame.op === 'presence' && frame.status !== 'online' && this.#refused.includes(frame.user_id)) return []
    if (frame.op !== 'subscribed') return [frame]
    if (frame.id && frame.id !== this.#id) return []
    this.#refused = frame.refused ?? []
    return [{ ...frame, watched: this.#watched.split(',').filter(user => !this.#refused.includes(user)) }]
  }

  /** @param {import('../base/wire').Frame[]} frames */
  heard(frames) {
    if (!frames.some(({ op, sender_id }) => op === 'message' && this.#refused.includes(sender_id))) return
    this.#watched = ''
    this.update()
  }

  update() {
    const users = whomToWatch(this.state, this.#focus)
    if (users.join() === this.#watched) return
    this.#watched = users.join()
    this.#refused = []
    this.#id = newId()
    this.say({ op: 'subscribe', id: this.#id, presence: users })
  }
}
