/**
 * @typedef {import('/client.js').Chat} Chat
 * @typedef {import('/client.js').Thread} Thread
 * @typedef {import('/client.js').ThreadState} ThreadState
 */

/**
 * Makes a thread look like a chat, so that the message list, the composer and the dialogs work in it unchanged.
 *
 * - `id` is the thread's key, under which its draft is kept.
 * - `messages` begin with the root, once the first reply is loaded.
 * - `conversation` has the thread's read mark and unread count.
 * - `readSeq` is the mark even if the user does not follow, since it also reads the replies that are in the chat too.
 * - `rootSeq` tells it from a chat.
 * - What a thread cannot do, such as silencing a member, is done in its chat.
 * @param {Chat} chat @param {Thread} thread @returns {Chat & { rootSeq: number }}
 */
export function asChat(chat, thread) {
  /** @type {WeakMap<ThreadState, object>} */
  const states = new WeakMap()
  const getSnapshot = () => {
    const state = thread.getSnapshot()
    if (!states.has(state)) states.set(state, chatState(state, thread.seq))
    return states.get(state)
  }
  return new Proxy(/** @type {any} */ ({ id: thread.key, isPartial: true, getSnapshot, sendOptions }), {
    get(own, name) {
      const owner = [own, getSnapshot(), thread].find(each => name in each) ?? chat
      const value = owner[name]
      return typeof value === 'function' ? value.bind(owner) : value
    },
  })
}

/** @param {import('../../conversation/slots.js').Draft} draft */
const sendOptions = ({ alsoInMain }) => ({ alsoInMain })

/** @param {ThreadState} state @param {number} rootSeq */
function chatState(state, rootSeq) {
  const { root, hasOlder, following, unread } = state
  const messages = root && !hasOlder ? [root, ...state.messages] : state.messages
  // The root is read in the chat, and nothing is unread in a thread that the user does not follow.
  const readSeq = Math.max(state.readSeq, rootSeq)
  const conversation = { ...state.conversation, readSeq: following ? readSeq : Infinity, unread, unreadFrom: null }
  // A thread without replies is read from the top of its root, however long that is.
  const isReadFromTop = messages.length === 1 && messages[0].seq === rootSeq
  return { ...state, readSeq, rootSeq, isReadFromTop, messages, timeline: messages, conversation }
}
