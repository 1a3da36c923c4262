import assert from 'node:assert/strict'
import { PassThrough } from 'node:stream'
import { after, before, describe, test } from 'node:test'
import { until } from '../../../Clients/JavaScript/test/support/clients.js'
import { eventually } from '../../../Clients/JavaScript/test/support/devices.js'
import { Scene, skip } from './support/scene.js'

describe('streamed answers', { skip, timeout: 600_000 }, () => {
  let scene, page

  before(async () => ({ page } = scene = await Scene.start(22_970)))
  after(() => scene?.stop())

  function begin(chat) {
    const pieces = new PassThrough({ objectMode: true })
    const write = async (text, last = text) => {
      pieces.write(text)
      await page.see('roost-message[aria-busy]', last)
      await scene.settle()
    }
    return { pieces, write, streamed: chat.stream(pieces) }
  }

  const lines = word => Array.from({ length: 90 }, (_, index) => `${word} ${index + 1} of a long answer.\n`).join('')
  const place = () => page.run(() => {
    const { scrollTop, scrollHeight, clientHeight } = $('roost-messages .view')
    return { top: Math.round(scrollTop), below: Math.round(scrollHeight - scrollTop - clientHeight) }
  })

  test('the view follows a growing text until the user scrolls up, and its end moves nothing', async () => {
    const { pieces, write, streamed } = begin(await scene.openGroup('Growing'))
    await write(lines('Line'), 'Line 90')
    assert.ok((await place()).below <= 1)
    await page.run(() => { $('roost-messages .view').scrollTop -= 10 })
    await scene.settle()
    const { top } = await place()
    await write(`${lines('More')}Last.`, 'Last.')
    const before = await place()
    assert.equal(before.top, top)
    pieces.end()
    await streamed
    await page.see('roost-message:not([aria-busy])', 'Last.')
    await scene.settle()
    assert.deepEqual(await place(), before)
    await page.seeNo('Edited')
  })

  test('a reload shows the text so far, Stop ends it, and screen readers hear it once', async () => {
    const { write, streamed } = begin(await scene.openGroup('Stopping'))
    await write('Once upon')
    await page.reload()
    await page.see('roost-message[aria-busy]', 'Once upon')
    await page.run(() => {
      const [announcer, said] = [$('roost-announcer'), globalThis.said = []]
      new MutationObserver(() => said.push(announcer.textContent)).observe(announcer, { childList: true })
    })
    await write(' a time', 'Once upon a time')
    await page.click('[data-do=stop]')
    assert.equal((await streamed).text, 'Once upon a time')
    await page.until(() => globalThis.said.length > 0 && !$('roost-message[aria-busy]'))
    assert.deepEqual((await page.run(() => globalThis.said)).filter(Boolean), [`${scene.bob.me.name} in Stopping: Once upon a time`])
    assert.equal(await page.run(() => $('[data-do=stop]').hidden && $('roost-message').matches(':focus')), true)
  })

  test('an answer that breaks off is marked', async () => {
    const { pieces, write } = begin(await scene.openGroup('Breaking'))
    await write('Half a')
    pieces.destroy(new Error('the model is gone'))
    await page.see('roost-message.interrupted', 'Interrupted')
    await page.see('roost-conversation', 'Half a (Interrupted)')
  })

  test('it is read when it ends on screen, and unread when it ends after the user has left', async () => {
    const chat = await scene.openGroup('Reading')
    const mark = () => page.run(async id => {
      const { readSeq, unread } = (await import('/base/roost.js')).roost.conversations().get(id)
      return [readSeq, unread]
    }, chat.id)
    const reaches = (...wanted) => eventually(async () => `${await mark()}` === `${wanted}`)
    const first = begin(chat)
    await first.write('Here')
    const { seq } = chat.messages.at(-1)
    await reaches(seq - 1, 0)
    first.pieces.end()
    await reaches(seq, 0)
    const second = begin(chat)
    await second.write('Gone')
    await reaches(seq + 1, 0)
    await scene.openGroup('Elsewhere')
    second.pieces.end()
    await reaches(seq + 1, 1)
  })

  test('a notification comes only at the end', async () => {
    await page.allowNotifications()
    const [chat, pieces] = [await scene.group('Away'), new PassThrough({ objectMode: true })]
    await page.run(() => { document.hasFocus = () => false })
    chat.stream(pieces)
    pieces.write('Good')
    await page.see('roost-conversation', 'Good')
    await page.seeNotifications(chat.id)
    pieces.end(' news')
    await page.seeNotifications(chat.id, `${scene.bob.me.name} in Away: Good news`)
  })

  test('a page streams too, with the code that it loads for that', async () => {
    const chat = await scene.openGroup('From the page')
    await page.run(async id => {
      const { roost } = await import('/base/roost.js')
      await (await roost.open(id)).stream(['one ', 'two'])
    }, chat.id)
    await until(chat, ({ messages }) => messages[0]?.text === 'one two' && !messages[0].streaming)
  })
})
