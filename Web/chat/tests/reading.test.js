import assert from 'node:assert/strict'
import { File } from 'node:buffer'
import { after, afterEach, before, describe, test } from 'node:test'
import { until } from '../../../Clients/JavaScript/test/support/clients.js'
import { Key, isPhone } from './support/browser.js'
import { gif } from './support/pictures.js'
import { Scene, skip } from './support/scene.js'

describe('reading', { skip, timeout: 600_000 }, () => {
  let scene, page, ann, bob

  before(async () => ({ page, ann, bob } = scene = await Scene.start(22_930)))
  after(() => scene?.stop())
  // The results of a test that has failed would cover the list for all later ones.
  afterEach(() => page.run(() => $('roost-results').close?.()))

  const sendMany = (chat, word, count) =>
    Promise.all(Array.from({ length: count }, (_, index) => chat.send(`${word} ${index + 1}.`)))
  const picture = () => new File([gif(false)], 'cat.gif', { type: 'image/gif' })

  /** The view begins with the first of these messages, and just those in it are read. */
  async function assertOpenAtFirst(chat, sent) {
    await page.see('roost-message:has(.unread:not([hidden]))', sent[0].text)
    await until(ann.conversations(), list => list.get(chat.id)?.readSeq >= sent[0].seq)
    await scene.settle()
    const { seqs, readSeq } = await page.run(inView)
    assert.ok(seqs.includes(sent[0].seq) && seqs.length < 30, String(seqs))
    assert.ok(seqs.slice(-2).includes(readSeq), `read up to ${readSeq} with ${seqs} in view`)
    // If the mark moved while the backlog was still arriving, the client has to ask a node for the count.
    const unread = sent.filter(({ seq }) => seq > readSeq).length
    await page.until(unread => $('roost-messages').chat.conversation.unread === unread, unread)
  }

  for (const count of [41, 320]) {
    test(`a chat with ${count} unread messages opens at the first`, async () => {
      const chat = await scene.group(`Unread ${count}`)
      await sendMany(chat, 'old', 30)
      await until(ann.conversations(), list => list.get(chat.id)?.unread === 30)
      ann.conversations().markRead(chat.id)
      await page.seeInList('old 30.', ':not([unread])')
      const sent = await sendMany(chat, 'new', count)
      await page.seeInList(`new ${count}.`)
      await scene.open(`Unread ${count}`)
      await assertOpenAtFirst(chat, sent)
      await page.click('.latest')
      await until(ann.conversations(), list => list.get(chat.id)?.readSeq === sent.at(-1).seq)
    })
  }

  test('what arrives in an open chat after a time offline is not scrolled past', async () => {
    const chat = await scene.openGroup('Backlog')
    await scene.client('close')
    const sent = await sendMany(chat, 'missed', 200)
    await scene.client('connect')
    await page.seeInList('missed 200.')
    await assertOpenAtFirst(chat, sent)
  })

  test('nor is a backlog that arrives one message at a time', async () => {
    const chat = await scene.openGroup('Trickle')
    // Whatever was sent before the connection was made is a backlog, so the page is told that this is in an hour.
    await page.run(reconnect, 3_600_000)
    const sent = []
    for (let number = 1; number <= 20; number++) {
      sent.push(await chat.send(`late ${number}.`))
      await page.seeInList(`late ${number}.`)
      await scene.settle()
    }
    await assertOpenAtFirst(chat, sent)
    await page.run(reconnect, 0)
  })

  test('search marks the match, goes past 20 hits, and a hit reads nothing that it jumps over', async () => {
    await bob.updateProfile({ name: 'Robert Maximilian Fairweather' })
    const chat = await scene.group('Fruit')
    const sent = await sendMany(chat, `${'and so on '.repeat(30)}苹果 quince`, 45)
    while ((await ann.search('quince', { limit: 50 })).length < 45);
    await scene.search('quinc')
    await page.see('.result mark', 'quinc')
    // The line is drawn again when its sender's new name arrives.
    assert.ok(await page.run(() => {
      const mark = $('.result mark')
      return mark.getBoundingClientRect().right <= mark.parentNode.getBoundingClientRect().right
    }))
    await page.click('roost-results .more')
    await page.until(() => $$('.result').length === 45)
    await page.click('.result', 'quince 40.')
    await page.see('roost-message:focus', 'quince 40.')
    // The search may have been quicker than the page's session.
    await page.until(() => $('roost-messages').chat.conversation.unread === 45)
    await scene.settle()
    const { seqs, unread } = await page.run(inView)
    assert.deepEqual([seqs.includes(sent[39].seq), unread], [true, 45])
    await scene.search(Key.Escape)
  })

  test('search results stay when one is opened, and follow an edit', async () => {
    const chat = await scene.group('Berries')
    const [first] = [await chat.send('medlar secret'), await chat.send('medlar jam')]
    while ((await ann.search('medlar')).length < 2);
    await scene.search('medlar')
    await page.click('.result', 'medlar jam')
    await page.see('roost-message:focus', 'medlar jam')
    await page.showList()
    await page.see('.result', 'medlar secret')
    await chat.edit(first, 'medlar pie')
    await page.seeNo('medlar secret')
    await page.click('.result', 'medlar pie')
    await page.see('roost-message:focus', 'medlar pie')
    await scene.search(Key.Escape)
  })

  test("a chat keeps its place while another is open, and Up edits one's last message from there", async () => {
    const [chat] = [await scene.group('Long read'), await scene.group('Aside')]
    const mine = await ann.open(chat.id)
    await mine.send('my first')
    const sent = await sendMany(chat, 'line', 200)
    await until(mine, () => mine.messages.at(-1).seq === sent.at(-1).seq)
    await mine.send('my last')
    await page.seeInList('my last')
    await page.run(place => { location.hash = place }, `${chat.id}/0/${sent[15].seq}`)
    const top = async () => {
      const item = await page.see('roost-message', 'line 16.')
      await scene.settle()
      return (await page.middleOf(item)).y
    }
    await page.see('roost-message:focus', 'line 16.')
    const left = await top()
    await scene.open('Aside')
    await scene.open('Long read')
    assert.ok(Math.abs(await top() - left) < 2)

    await page.type('textarea', Key.ArrowUp)
    assert.equal(await page.until(() => $('textarea').value), 'my last')
    await page.type('textarea', Key.Escape)
    await scene.open('Aside')
    await scene.open('Long read')
    await page.see('roost-messages:has(.latest[hidden])', 'my last')
  })

  test('the Up key finds a message before those that are loaded', async () => {
    const chat = await scene.group('Talkative')
    await (await ann.open(chat.id)).send('long ago')
    await sendMany(chat, 'since', 120)
    await until(ann.conversations(), list => list.get(chat.id)?.unread === 120)
    ann.conversations().markRead(chat.id)
    await page.seeInList('since 120.', ':not([unread])')
    await scene.open('Talkative')
    await page.type('textarea', Key.ArrowUp)
    assert.equal(await page.until(() => $('textarea').value), 'long ago')
    await page.see('roost-message', 'long ago')
    await page.type('textarea', Key.Escape)
  })

  test('days are named by the time of the cluster', async () => {
    await page.run(async () => {
      const tomorrow = new Date().setHours(36)
      ;(await import('/base/roost.js')).roost.now = () => tomorrow
    })
    const chat = await scene.openGroup('Calendar')
    await chat.send('what day is it?')
    await page.see('roost-message [data-part=day]', 'Yesterday')
    await page.seeInList('Yesterday', ':has([aria-current=page]) time')
    await page.run(async () => { delete (await import('/base/roost.js')).roost.now })
  })

  test('the dates of an open chat follow the calendar', async () => {
    const chat = await scene.openGroup('Overnight')
    const { seq } = await chat.send('good night')
    const { sentAt } = await chat.send({ text: 'sleep well', thread: seq })
    await page.see('.replies time')
    await page.run(async sentAt => {
      (await import('/base/roost.js')).roost.now = () => new Date(sentAt).setHours(36)
      document.dispatchEvent(new Event('visibilitychange'))
    }, sentAt)
    await page.see('.replies time', new Date(sentAt).toLocaleString('en-US', { month: 'short' }))
    assert.notEqual(await page.run(() => $('.day:not([hidden])').textContent), 'Today')
    await page.run(async () => { delete (await import('/base/roost.js')).roost.now })
  })

  test('each line has its own direction, and a block of code has no line for its language', async () => {
    const chat = await scene.openGroup('Lines')
    await chat.send('Hello, this is a longer line!\nשלום!\n```js\nlet a\n```\nمرحبا!\nBye!')
    const text = await page.see('[data-part=text]', 'שלום')
    assert.deepEqual(await page.run(directions, text), ['ltr', 'rtl', 'rtl', 'ltr'])
    assert.equal(await page.run(text => text.querySelector('pre').textContent, text), 'let a')
    await chat.send('见www.example.org，谢谢')
    await page.see('a[href="https://www.example.org"]')
  })

  test('the other person is shown that messages disappear', async () => {
    const chat = await bob.openDirect(ann.me.id)
    await chat.send('psst')
    await scene.open(bob.me.name)
    await chat.setTtl(3600)
    await page.see('roost-event', 'disappear after 1 hour')
    await page.see('.lifetime', 'disappear after 1 hour')
    await chat.send('for an hour')
    await page.see('roost-message:has([aria-label=Disappears]:not([hidden]))', 'for an hour')
    await chat.setTtl(null)
    await page.see('roost-composer:has(.lifetime[hidden])')
  })

  const endings = {
    deleted: (chat, message, seeItGo) => chat.delete(message).then(seeItGo),
    cleared: async (chat, _message, seeItGo) => {
      await until(ann.conversations(), list => list.get(chat.id)?.lastMessage?.text === 'indeed')
      await ann.conversations().clear(chat.id)
      await seeItGo()
    },
    // An hour passes on this device, while no node can tell it otherwise.
    expired: (_chat, _message, seeItGo) => scene.whileNodeHangs(async () => {
      await page.run(() => {
        const now = window.trueNow = Date.now
        Date.now = () => now() + 3_600_000
        dispatchEvent(new Event('offline'))
      })
      await seeItGo()
      await page.run(() => { Date.now = window.trueNow })
    }),
  }
  for (const [how, end] of Object.entries(endings)) {
    test(`what is ${how} goes from quotes, the reply bar, search results and the open photo`, async () => {
      const chat = await scene.openGroup(`Gone ${how}`)
      const secret = `secret${how}`
      const ttl = how === 'expired' ? 3600 : undefined
      const message = await chat.send({ text: secret, files: [picture()], ttl })
      await chat.send({ text: 'indeed', replyTo: message })
      await page.see('.quote', secret)
      await scene.press(secret, 'Reply')
      while (!(await ann.search(secret)).length);
      await scene.search(secret)
      await page.see('.result', secret)
      if (isPhone) await page.click('.result', secret)
      await page.click('roost-file button')
      await page.see('.viewer img')
      await end(chat, message, async () => {
        await page.seeNo(secret)
        await page.see('#frame:not(:has(dialog))')
      })
      await scene.search(Key.Escape)
      if (isPhone) await scene.open(`Gone ${how}`)
      assert.equal((await scene.say(chat, 'well')).replyTo, null)
    })
  }

  test('a new name shows at once, wherever the old one stood', async () => {
    const chat = await scene.openGroup('Names')
    await bob.updateProfile({ name: 'Former Name' })
    await chat.send('it is me')
    await scene.press('it is me', 'Reply')
    await page.see('roost-composer .about', 'Former Name')
    await bob.updateProfile({ name: 'روبرت' })
    await page.see('.sender', 'روبرت')
    await page.seeNo('Former Name')
    const preview = await page.seeInList('it is me', ' .last')
    assert.equal(await page.run(line => getComputedStyle(line).direction, preview), 'ltr')
  })

  test('a chat is muted by the time of the cluster', async () => {
    const chat = await scene.openGroup('Noisy')
    await page.run(async () => { (await import('/base/roost.js')).roost.now = () => 4e12 })
    await page.click('[data-part=more]')
    await page.click('.menu button', '8 hours')
    await page.run(async () => { delete (await import('/base/roost.js')).roost.now })
    await until(ann.conversations(), list => list.get(chat.id)?.mutedUntil === 4e12 + 8 * 3_600_000)
  })

  test('a group that one was removed from can be cleared and archived', async () => {
    const chat = await scene.openGroup('Former club')
    await chat.send('farewell')
    await page.see('roost-message', 'farewell')
    await chat.removePerson(ann.me.id)
    await page.see('.closed', 'not a member')
    for (const entry of ['Clear history', 'Archive']) {
      await page.click('[data-part=more]')
      await page.click('.menu button', entry)
      if (entry === 'Clear history') await page.click('.ask button', entry)
      await page.seeNo('farewell')
    }
    await until(ann.conversations(), list => list.get(chat.id)?.archived)
    await page.showList()
    await page.see('roost-conversations .link', 'Archived (1)')
  })
})

