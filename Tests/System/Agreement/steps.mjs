import { seeded } from '../../../Clients/JavaScript/test/support/seeded.js'

export const USERS = ['ann', 'bob', 'cy']
/** The shortest lifetime that a message can have, in seconds. */
export const SHORT = 5

const WEIGHTS = {
  send: 26, edit: 4, delete: 5, hide: 3, react: 2, read: 9, stream: 2, finish: 1, clear: 2, settings: 4, block: 5,
  add: 4, remove: 2, leave: 3, join: 2, rename: 2, timer: 2, history: 2, open: 2, close: 2, offline: 4, online: 4,
  reply: 18, readThread: 5, readAll: 1, follow: 3, poll: 4, vote: 7, closePoll: 1,
}
const OF_GROUPS = ['add', 'remove', 'leave', 'join', 'rename', 'history']

/**
 * The steps of a seed. They do not depend on what the node answers, so some of them are refused. `device` and `message`
 * are fractions, which choose among the user's devices and the messages of the chat.
 */
export function stepsOf(seed) {
  const random = seeded(seed)
  const pick = values => values[Math.floor(random() * values.length)]
  // Each seed does without some kinds of step, so that the others meet more often.
  const kinds = Object.entries(WEIGHTS).filter(([op]) => op === 'send' || random() < 0.8)
    .flatMap(([op, weight]) => Array(weight).fill(op))
  const send = other =>
    ({ mentions: pick([[], [], [other], ['all']]), ttl: pick([null, null, null, SHORT, SHORT, 3_600]) })
  const fields = {
    send,
    reply: other => ({ ...send(other), alsoInMain: random() < 0.25 }),
    readThread: () => ({ isAll: random() < 0.5 }),
    follow: () => ({ on: random() < 0.5 }),
    poll: () => ({ poll: { options: ['Lake', 'Hills', 'Sea'], multiple: random() < 0.5 } }),
    vote: () => ({ options: pick([[], [0], [1], [2], [0, 2]]) }),
    edit: other => ({ mentions: pick([[], [other]]) }),
    read: () => ({ isAll: random() < 0.5 }),
    settings: () => ({ setting: pick(['muted', 'archived', 'pinned']), on: random() < 0.7 }),
    block: () => ({ on: random() < 0.55 }),
    timer: () => ({ ttl: pick([null, SHORT]) }),
    history: () => ({ history: pick(['all', 'joined']) }),
    offline: () => ({ restarts: random() < 0.5 }),
  }
  const step = () => {
    const [op, user] = [pick(kinds), pick(['ann', 'ann', 'bob', 'bob', 'cy'])]
    const other = user !== 'ann' && random() < 0.8 ? 'ann' : pick(USERS.filter(name => name !== user))
    const isDirect = op === 'block' || (!OF_GROUPS.includes(op) && random() < 0.4)
    const chat = isDirect ? [user, other].sort().join('-') : pick(['tea', 'tea', 'club'])
    // A step in a hurry does not wait for the node's answer.
    const choices = { device: random(), message: random(), hurries: random() < 0.25 }
    return { op, user, other, chat, ...choices, ...fields[op]?.(other) }
  }
  return [...Array.from({ length: 45 }, step), { op: 'expire' }, ...Array.from({ length: 35 }, step)]
}
