import { sameDay } from '../../base/text/time.js'

/** @typedef {import('/client.js').Message | import('/client.js').ConversationEvent} Entry */

/**
 * Folds each run of "joined" lines of one day into its first, which then names the others in `alsoJoined`.
 * @param {Entry[]} entries @param {string} [me] the user's own line stays apart @returns {Entry[]}
 */
export function withJoiningsFolded(entries, me) {
  /** @param {any} entry */
  const isJoining = entry => entry.kind === 'members' && entry.added.length === 1 && !entry.removed.length &&
    entry.added[0].id === entry.sender?.id && entry.sender.id !== me &&
    entry.roles.every((/** @type {{ role: string }} */ { role }) => role === 'member')
  /** @type {Entry[][]} */
  const runs = []
  for (const entry of entries) {
    const run = runs.at(-1)
    if (run && isJoining(entry) && isJoining(run[0]) && sameDay(run[0].sentAt, entry.sentAt)) run.push(entry)
    else runs.push([entry])
  }
  return runs.map(([first, ...others]) =>
    others.length ? { ...first, alsoJoined: others.map(({ sender }) => sender) } : first)
}
