import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { until } from '../../../Clients/JavaScript/test/support/clients.js'
import { firstFrom, isLoadedAt, seqBefore } from '../features/history/find-day.js'
import { Key } from './support/browser.js'
import { paint } from './support/pictures.js'
import { Scene, skip } from './support/scene.js'

const END = '\uE010'

test('a day is looked for among the loaded messages only if they reach across its beginning', () => {
  const timeline = [{ seq: 5, sentAt: 50 }, { seq: 6, sentAt: 60 }, { seq: null, sentAt: 99 }]
  const loadedAt = (hasOlder, hasNewer) =>
    [50, 55, 70].filter(time => isLoadedAt({ timeline, hasOlder, hasNewer }, time))
  assert.deepEqual([loadedAt(true, true), loadedAt(false, true), loadedAt(true, false)], [[55], [50, 55], [55, 70]])
})

test('the search for a day goes past empty pages, and past what a search does not find', async () => {
  const pages = [{ messages: [], cursor: 'next' }, { messages: [{ seq: 1 }], cursor: 'more' }, { messages: [] }]
  const client = { searchPage: () => Promise.resolve(pages.shift()) }
  assert.deepEqual([await seqBefore(client, 'id', 35), await seqBefore(client, 'id', 35)], [1, 0])
  const unloaded = [2, 3, 4, 5].map(seq => ({ seq, sentAt: seq * 10 }))
  const chat = {
    timeline: [{ seq: 1, sentAt: 10 }],
    get hasNewer() { return unloaded.length > 0 },
    loadNewer() { this.timeline.push(unloaded.shift()) },
  }
  assert.deepEqual([(await firstFrom(chat, 35)).seq, unloaded.length], [4, 1])
  assert.equal((await firstFrom(chat, 90)).seq, 5)
})

