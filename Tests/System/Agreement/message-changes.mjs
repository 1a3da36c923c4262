// The changes of messages, marks and threads. `changes.mjs` describes the form of an entry.

import { randomUUID } from 'node:crypto'
import { until } from './patience.mjs'

const POLL = { poll: { options: ['Lake', 'Hills'] } }
const pathOf = ({ conversation_id: id }, port = 'api') => `/${port}/conversations/${id}`

/** A change of a new message, which `sender` has written in one of the shared groups. */
const ofMessage = (sender, change, fields) => async o => {
  const message = await o.message(o[sender], o.room(), fields)
  return () => change(o, message)
}

/** A change of a thread that Bob has begun, and in which Dee has replied. */
const ofThread = change => async o => {
  const root = await o.message(o.bob)
  const reply = await o.message(o.dee, root.conversation_id, { thread: root.seq })
  return () => change(o, root, reply)
}

/** A change of the ticks of Bob's message in a new group, in which he is not the last sender. */
const ofTicks = change => async (o, name) => {
  const reader = await o.outsider(name)
  const id = await o.group(name, [reader], { owner: o.bob })
  await reader.connect()
  const message = await o.message(o.bob, id)
  await o.message(reader, id, { read_seq: 0 })
  return () => change(reader, message)
}

const send = (o, fields) => o.dee.ask({ op: 'send', conversation_id: o.room(), content: o.text(), ...fields })

function schedule(o, seconds) {
  const path = `/api/conversations/${o.room()}/scheduled/${randomUUID()}`
  const at = Math.floor(Date.now() / 1_000) + seconds
  return o.bob.call(`PUT ${path}`, { at, message: { content: o.text() } }).then(() => path)
}

/** Somebody calls Bob, and `finish` ends the call, which leaves a message. */
const ofCall = finish => async (o, name) => {
  const caller = await o.outsider(name)
  return async () => {
    const call = await caller.ask({ op: 'call.start', to_user: o.bob.id }, () => true)
    const act = (actor, op) => actor.ask({ op, id: call.id, conversation_id: call.conversation_id }, () => true)
    await finish(act, o.bob, caller)
  }
}

