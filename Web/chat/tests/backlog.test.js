import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { Scene, skip } from './support/scene.js'

const COUNT = 200

// A chat has new messages before it reports them, and the list draws them later still. Scroll events come in between.
// Here the list shows a stand-in for the chat, so that each test decides the order of these steps.
describe('a backlog in an open chat', { skip, timeout: 600_000 }, () => {
  let scene, page

  before(async () => {
    ({ page } = scene = await Scene.start(23_400))
    const chat = await scene.openGroup('Backlog')
    await Promise.all(Array.from({ length: COUNT }, (_, index) => chat.send(`missed ${index + 1}.`)))
    await page.until(count => $('roost-messages').chat.messages.length === count, COUNT)
    await page.run(prepareSteps)
  })
  after(() => scene?.stop())

  /** Runs `steps` in the page on an empty chat, and checks that the view has stopped at the unread `first`. */
  async function assertStopsAt(first, steps) {
    const { seqs, topSeq, readSeq } = await page.run(`() => globalThis.withStandIn(${steps})`)
    assert.equal(topSeq, first, `${seqs} are in view`)
    assert.ok(seqs.slice(-2).includes(readSeq), `read up to ${readSeq} with ${seqs} in view`)
  }

  for (const isReported of [false, true]) {
    test(`stays at its beginning if a scroll event comes before the rest is ${isReported ? 'drawn' : 'reported'}`, () =>
      assertStopsAt(1, `async ({ receive, report, frame, scrollEvent }) => {
        receive(20)
        report()
        await frame()
        receive(${COUNT})
        if (${isReported}) report()
        scrollEvent()
        await frame()
        report()
        await frame()
      }`))
  }

  test('stays at its beginning if it is drawn before it is reported', () =>
    assertStopsAt(1, async ({ receive, report, frame }) => {
      report()
      receive(40)
      await frame()
    }))

  test('stays at its beginning if a new message follows before it is drawn', () =>
    assertStopsAt(1, async ({ receive, receiveLive, report, frame }) => {
      receive(40)
      report()
      receiveLive()
      report()
      await frame()
    }))

  test('stays at its beginning if the view shrinks while the end is near', () =>
    assertStopsAt(1, async ({ list, receive, report, frame, scrollEvent }) => {
      for (let count = 1; count < 40 && list.querySelector('.latest').hidden; count++) {
        receive(count)
        report()
        await frame()
      }
      list.style.marginTop = '4px'
      report()
      await frame()
      scrollEvent()
      receive(60)
      report()
      await frame()
    }))

  test('is not skipped if the user scrolls to the end before the rest is drawn', () =>
    assertStopsAt(21, async ({ view, receive, report, frame, scrollEvent }) => {
      receive(20)
      report()
      await frame()
      receive(100)
      report()
      view.scrollTop = view.scrollHeight
      scrollEvent()
      await frame()
    }))
})

/** In the page: defines `withStandIn`, which takes its messages from the chat that is open now. */
function prepareSteps() {
  const list = $('roost-messages')
  const { chat, firstElementChild: view } = list
  // They were written a day before the page connected.
  const backlog = chat.messages.map(message => ({ ...message, sentAt: message.sentAt - 86_400_000 }))
  const frame = () => new Promise(resolve => requestAnimationFrame(resolve))
  // The list gets only the scroll events that a test makes.
  list.addEventListener('scroll', event => event.isTrusted && event.stopPropagation(), true)

  function seqsInView() {
    const { top, bottom } = view.getBoundingClientRect()
    return [...view.querySelectorAll('roost-message')].filter(item => {
      const place = item.getBoundingClientRect()
      return place.bottom > top + 1 && place.top < bottom
    }).map(item => item.message.seq)
  }

  /** The list puts the line "New messages" a tenth of its height below the top, or higher. */
  function unreadNearTop() {
    const item = view.querySelector('roost-message:has(.unread:not([hidden]))')
    const distance = item?.getBoundingClientRect().top - view.getBoundingClientRect().top
    return distance > -10 && distance < view.clientHeight / 10 + 1 ? item.message.seq : null
  }

  globalThis.withStandIn = async steps => {
    let [messages, readSeq, listener] = [[], 0, null]
    const standIn = {
      get messages() { return messages },
      get timeline() { return messages },
      get conversation() { return { ...chat.conversation, readSeq, unread: messages.length - readSeq } },
      on(_event, onChange) { listener = onChange },
      markRead({ seq }) { readSeq = seq },
    }
    list.style.marginTop = ''
    list.show(new Proxy(standIn, { get: (own, name) => (name in own ? own : chat)[name] }))
    await frame()
    await steps({
      list, view, frame,
      receive(count) { messages = backlog.slice(0, count) },
      receiveLive() { messages = [...messages, chat.messages[messages.length]] },
      report: () => listener(),
      scrollEvent: () => view.dispatchEvent(new Event('scroll')),
    })
    return { seqs: seqsInView(), topSeq: unreadNearTop(), readSeq }
  }
}
