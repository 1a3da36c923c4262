import assert from 'node:assert/strict'
import { test } from 'node:test'
import { newId } from '../../client/base/ids.js'
import { signUp, until } from '../support/clients.js'
import { eventually } from '../support/devices.js'
import { shows, texts } from './shown.js'

/** Devices catch up, load history and the list, and search. */
export function testLoading({ device, group }) {
  test('miss nothing if the cluster has given them up before any live message', async () => {
    const comeBack = async hasTime => {
      const { ann, his, id } = await group()
      const phone = await device(ann)
      // What a device sends is not delivered to it.
      for (const text of ['old', 'mine']) await (await phone.roost.open(id)).send(text)
      await phone.keepsMessage('mine')
      await phone.roost.close()
      // A store of version 1.0 has none.
      if (!hasTime) await phone.store.write([['account', 'since', null]])
      const { sentAt } = await his.send('missed')
      // To the cluster, a device that it has given up is the same as one that it has never heard of.
      await phone.store.write([['account', 'device', newId()]])
      await signUp(ann.nodes, null, { as: ann.roost.me.username, store: phone.store })
      // A new device gets the last ten seconds in any case, and nodes allow two more.
      await eventually(() => Date.now() > sentAt + 12_500)
      await phone.restart()
      await his.send('new')
      await phone.keepsMessage('"new"')
      assert.deepEqual(texts(await phone.roost.open(id)), ['old', 'mine', 'missed', 'new'])
    }
    await Promise.all([true, false].map(comeBack))
  })

  test('search page by page, with the match', async () => {
    const { bob, hers } = await group()
    for (const number of [1, 2, 3]) await hers.send(`apple ${number}`)
    await eventually(async () => (await bob.roost.search('appl')).length === 3)
    const found = []
    let cursor = null
    do {
      const page = await bob.roost.searchPage('appl', { limit: 2, cursor })
      found.push(...page.messages)
      cursor = page.cursor
    } while (cursor)
    assert.deepEqual(found.map(({ text }) => text), ['apple 3', 'apple 2', 'apple 1'])
    assert.deepEqual([found[0].excerpt.join(''), found[0].excerpt[1].slice(0, 4)], ['apple 3', 'appl'])
  })

  test('keep what an incomplete list lacks, and ask for it again', async () => {
    const { bob, id } = await group()
    await eventually(() => bob.roost.conversations().get(id))
    const urls = []
    const list = { conversations: [], next_cursor: null, incomplete: true }
    const answer = (url, response) => url.includes('/conversations?') && urls.push(url) === 1
      ? Response.json(list)
      : response
    await bob.restart({ answer, overview: frame => ({ ...frame, list }) })
    await eventually(() => urls.length === 2)
    assert.doesNotMatch(urls[0], /partial=false/)
    assert.equal(bob.roost.conversations().get(id).role, 'member')
  })

  test('tell of edits, and give no excerpt of the text before one that overtook a search', async () => {
    const { ann, bob, hers, id } = await group()
    const sent = await hers.send('apple secret')
    await eventually(async () => (await bob.roost.search('appl')).length === 1)
    const edits = [ann, bob].map(({ roost }) => new Promise(resolve => roost.on('edited', resolve)))
    bob.beforeAnswer = url => url.includes('/search') && Promise.all([hers.edit(sent, 'apple pie'), ...edits])
    const [found] = await bob.roost.search('appl')
    assert.deepEqual([found.text, found.excerpt], ['apple pie', undefined])
    const edited = { conversationId: id, seq: sent.seq, type: 'text', content: 'apple pie', text: 'apple pie' }
    for (const edit of edits) assert.deepEqual(await edit, { ...edited, editedAt: found.editedAt })
  })

  test('open at the first unread, however far back, and page forwards from there', async () => {
    const { bob, hers, his, id } = await group()
    await hers.edit(await hers.send('read'), 'seen')
    await shows(his, 'seen')
    his.markRead()
    await until(hers, ({ messages }) => messages[0].state === 'read')
    await bob.roost.close()
    const sent = Array.from({ length: 260 }, (_, index) => `${index}`)
    await Promise.all(sent.map(text => hers.send(text)))
    const late = await device(bob)
    await late.dropMessages('"content":"259"')
    const chat = await late.roost.open(id)
    await chat.jumpTo(chat.conversation.readSeq)
    assert.deepEqual([chat.firstUnread.text, chat.hasNewer], ['0', true])
    chat.markRead(chat.messages.find(({ text }) => text === '9'))
    assert.equal(chat.conversation.unread, 250)
    await chat.loadNewer(400)
    assert.deepEqual([texts(chat), chat.hasNewer], [['seen', ...sent], false])
  })
}