/** In the page: connects anew, with a clock that is ahead until that is done. */
async function reconnect(aheadMs) {
  const { roost } = await import('/base/roost.js')
  await roost.close()
  roost.now = () => Date.now() + aheadMs
  await roost.connect()
  while (roost.status !== 'online') await new Promise(resolve => setTimeout(resolve, 20))
  delete roost.now
}

/** In the page: the messages that are on screen, and how far the chat is read. */
function inView() {
  const { chat, firstElementChild: view } = $('roost-messages')
  const { top, bottom } = view.getBoundingClientRect()
  const shown = [...view.querySelectorAll('roost-message')].filter(item => {
    const place = item.getBoundingClientRect()
    return place.bottom > top && place.top < bottom
  })
  const { readSeq, unread } = chat.conversation
  return { seqs: shown.map(item => item.message.seq), readSeq, unread }
}

/** In the page: for each "!", on which side of the letter before it it stands. */
function directions(text) {
  const left = (node, index) => {
    const range = new Range()
    range.setStart(node, index)
    range.setEnd(node, index + 1)
    return range.getBoundingClientRect().left
  }
  return [...text.childNodes].flatMap(node => [...node.textContent.matchAll(/!/g)]
    .map(({ index }) => left(node, index) < left(node, index - 1) ? 'rtl' : 'ltr'))
}