export const MESSAGE_CHANGES = {
  'Dee mentions Bob': o => () => send(o, { mentions: [o.bob.id] }),
  'Dee sends a file': o => async () => send(o, { attachments: [{ file_id: await o.upload(o.dee) }] }),
  'Dee sends a link': o => () => {
    const url = 'https://tea.example/'
    return send(o, { content: url, preview: { url, title: 'Tea' }, meta: { a: 1 }, silent: true, forwarded: true })
  },
  'Dee streams': o => async () => {
    const { conversation_id, seq } = await send(o, { content: '', streaming: true })
    await o.dee.tell({ op: 'append', conversation_id, seq, offset: 0, text: 'The ' })
    await o.dee.ask({ op: 'edit', conversation_id, seq, content: 'The end.', done: true })
  },
  'a back end sends': o => () => o.message(o.ann),
  'writes to Bob': async (o, name) => {
    const person = await o.outsider(name)
    return () => person.ask({ op: 'send', to_user: o.bob.id, content: o.text() })
  },
  'an agent sends': async o => {
    const { token } = await o.ann.call('POST /api/me/tokens', { name: o.text('agent'), scope: 'write' })
    const params = { name: 'send_message', arguments: { conversation: o.room(), text: o.text(), id: randomUUID() } }
    return () => o.actor({ token }).call('POST /mcp', { jsonrpc: '2.0', id: 1, method: 'tools/call', params })
  },
  'Dee quotes': ofMessage('bob', (o, { conversation_id, seq }) => send(o, { conversation_id, reply_to: seq })),
  'Dee edits': ofMessage('dee', (o, message) => o.dee.ask({ op: 'edit', ...message, content: o.text('edited') })),
  'Dee deletes': ofMessage('dee', (o, message) => o.dee.ask({ op: 'delete', ...message })),
  'Dee reacts': ofMessage('bob', (o, message) => o.dee.ask({ op: 'react', ...message, emoji: ['👍'] })),
  'Bob reacts': ofMessage('dee', (o, message) => o.bob.ask({ op: 'react', ...message, emoji: ['🎉'] })),
  'Dee pins': ofMessage('ann', (o, message) => o.dee.ask({ op: 'pin', ...message, pinned: true })),
  'Bob votes': ofMessage('dee', (o, message) => o.bob.ask({ op: 'vote', ...message, options: [1] }), POLL),
  'Dee closes a poll': ofMessage('dee', (o, message) => o.dee.ask({ op: 'close_poll', ...message }), POLL),
  'Dee presses': ofMessage('bob', (o, message) => o.dee.ask({ op: 'press', ...message, button: 'yes' }), {
    buttons: { once: true, items: [{ id: 'yes', label: 'Yes' }] },
  }),
  'Bob hides': ofMessage('dee', (o, message) => o.bob.call(`DELETE ${pathOf(message)}/messages/${message.seq}?for=me`)),
  'Bob reads': ofMessage('dee', (o, message) => o.bob.tell({ op: 'read', ...message })),
  'a report is closed': ofMessage('dee', async (o, message) => {
    await o.bob.call('POST /api/reports', message)
    await o.operator.call(`DELETE /admin/reports/${message.conversation_id}/${message.seq}`)
  }),
  'an admin of the team handles reports': async (o, name) => {
    const id = await o.group(name, [o.bob], { owner: o.dee, visibility: 'open' })
    const [harmless, secret] = [await o.message(o.dee, id), await o.message(o.dee, id)]
    await o.bob.call('POST /api/reports', harmless)
    return async () => {
      await o.ann.call(`DELETE /api/team/reports/${id}/${harmless.seq}`)
      await o.ann.call(`DELETE /api/team/conversations/${id}/messages/${secret.seq}`)
    }
  },
  'the operator deletes': ofMessage('dee', (o, message) =>
    o.operator.call(`DELETE ${pathOf(message, 'admin')}/messages/${message.seq}`)),

  'reads': ofTicks((reader, message) => reader.tell({ op: 'read', ...message })),
  'answers': ofTicks((reader, { conversation_id }) => reader.ask({ op: 'send', conversation_id, content: 'Yes' })),
  'receives': ofTicks(async reader => {
    const received = () => reader.frames.findLast(({ op }) => op === 'message')
    await until(() => Promise.resolve(received() ? [] : ['the reader has got no message']))
    await reader.tell({ op: 'ack', n: received().n })
  }),

  'Dee replies': ofThread((o, { conversation_id, seq }) =>
    send(o, { conversation_id, thread: seq, also_in_main: o.pick([true, false]) })),
  'Dee deletes a reply': ofThread((o, _, reply) => o.dee.ask({ op: 'delete', ...reply })),
  'Bob reads a thread': ofThread((o, root, reply) => o.bob.tell({ op: 'read', ...reply, thread: root.seq })),
  'Bob unfollows': ofThread((o, root) =>
    o.bob.call(`PUT ${pathOf(root)}/threads/${root.seq}/me`, { following: false })),
  'Ann reads all threads': async o => {
    const root = await o.message(o.ann)
    await o.message(o.dee, root.conversation_id, { thread: root.seq })
    return () => o.ann.call('POST /api/threads/read')
  },

  'Bob schedules': o => () => schedule(o, 86_400),
  'Bob schedules for now': o => () => schedule(o, 0),
  'Bob unschedules': async o => {
    const path = await schedule(o, 86_400)
    return () => o.bob.call(`DELETE ${path}`)
  },

  'is declined': ofCall((act, callee) => act(callee, 'call.decline')),
  'is answered': ofCall(async (act, callee, caller) => {
    await act(callee, 'call.answer')
    await act(caller, 'call.end')
  }),
}
