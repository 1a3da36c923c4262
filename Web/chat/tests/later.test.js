import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { until } from '../../../Clients/JavaScript/test/support/clients.js'
import { MAX_SCANNED, excerptOf, fitting, isFound, onePerMessage, seqsAfter } from '../features/later/entries.js'
import { Scene, skip } from './support/scene.js'

const HOUR_MS = 3_600_000

test('two notes about one message are one entry with both comments', () => {
  const note = (seq, sentAt, comment) => ({ place: { conversationId: 'a', seq }, sentAt, comment })
  assert.deepEqual(onePerMessage([note(1, 1, 'old'), note(2, 2, ''), note(1, 3, 'new')]),
    [note(1, 3, 'new\nold'), note(2, 2, '')])
})

test('what a device fetches and keeps is bounded', () => {
  assert.deepEqual([seqsAfter(2, 4), seqsAfter(4, 4), seqsAfter(9, 4)], [[3, 4], [], []])
  assert.equal(seqsAfter(0, 1e9).length, MAX_SCANNED)
  assert.deepEqual(fitting(['ab', 'cd', 'ef'], 9), ['ab', 'cd'])
})

test('a search needs every word and every filter to fit a saved message', () => {
  const original = { text: 'Café in 東京', attachments: [{ name: 'map.pdf' }], sender: { id: 'bob' }, sentAt: 5 }
  const finds = (words, filters = {}) => isFound(original, 'Monday', words, filters)
  for (const words of ['cafe', '東京', '"monday" MAP']) assert.ok(finds(words, { has: 'file', from: 'bob' }), words)
  assert.ok(!finds('cafe tuesday'))
  assert.deepEqual(excerptOf('Use C++ (now)', 'c++ (NOW'), ['Use ', 'C++', ' ', '(now', ')'])
  for (const filter of [{ from: 'cem' }, { has: 'poll' }, { before: 5 }, { after: 6 }]) assert.ok(!finds('cafe', filter))
})

