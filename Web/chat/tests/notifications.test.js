import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { Scene, skip } from './support/scene.js'

describe('the notifications of an open page', { skip, timeout: 600_000 }, () => {
  let scene, page, ann, bob, cem

  before(async () => {
    ({ page, ann, bob, cem } = scene = await Scene.start(22_875))
    await page.allowNotifications()
    await page.run(() => { document.hasFocus = () => false })
  })
  after(() => scene?.stop())

  test('a notification goes with its message, and never has the words of one that disappears', async () => {
    const chat = await scene.group('Notified')
    const shows = (...words) =>
      page.seeNotifications(chat.id, ...words.map(text => `${bob.me.name} in Notified: ${text}`))
    await chat.send('first')
    const oops = await chat.send('oops')
    await shows('oops')
    await chat.delete(oops)
    await shows()
    const typo = await chat.send('typo')
    await shows('typo')
    await chat.edit(typo, 'fixed')
    await shows()
    await chat.send({ text: 'the code is 1234', ttl: 3600 })
    await shows('Disappearing message')
  })

  test('a reminder says that it is one', async () => {
    const { id } = await ann.openDirect(ann.me.id)
    await ann.schedule(id, 'water the plants', { at: ann.now() })
    await page.seeNotifications(id, 'Reminder: water the plants')
    const { conversationId, seq } = await (await ann.open(id)).send('فاتورة')
    await ann.schedule(id, '', { at: ann.now(), meta: { saved: { conversation_id: conversationId, seq } } })
    await page.seeNotifications(id, `Reminder: ${ann.me.name}: فاتورة`)
  })

  test('no notification is forgotten because others are being closed', async () => {
    const listed = await page.run(async () => {
      const { show, close } = await import('/shell/notifications/notifications.js')
      let isShowing = true
      const closing = Array.from({ length: 4 }, async () => { while (isShowing) await close(() => false) })
      const listed = []
      for (let number = 0; number < 10; number++) {
        await show('Bob', 'hi', { conversationId: `busy${number}`, seq: 1 })
        // Each is looked for at once, because on a busy machine Chromium may drop the first before the last is shown.
        await close(tag => void (tag === `busy${number}` && listed.push(number)))
      }
      isShowing = false
      await Promise.all(closing)
      return listed
    })
    assert.deepEqual(listed, [0, 1, 2, 3, 4, 5, 6, 7, 8, 9])
  })

  test('only the latest of a conversation stays where a tag replaces nothing, as in Safari', async () => {
    const left = await page.run(async () => {
      const { prototype } = ServiceWorkerRegistration
      const { getNotifications } = prototype
      const shown = new Set([['a', 2], ['b', 1], ['a', 3], ['a', 1], ['a', 3]]
        .map(([tag, seq]) => ({ tag, data: { seq }, close() { shown.delete(this) } })))
      prototype.getNotifications = () => Promise.resolve([...shown])
      await (await import('/shell/notifications/notifications.js')).close(() => false)
      Object.assign(prototype, { getNotifications })
      return [...shown].map(({ tag, data }) => tag + data.seq)
    })
    assert.deepEqual(left, ['b1', 'a3'])
  })

  // Chromium drops a real notification after 25 seconds, whatever the page does.
  describe('with a record of all that were shown', () => {
    before(() => page.run(() => {
      globalThis.everShown = []
      Object.assign(ServiceWorkerRegistration.prototype, {
        showNotification: (_title, options) => everShown.push({ ...options, close() { this.isClosed = true } }),
        getNotifications: ({ tag } = {}) => everShown.filter(one => !one.isClosed && (!tag || one.tag === tag)),
      })
    }))

    const shows = text => page.until(text => everShown.some(({ body }) => body === text), text)
    const closes = text => page.until(text => everShown.some(({ body, isClosed }) => body === text && isClosed), text)
    const everShownIn = id => page.run(id => everShown.filter(({ tag }) => tag === id).map(({ body }) => body), id)
    const show = (text, message) =>
      page.run(async (text, message) =>
        (await import('/shell/notifications/notifications.js')).show('Bob', text, message), text, message)

    test('a deleted message is taken back although it is not the last one', async () => {
      const chat = await scene.group('Quiet')
      const oops = await chat.send('oops')
      await shows('oops')
      await chat.send({ text: 'quiet', silent: true })
      await chat.delete(oops)
      await closes('oops')
      assert.deepEqual(await everShownIn(chat.id), ['oops'])
    })

    test('an earlier message does not replace the notification of a later one', async () => {
      for (const seq of [2, 1, 3]) await show(`number ${seq}`, { conversationId: 'overtaken', seq })
      assert.deepEqual(await everShownIn('overtaken'), ['number 2', 'number 3'])
    })

    test('a message that is edited or deleted while its notification is being prepared makes none', async () => {
      const chat = await scene.group('Slow')
      // The page waits for the name of a sender who is new to it, and that name is held back.
      await page.run(async () => {
        const { roost } = await import('/base/roost.js')
        const answer = new Promise(resolve => { globalThis.release = resolve })
        const emit = roost.emit.bind(roost)
        roost.emit = (event, what, ...more) => emit(event, event === 'notice' ? { ...what, sender: {} } : what, ...more)
        roost.watchPerson = (_id, listener) => {
          answer.then(() => listener({ name: 'Bob' }))
          return () => delete roost.emit && delete roost.watchPerson
        }
        globalThis.heard = []
        roost.on('notice', ({ text }) => void heard.push(text))
        for (const event of ['edited', 'gone']) roost.on(event, () => void heard.push(event))
      })
      const mention = async text => {
        const message = await chat.send({ text, mentions: [ann.me.id] })
        await page.until(text => heard.includes(text), text)
        return message
      }
      await chat.edit(await mention('misspelt'), 'corrected')
      await chat.delete(await mention('regretted'))
      await mention('meant')
      await page.until(() => heard.includes('edited') && heard.includes('gone'))
      await page.run(() => release())
      await shows('meant')
      assert.deepEqual(await everShownIn(chat.id), ['meant'])
    })

    test('a tab leaves the notification of a message that only another tab has heard of', async () => {
      const [chat, other] = [await scene.group('Ahead'), await scene.group('Other')]
      const { seq, sentAt } = await chat.send('known')
      await shows('known')
      await show('unknown', { conversationId: chat.id, seq: seq + 1, sentAt: sentAt + 1 })
      // The page looks for outdated notifications after it has shown the first, and before it shows the second.
      for (const text of ['one', 'two']) {
        await other.send(text)
        await shows(text)
      }
      assert.ok(await page.run(() => everShown.some(({ body, isClosed }) => body === 'unknown' && !isClosed)))
    })

    test("blocking takes a notification back, and a blocked member's mention makes none", async () => {
      await (await cem.openDirect(ann.me.id)).send('hello')
      await shows('hello')
      await page.run(async id => (await import('/base/roost.js')).roost.block(id), cem.me.id)
      await closes('hello')

      const chat = await scene.group('Blocked')
      await (await cem.open(chat.id)).send({ text: 'unwanted', mentions: [ann.me.id] })
      await chat.send({ text: 'wanted', mentions: [ann.me.id] })
      await shows('wanted')
      assert.ok(await page.run(() => everShown.every(({ body }) => body !== 'unwanted')))
    })

    test('with only mentions, a group is calm until it mentions the user or has its own level', async () => {
      const chat = await scene.group('Calm')
      const counted = () => page.run(() => parseInt(document.title.slice(1)) || 0)
      await page.click('[data-show=settings]')
      await page.click('.option', 'Only mentions and direct messages')
      await page.see('roost-conversation[calm]', 'Calm')
      await scene.closeDialogs()
      const before = await counted()
      await chat.send('chatter')
      await page.see('roost-conversation:not([unread])', 'chatter')
      await chat.send({ text: 'for you', mentions: [ann.me.id] })
      await shows('for you')
      const row = await page.see('roost-conversation[unread]', 'for you')
      assert.deepEqual([await everShownIn(chat.id), await counted()], [['for you'], before + 1])

      await page.run(row => row.querySelector('.more').click(), row)
      await page.click('.menu button', 'Notifications')
      await page.click('.option:has([value=all])')
      await page.see('roost-conversation:not([calm])', 'Calm')
      assert.equal(await counted(), before + 2)
      await scene.closeDialogs()
    })
  })
})
