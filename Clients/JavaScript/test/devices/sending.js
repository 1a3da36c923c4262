import assert from 'node:assert/strict'
import { File } from 'node:buffer'
import { test } from 'node:test'
import { newId } from '../../client/base/ids.js'
import { until } from '../support/clients.js'
import { Proxy } from '../support/proxy.js'
import { shows } from './shown.js'

/** Devices send odd input, also through a proxy. */
export function testSending({ device, group }) {
  test('repair half an emoji, and fail once what no node can read', async () => {
    const { ann, hers, his } = await group()
    const cycle = {}
    cycle.self = cycle
    const deep = JSON.parse('['.repeat(64) + ']'.repeat(64))
    assert.equal((await hers.send('hi 😀'.slice(0, 4))).text, 'hi \ufffd')
    for (const content of [cycle, deep, 1n]) await assert.rejects(hers.send({ content }), { code: 'invalid_json' })
    await hers.send({ content: JSON.parse('['.repeat(63) + ']'.repeat(63)) })
    assert.deepEqual((await hers.send({ content: [NaN, () => {}] })).content, [null, null])
    await hers.rename('Tea 😀'.slice(0, 5))
    await hers.send('last')
    await shows(his, 'hi \ufffd', '', '', 'last')
    assert.equal(ann.roost.status, 'online')
  })

  test('get past what an earlier version has left in the outbox', async () => {
    const { ann, his, id } = await group()
    await ann.roost.close()
    const left = ['half \ud83d', JSON.parse('['.repeat(99) + ']'.repeat(99)), 'x'.repeat(70_000), 'last']
      .map(content => ({ op: 'send', id: newId(), conversation_id: id, type: 'text', content }))
    await ann.store.write(left.map(operation => ['outbox', operation.id, { operation }]))
    await ann.restart()
    await shows(his, 'half \ufffd', 'last')
    const chat = await ann.roost.open(id)
    await until(chat, ({ messages }) => messages.every(({ state }) => state !== 'sending'))
    assert.deepEqual(chat.messages.flatMap(({ error }) => error?.code ?? []), ['invalid_json', 'too_large'])
    assert.equal(ann.roost.pending, 0)
  })

  test('reach it through a proxy that strips a path, with files', async context => {
    const { ann, his, id } = await group()
    const proxy = await Proxy.start(ann.nodes[0], '/files/chat')
    context.after(() => proxy.stop())
    const { roost } = await device(ann, { nodes: [`${proxy.url}/files/chat/`] })
    const { attachments } = await (await roost.open(id)).send({ text: 'see', files: [new File(['milk'], 'list.txt')] })
    await shows(his, 'see')
    assert.equal(await (await fetch(await roost.fileURL(attachments[0]))).text(), 'milk')
    assert.deepEqual(proxy.asked.filter(path => !path.startsWith('/files/chat/')), [])
    assert.ok(proxy.asked.some(path => path.includes('/api/ws/')))
  })

  test('count two spellings of an emoji as one, before the answer too', async () => {
    const { hers, his } = await group()
    await hers.react(await hers.send('tea?'), '❤\ufe0f')
    await until(his, ({ messages }) => messages[0]?.reactions.length === 1)
    const reacted = his.react(his.messages[0], '❤')
    const both = [{ emoji: '❤\ufe0f', count: 2, mine: true }]
    assert.deepEqual(his.messages[0].reactions, both)
    await reacted
    await until(hers, ({ messages }) => messages[0].reactions[0].count === 2)
    assert.deepEqual(hers.messages[0].reactions, both)
    his.react(his.messages[0], '❤')
    assert.deepEqual(his.messages[0].reactions, [{ emoji: '❤\ufe0f', count: 1, mine: false }])
  })
}
