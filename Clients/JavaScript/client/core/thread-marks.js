/**
 * The read marks of threads. A `read` has no answer, so each mark is stored with its conversation, in `thread_marks`,
 * until a node is known to have it. The root 0 stands for all threads and the main line.
 *
 * @typedef {import('./core.js').Core} Core
 */

const MAX_MARKS = 64

/** @param {Core} core @param {string} id of the conversation @param {number} root @param {number} seq */
export function markThread(core, id, root, seq) {
  const { left = true, thread_marks: known = {} } = core.state.conversations.get(id) ?? {}
  if (left || seq <= (known[root] ?? 0)) return
  keep(core, id, Object.entries({ ...known, [root]: seq }).sort(([, a], [, b]) => a - b).slice(-MAX_MARKS))
  say(core, id, root, seq)
}

/**
 * Forgets the marks that nodes have.
 * @param {Core} core @param {string} id @param {Record<string, number>} told by root
 */
export function forgetMarks(core, id, told) {
  const known = Object.entries(core.state.conversations.get(id)?.thread_marks ?? {})
  const rest = known.filter(([root, seq]) => seq > (told[root] ?? 0))
  if (rest.length < known.length) keep(core, id, rest)
}

/**
 * Sends all stored marks again, and returns a function that forgets them.
 * @param {Core} core
 */
export function repeatMarks(core) {
  const marked = [...core.state.conversations.values()].filter(({ left }) => !left)
  for (const { id, thread_marks = {} } of marked) {
    for (const [root, seq] of Object.entries(thread_marks)) say(core, id, Number(root), seq)
  }
  return () => marked.forEach(({ id, thread_marks = {} }) => forgetMarks(core, id, thread_marks))
}

/** @param {Core} core @param {string} id @param {[string, number][]} marks */
const keep = (core, id, marks) =>
  core.learn([{ op: 'settings', conversation_id: id, settings: { thread_marks: Object.fromEntries(marks) } }])

/** @param {Core} core @param {string} id @param {number} root @param {number} seq */
const say = ({ tabs }, id, root, seq) =>
  tabs.ask('say', { op: 'read', conversation_id: id, seq, ...(root ? { thread: root } : { threads: true }) })