suite('reading back', { skip }, () => {
  let scene, page, ann
  const fill = (chat, word, count, more) =>
    Promise.all(Array.from({ length: count }, (_, index) => chat.send({ text: `${word} ${index}.`, ...more })))
  const seeInView = (host, text) => page.until((host, text) => {
    const view = $(`${host} .view`)?.getBoundingClientRect()
    const box = $$(`${host} .bubble`).find(({ textContent }) => textContent.includes(text))?.getBoundingClientRect()
    return box?.top >= view?.top && box.top < view.bottom
  }, host, text)
  const placeIn = host => page.run(host => {
    const { seq, offset } = $(`${host} roost-messages`).place
    return { seq, offset: Math.round(offset) }
  }, host)
  const reachPlace = (host, place) => page.until((host, { seq, offset }) => {
    const item = $$(`${host} roost-message`).find(({ message }) => message.seq === seq)
    if (!item) return false
    return Math.abs(item.getBoundingClientRect().top - $(`${host} .view`).getBoundingClientRect().bottom - offset) < 2
  }, host, place)
  const unreadIn = host => page.run(host => $(`${host} roost-messages`).chat.conversation.unread, host)

  before(async () => ({ page, ann } = scene = await Scene.start(19_590)))
  after(() => scene?.stop())

  for (const host of ['roost-view', 'roost-thread']) {
    suite(host, () => {
      let chat, old
      before(async () => {
        chat = await scene.group(host)
        const own = await ann.open(chat.id)
        const thread = host === 'roost-thread' ? (await own.send('Root')).seq : undefined
        old = await fill(chat, 'old', 120, { thread })
        await until(ann.conversations(), list => list.get(chat.id)?.lastMessage?.seq === old.at(-1).seq)
        own.markRead({ threads: true })
        await page.until(async (id, seq) => {
          const known = (await import('/base/roost.js')).roost.conversations().get(id)
          return known?.lastMessage?.seq === seq && !known.unread && !known.threadUnread
        }, chat.id, old.at(-1).seq)
        await chat.send({ text: 'About that', replyTo: old[2], thread })
        await fill(chat, 'new', 60, { thread })
        await page.seeInList('new 59.')
        await page.run(place => { location.hash = place }, thread ? `${chat.id}/${thread}` : chat.id)
        await seeInView(host, 'About that')
        await page.until(host => $(`${host} roost-messages`).chat.conversation.unread < 61, host)
      })

      test('after a quote, the arrow and the End key return, and leave the rest unread', async () => {
        await page.run(host => {
          const list = $(`${host} roost-messages`)
          list.addEventListener('click', ({ target }) => {
            if (target.closest('.quote')) globalThis.leftAt = list.place
          }, { capture: true })
        }, host)
        for (const goBack of [() => page.click(`${host} .latest`), () => page.typeBlindly(END)]) {
          await page.click(`${host} .quote`, 'old 2.')
          await page.see(`${host} .latest[title="Back to where you were"]`)
          await seeInView(host, 'old 3.')
          await goBack()
          await reachPlace(host, await page.run(() => leftAt))
          await page.see(`${host} .latest[title="Go to the latest message"]`)
          await scene.settle()
          assert.ok(await unreadIn(host) > 30)
        }
      })

      test('the Tab key enters the messages where the view is', async () => {
        await page.run(host => $(`${host} textarea`).focus(), host)
        await page.run(host => $(`${host} .view`).scrollBy(0, -200), host)
        await scene.settle()
        const stops = await page.run(host => $$(`${host} [role=listitem][tabindex="0"]`)
          .map(item => item.querySelector('[data-part=text]').textContent), host)
        assert.equal(stops.length, 1)
        await seeInView(host, stops[0])
      })

      test('an update keeps the place', async () => {
        const place = await placeIn(host)
        await page.run(() => dispatchEvent(new Event('roost-reload')))
        await page.reload()
        await reachPlace(host, place)
      })

      test('the floating date leads to the first message of a day by keyboard', async () => {
        await page.type(`${host} .floating-date`, Key.Enter)
        await page.see('dialog', 'A week ago')
        await page.run(() => { $('dialog input').value = '2999-01-01' })
        await page.click('dialog .primary')
        await page.see('dialog [role=alert]', 'Choose today or an earlier date.')
        await page.type('dialog .actions button:nth-child(3)', Key.Enter)
        await page.seeNote('There are no messages on that day.')
        await seeInView(host, 'old 0.')
        await page.see(`${host} .latest[title="Back to where you were"]`)
        assert.ok(await unreadIn(host) > 30)
      })

      test('a node leads to the first message from a time on, although it is not loaded', async () => {
        const own = await scene.cem.open(chat.id)
        const list = old[0].thread ? await own.thread(old[0].thread) : own
        const time = old[40].sentAt
        await list.jumpTo(await seqBefore(scene.cem, chat.id, time - 1))
        assert.equal((await firstFrom(list, time)).seq, old.find(({ sentAt }) => sentAt >= time).seq)
      })
    })
  }

  test('every message names its sender to screen readers, once', async () => {
    const direct = await scene.bob.openDirect(ann.me.id)
    for (const chat of [direct, await scene.group('Names')]) {
      await fill(chat, 'theirs', 2)
      await page.run(id => { location.hash = id }, chat.id)
      await page.until(id => $('roost-messages').chat?.id === id && $$('roost-message').length === 2, chat.id)
      await scene.say(chat, 'mine')
      const spoken = await page.run(() => $$('roost-message').map(item => [...item.querySelectorAll('.sender, .unseen')]
        .filter(name => name.checkVisibility())
        .map(name => name.textContent || JSON.parse(getComputedStyle(name, '::before').content).slice(0, -1)).join()))
      assert.deepEqual(spoken, [scene.bob.me.name, scene.bob.me.name, 'You'])
    }
  })

  test('sending a photo moves the messages once, and upwards', async context => {
    const chat = await scene.openGroup('Photo')
    await chat.send('above')
    await page.see('roost-message', 'above')
    await scene.drop('photo.png', 'image/png', Buffer.from(await page.run(paint, 'image/png', 800, 800), 'base64'))
    await page.see('roost-tray label')
    await scene.settle()
    await page.run(() => {
      const top = () => Math.round($('roost-message').getBoundingClientRect().top)
      let last = top()
      globalThis.moves = []
      // The observer of sizes runs last in a frame, so it sees what is painted.
      const sizes = new ResizeObserver(() => {
        if (top() !== last) moves.push(top() - last)
        last = top()
      })
      for (const part of [$('.view'), $('.view [role=list]'), $('roost-composer')]) sizes.observe(part)
    })
    await page.click('[data-part=send]')
    await page.see('roost-message:has(roost-file.loaded):not(:has([data-state=sending]))')
    await scene.settle()
    const moves = await page.run(() => moves)
    context.diagnostic(`moves in pixels: ${moves}`)
    assert.ok(moves.length === 1 && moves[0] < 0, String(moves))
  })

  test('offline, a chat that was never opened shows its last message, and the rest later', async context => {
    // What was written before the user joined is not delivered to their device.
    const chat = await scene.bob.createGroup({ name: 'Unopened', people: [scene.cem.me.id] })
    await chat.setRules({ history: 'all' })
    await fill(chat, 'earlier', 60)
    await chat.addPeople([ann.me.id])
    await page.seeInList('earlier 59.')
    const unblock = await page.block('*/api/*')
    context.after(unblock)
    await scene.client('close')
    await scene.open('Unopened')
    await page.see('roost-message', 'earlier 59.')
    await page.see('.earlier', 'Earlier messages appear when there is a connection.')
    assert.equal(await page.run(() => $$('roost-message').length), 1)
    await unblock()
    await scene.client('connect')
    await seeInView('roost-view', 'earlier 58.')
    await page.see('.view:has(.earlier[hidden])')
  })

  test('older messages that failed to load are asked for again, although nothing else happens', async context => {
    const chat = await scene.bob.createGroup({ name: 'Refused', people: [scene.cem.me.id] })
    await chat.setRules({ history: 'all' })
    await fill(chat, 'refused', 60)
    await chat.addPeople([ann.me.id])
    await page.seeInList('refused 59.')
    const unblock = await page.block('*/messages?*')
    context.after(unblock)
    await scene.open('Refused')
    await page.see('roost-message', 'refused 59.')
    await page.run(() => {
      const { chat } = $('roost-messages')
      const loadOlder = chat.loadOlder.bind(chat)
      globalThis.failures = 0
      chat.loadOlder = () => loadOlder().finally(() => failures++)
    })
    // By then the receipts have arrived, whose drawing would load the messages too.
    await page.until(() => failures >= 2)
    await unblock()
    await seeInView('roost-view', 'refused 58.')
  })
})
