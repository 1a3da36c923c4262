import assert from 'node:assert/strict'
import { setTimeout as pause } from 'node:timers/promises'
import { until } from './patience.mjs'

/** An age counts from when a change reaches its leader, so two choices lie further apart than a busy machine lags. */
const BETWEEN_CHOICES = 4_000

/**
 * Two of Bob's devices write and edit offline while Ann mentions him, and the one that chose later comes back first.
 * Random steps only show that devices agree with the node. Here the right result is known.
 */
export async function playOfflineQueues({ own, ann, bob, chat }) {
  const step = (device, op, fields) => device.ask({ op, chat, mentions: [], ...fields })
  const shown = async device => (await device.ask({ op: 'show', chats: [chat], roots: { [chat]: [] } })).chats[chat]
  const everywhere = check => until(async () => {
    for (const device of own) check(await shown(device))
    return []
  })
  await step(own[0], 'send', { text: 'at 5' })
  await everywhere(({ messages }) => assert.ok(messages[0].seq))
  const [{ seq }] = await bob.history(chat)
  for (const device of own) await step(device, 'offline')
  for (const [place, device] of own.entries()) {
    await pause(place * BETWEEN_CHOICES)
    await step(device, 'edit', { seq, thread: seq, text: `at ${6 + place}` })
    await step(device, 'send', { text: 'written offline' })
  }
  for (let count = 0; count < 3; count++) await step(ann, 'send', { text: 'Bob?', mentions: [bob.id] })
  await step(own[0], 'offline', { restarts: true })
  for (const device of own.toReversed()) {
    await step(device, 'online')
    await until(async () => ((await step(device, 'pending')) ? [`operations wait on ${device.label}`] : []))
  }
  await everywhere(({ messages, summary: { unread, mentions } }) =>
    assert.deepEqual([messages[0].text, messages.length, unread, mentions], ['at 7', 6, 3, 3]))
  assert.equal((await bob.call('GET', `/conversations/${chat}`)).read_seq, seq)
}