describe('Later', { skip, timeout: 600_000 }, () => {
  let scene, page, ann, notes

  before(async () => {
    ({ page, ann } = scene = await Scene.start(19_570))
    notes = await ann.openDirect(ann.me.id)
  })
  after(() => scene?.stop())

  async function openLater() {
    await page.showList()
    await page.click('#sidebar [aria-label=Later]')
  }
  const saveElsewhere = ({ conversationId, seq }) =>
    notes.send({ text: '🔖', meta: { saved: { conversation_id: conversationId, seq } } })
  const seeStored = (text, isThere) => page.until(async (text, isThere) => {
    const { indexedDBStore } = await import('/client.js')
    const records = await indexedDBStore('roost-drafts').read('later', '', '~')
    return JSON.stringify(records).includes(text) === isThere
  }, text, isThere).catch(error => assert.fail(`"${text}" is ${isThere ? 'not' : 'still'} stored: ${error.message}`))

  /** A node refuses to schedule for a silenced user, so the silence has to win a race against the message's time. */
  async function scheduleToFail(chat, delayMs = 1000) {
    const item = await ann.schedule(chat.id, 'too late', { at: ann.now() + delayMs })
    await chat.silence(ann.me.id)
    if ((await ann.scheduled()).some(({ id }) => id === item.id)) return item
    await chat.silence(ann.me.id, false)
    return scheduleToFail(chat, 2 * delayMs)
  }

  test('a message is saved once, shows its marks, and is removed again', async () => {
    const chat = await scene.openGroup('Recipes')
    const original = await chat.send('two cups of flour')
    await page.see('roost-message', 'two cups')
    await page.run(async message => {
      const { show } = await import('/features/later/saved/save.js')
      await Promise.all([show(message), show(message)])
      await show(message)
    }, original)
    await page.see('.later-mark.save')
    await until(notes, () => notes.messages.length > 0)
    assert.equal((await ann.fetchMessages(notes.id, [1, 2, 3, 4])).length, 1)
    for (const preset of ['20 minutes', '1 hour']) {
      await page.press('two cups', 'Remind me')
      await page.click('.presets button', preset)
      await page.seeNote('Reminder set:')
    }
    await page.see('.later-mark.bell')
    const [reminder, ...others] = await ann.scheduled()
    assert.deepEqual(others, [])
    await page.press('two cups', 'Remove from Later')
    await ann.reschedule(reminder, { at: ann.now() })
    await page.until(() => !$('.later-mark'))
    await openLater()
    await page.see('roost-saved-row', 'two cups')
    await page.click('roost-saved-row button', 'Done')
    await page.see('roost-scheduled .empty', 'Remind me')
    await scene.closeDialogs()
  })

  test('a note is copied, forwarded and found with the words of its original', async () => {
    const target = await scene.group('Neighbours')
    await saveElsewhere(await (await scene.group('Garden')).send('tulips in März'))
    await scene.open('(you)')
    await seeStored('tulips in', true)
    await page.run(() => { navigator.clipboard.writeText = async text => { globalThis.copied = text } })
    await page.press('tulips in', 'Copy text')
    assert.equal(await page.until(() => globalThis.copied), 'tulips in März')
    await page.press('tulips in', 'Forward')
    await page.type('dialog input', 'Neighbours')
    await page.click('dialog li:only-child > button', 'Send')
    await until(target, () => target.messages.length > 0)
    assert.equal(target.messages[0].text, 'tulips in März')
    await scene.closeDialogs()
    await scene.search(`in:${ann.me.username} marz`)
    await page.see('roost-results .result', 'tulips in März')
    await page.run(() => $('roost-results').close())
  })

  test('a copy is shown without a connection, and goes in every way that its original can', async () => {
    const endings = {
      deleted: (chat, message) => chat.delete(message),
      edited: (chat, message) => chat.edit(message, 'other words'),
      hidden: async (chat, message) => (await ann.open(chat.id)).delete(message, { for: 'me' }),
      cleared: chat => ann.conversations().clear(chat.id),
      // A former member keeps the history, but no event tells them of a deletion.
      async left(chat, message) {
        await (await ann.open(chat.id)).leave()
        await chat.delete(message)
        await page.reload()
      },
      erased: chat => chat.deleteGroup(),
    }
    for (const [name, end] of Object.entries(endings)) {
      const chat = await scene.group(name)
      const message = await chat.send(`secret ${name}`)
      await saveElsewhere(message)
      await seeStored(message.text, true)
      await end(chat, message)
      await seeStored(message.text, false)
    }
    const chat = await scene.group('Train')
    const [kept, missed] = [await chat.send('seat 41'), await chat.send('seat 42')]
    for (const message of [kept, missed]) await saveElsewhere(message)
    const expiring = await chat.send({ text: 'seat 43', ttl: 3600 })
    await saveElsewhere(expiring)
    await seeStored('seat 43', true)
    await page.reload()
    await page.see('#app')
    await page.run(async () => void await (await import('/base/on-demand.js')).load('features/later/dialog.js'))
    await scene.client('suspend')
    await chat.delete(missed)
    await openLater()
    await page.see('roost-saved-row', 'seat 41')
    await page.see('roost-scheduled .empty', 'No connection')
    await scene.client('resume')
    await seeStored('seat 42', false)
    await page.run(async aheadMs => {
      const { roost } = await import('/base/roost.js')
      const now = roost.now
      roost.now = () => now.call(roost) + aheadMs
      await (await import('/features/later/state.js')).later().reloadScheduled()
      delete roost.now
    }, 2 * HOUR_MS)
    await seeStored('seat 43', false)
    await scene.closeDialogs()
  })

  test('a scheduled message that has failed calls for attention until it is deleted', async () => {
    const chat = await scene.group('Strict')
    const item = await scheduleToFail(chat)
    await page.seeNote('was not sent')
    await page.until(() => document.title.startsWith('⚠'))
    await page.showList()
    await page.click('.later-failed')
    await page.see('roost-scheduled-row', 'You are silenced')
    await ann.unschedule(item)
    await page.until(() => !$('.later-failed') && !document.title.startsWith('⚠'))
    await scene.closeDialogs()
  })

  test('the page has closed every chat that it has opened', () => scene.seeAllChatsClosed())

  test('signing out removes the copies', async () => {
    await seeStored('seat 41', true)
    await page.showList()
    await page.click('[data-show=settings]')
    await page.click('dialog > button', 'Sign out')
    await page.see('[name=username]')
    await seeStored('seat 41', false)
  })
})
