import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { until } from '../../../Clients/JavaScript/test/support/clients.js'
import { barriers, skip as noAxe } from './support/axe.js'
import { Key, PHONE } from './support/browser.js'
import { Scene, skip } from './support/scene.js'

const FIELD = 'roost-thread textarea'

describe('threads', { skip, timeout: 600_000 }, () => {
  let scene, page, ann, bob

  before(async () => {
    ({ page, ann, bob } = scene = await Scene.start(22_810))
    await page.resize({ width: 1280, height: 800 })
  })
  after(() => scene?.stop())

  const seeAddress = place => page.until(hash => location.hash === hash, place ? `#${place}` : '')
  const seeFocusOn = (selector, text = '') => page.until((selector, text) => {
    const focused = $('#frame').getRootNode().activeElement
    return focused?.matches(selector) && focused.textContent.includes(text)
  }, selector, text)
  const seeNone = selector => page.until(selector => !$$(selector).some(each => each.checkVisibility()), selector)
  /** Waits until the node counts so many unread replies for Ann. */
  const countIs = (chat, count) => until(ann.conversations(), list => list.get(chat.id)?.threadUnread === count)
  /** A message of Ann's, so she follows its thread. */
  const rootOfAnn = async (chat, text) => (await ann.open(chat.id)).send(text)

  test('a reply stays in its thread, unless it is also sent to the chat, and has a draft of its own', async () => {
    const chat = await scene.openGroup('Writing')
    const root = await chat.send('Where to?')
    await page.type('textarea', 'for the chat')
    await page.press('Where to?', 'Reply in thread')
    await seeAddress(`${chat.id}/${root.seq}`)
    await seeFocusOn(FIELD)
    await page.type(FIELD, `The lake${Key.Enter}Or the hills`)
    await page.see('roost-view .replies', '1 reply')
    await page.click('roost-thread .also')
    await page.until(async key => {
      const { indexedDBStore } = await import('/client.js')
      const { own } = await import('/base/storage.js')
      return (await indexedDBStore(own('roost-drafts')).read('drafts', key, key)).length
    }, `${chat.id}/${root.seq}`)

    await page.reload()
    await page.see('roost-thread .also :checked')
    await page.type(FIELD, Key.Enter)
    await until(chat, () => chat.messages.length === 3)
    assert.deepEqual(chat.messages.slice(1).map(({ text, thread, alsoInMain }) => [text, thread, alsoInMain]),
      [['The lake', root.seq, false], ['Or the hills', root.seq, true]])
    await page.see('roost-view .replies', '2 replies')
    await page.see('roost-view roost-message', 'Or the hills')
    assert.equal(await page.run(() => $('roost-view roost-messages').textContent.includes('The lake')), false)
    assert.equal(await scene.field(), 'for the chat')

    await page.type(FIELD, Key.Escape)
    await seeAddress(chat.id)
    await page.click('roost-view .in-both')
    await seeFocusOn('roost-thread roost-message', 'Or the hills')
    await page.back()
    await seeFocusOn('roost-view .in-both')
  })

  test('every count leads to the unread replies, and falls only for what was on screen', async () => {
    const chat = await scene.group('Counting')
    const root = await rootOfAnn(chat, 'Ideas?')
    await Promise.all(Array.from({ length: 40 }, (_, index) => chat.send({ text: `idea ${index}`, thread: root.seq })))
    await countIs(chat, 40)
    await page.see('[value=threads][title^="40 "]')
    await page.see('roost-conversation .thread-count', '40')
    await page.see('roost-conversation .last:has([aria-label="In a thread"])', 'idea 39')
    await scene.open('Counting')
    await page.click('roost-view header .thread-count', '40')
    await page.click('dialog .result', 'Ideas?')
    await page.see('roost-thread roost-message:has(.unread:not([hidden]))', 'idea 0')
    await until(ann.conversations(), list => list.get(chat.id).threadUnread < 40)
    assert.ok(ann.conversations().get(chat.id).threadUnread > 10)
    await page.click('roost-thread .latest')
    await seeNone('.thread-count')
    await countIs(chat, 0)
    await page.click('roost-thread header .back')

    await chat.send({ text: 'one more', thread: root.seq })
    await page.see('roost-view header .thread-count', '1')
    await page.seeInList('one more')
    await countIs(chat, 1)
    await scene.choose('Mark as read')
    await seeNone('.thread-count')
    await countIs(chat, 0)

    await chat.send({ text: 'the last', thread: root.seq })
    await page.click('[value=threads][title^="1 "]')
    await page.see('roost-threads .result .count', '1')
    await page.click('roost-threads button', 'Mark all as read')
    await seeNone('roost-threads .count')
    await page.click('.filters [value=all]')
  })

  test('a reply in a direct chat counts like any message, in the row and in the title', async () => {
    const chat = await scene.bob.openDirect(ann.me.id)
    const root = await chat.send('Where are you?')
    await until(ann.conversations(), list => list.get(chat.id)?.unread === 1)
    for (const { id } of ann.conversations().items) ann.conversations().markRead(id, { threads: true })
    await page.until(() => document.title === 'Roost')
    await chat.send({ text: 'Now! Please pick me up', thread: root.seq })
    await page.see('roost-conversation[unread]:has(.last) [data-part=unread]', '1')
    await page.until(() => document.title === '(1) Roost')
    ann.conversations().markRead(chat.id, { threads: true })
    await page.until(() => document.title === 'Roost')
  })

  test('a mention in a thread puts an @ on the row, or on the archive', async () => {
    const chat = await scene.group('Planning')
    const root = await chat.send('Dates?')
    await chat.send({ text: '@all any day', thread: root.seq, mentions: ['all'] })
    await page.see('roost-conversation [data-part=unread]', '@')
    await until(ann.conversations(), list => list.get(chat.id)?.threadMentions === 1)
    await ann.conversations().archive(chat.id)
    await page.see('roost-conversations > button', '@ Archived (1)')
    ann.conversations().markRead(chat.id, { threads: true })
    await page.until(() => $$('roost-conversations > button').some(({ textContent }) => textContent === 'Archived (1)'))
    await ann.conversations().archive(chat.id, false)
  })

  test('a mention is unread until its thread is opened, where a long root leaves room for it', async () => {
    const chat = await scene.group('Minutes')
    const root = await rootOfAnn(chat, `${'A point of the agenda\n'.repeat(40)}The last point`)
    await chat.send({ text: 'your turn', thread: root.seq, mentions: [ann.me.id] })
    await Promise.all(Array.from({ length: 15 }, () => chat.send({ text: 'agreed', thread: root.seq })))
    while (!(await ann.search('your turn')).length);
    await page.click('.filters [value=mentions]')
    await page.see('roost-mentions [unread]', 'your turn')
    await page.run(place => { location.hash = place }, `${chat.id}/${root.seq}`)
    await page.see('roost-mentions li:not([unread])', 'your turn')
    const top = selector => page.run(selector => $(selector).getBoundingClientRect().top, `roost-thread ${selector}`)
    assert.ok(await top('.bubble') >= await top('.view'))
    await page.click('roost-thread button', 'Read more')
    await page.see('roost-thread', 'The last point')
    await page.click('roost-thread header .back')
    await page.click('.filters [value=all]')
    ann.conversations().markRead(chat.id, { threads: true })
  })

  test('a long root in Markdown is shown from its top once it is parsed', async () => {
    const chat = await scene.group('Report')
    const root = await chat.send({ type: 'markdown', text: `# Results\n\n${'- A point of the agenda\n'.repeat(80)}` })
    await chat.send({ text: 'please read', thread: root.seq, mentions: [ann.me.id] })
    await Promise.all(Array.from({ length: 15 }, () => chat.send({ text: 'agreed', thread: root.seq })))
    await page.run(place => { location.hash = place }, `${chat.id}/${root.seq}`)
    await page.see('roost-thread .markdown', 'Read more')
    await scene.settle()
    const top = selector => page.run(selector => $(selector).getBoundingClientRect().top, `roost-thread ${selector}`)
    assert.ok(await top('.bubble') >= await top('.view'))
    await page.click('roost-thread header .back')
    ann.conversations().markRead(chat.id, { threads: true })
  })

  test('on a phone a search hit opens its thread alone, although the root is deleted', async () => {
    const chat = await scene.group('Finding')
    const root = await chat.send('A mistake')
    await chat.send({ text: 'a needle', thread: root.seq })
    await chat.delete(root)
    await chat.send('Not seen yet')
    await page.resize(PHONE)
    await page.click('roost-view .back')
    await page.type('#search', 'needle')
    await page.click('roost-results .result', 'needle')
    await seeFocusOn('roost-thread roost-message', 'a needle')
    await page.see('roost-thread roost-message', 'Message deleted')
    // The chat is loaded behind the thread, and must stay unread there.
    await page.until(() => $$('roost-view roost-message').some(({ message }) => message.text === 'Not seen yet'))
    await scene.settle()
    await seeAddress(`${chat.id}/${root.seq}`)
    await page.back()
    await seeAddress(null)
    await page.type('#search', Key.Escape)
    await page.see('roost-conversation:has([data-part=unread]:not([hidden]))', 'Finding')
    await scene.open('Finding')
    await page.see('roost-message.note .replies', '1 reply')
    await page.resize({ width: 1280, height: 800 })
  })

  test('the chat leads to threads whose root is older than the membership, or hidden', async () => {
    const chat = await bob.createGroup({ name: 'Joining', people: [] })
    const old = await chat.send('Before Ann')
    await chat.addPeople([ann.me.id])
    const hidden = await chat.send('Unwanted')
    await chat.send({ text: 'about the old one', thread: old.seq })
    await chat.send({ text: 'about the hidden one', thread: hidden.seq })
    await chat.send('Something else')
    await page.seeInList('Something else')
    await scene.open('Joining')
    await page.click('.rootless', 'Recent replies to earlier messages')
    await page.see('roost-thread roost-message', 'about the old one')

    await page.press('Unwanted', 'Delete')
    await page.click('.ask button', 'Delete for me')
    await page.click('.rootless[aria-haspopup]')
    await page.click('.menu button')
    await page.see('roost-thread roost-message', 'about the hidden one')
    await scene.open('Finding')
    await seeNone('.rootless')
  })

  test('a draft moves to the chat when its thread can no longer be opened', async () => {
    const chat = await scene.openGroup('Losing')
    const root = await chat.send('Soon gone')
    await page.press('Soon gone', 'Reply in thread')
    await page.type(FIELD, 'my words')
    await chat.delete(root)
    await page.see('roost-thread roost-message', 'Message deleted')
    await page.type(FIELD, Key.Escape)
    await page.until(() => $('textarea').value === 'my words')
  })

  test('a reply that is also in the chat is read in a thread that one does not follow', async () => {
    const chat = await scene.openGroup('Onlooker')
    const root = await chat.send('Who drives?')
    await page.press('Who drives?', 'Reply in thread')
    await page.see(FIELD)
    await until(ann.conversations(), list => list.get(chat.id)?.readSeq === root.seq)
    // On a phone the thread covers the chat, so nothing is read there.
    await page.resize(PHONE)
    const { seq } = await chat.send({ text: 'Я поведу', thread: root.seq, alsoInMain: true })
    await page.see('roost-thread roost-message', 'Я поведу')
    await until(ann.conversations(), list => list.get(chat.id).lastMessage?.seq === seq && !list.get(chat.id).unread)
    const thread = await (await ann.open(chat.id)).thread(root.seq)
    assert.deepEqual([thread.following, thread.readSeq], [false, seq])
    thread.close()
    await page.resize({ width: 1280, height: 800 })
    await page.type(FIELD, Key.Escape)
  })

  test("a channel's members read and follow a thread, with no barriers", { skip: noAxe }, async () => {
    const channel = await bob.createGroup({ name: 'News', people: [ann.me.id], type: 'channel' })
    const root = await channel.send('We are open')
    await channel.send({ text: 'From nine', thread: root.seq, alsoInMain: true })
    await scene.open('News')
    await page.click('roost-view .replies')
    await page.see('roost-thread .closed', 'Only admins write here.')
    await page.click('[value=threads]')
    await page.click('roost-thread .follow', 'Follow')
    await page.see('roost-threads .result', 'We are open')
    assert.deepEqual(await barriers(page), [])
    await page.click('.filters [value=all]')
    await page.click('roost-thread header .back')
  })

  test('the page has closed every chat that it has opened', () => scene.seeAllChatsClosed())

  test('only followed threads notify, each for itself, until they are read', async () => {
    const chat = await scene.group('Notified')
    const [followed, other] = [await rootOfAnn(chat, 'Mine'), await chat.send('Not mine')]
    await page.seeInList('Not mine')
    const origin = await page.allowNotifications()
    await page.run(() => { document.hasFocus = () => false })
    await chat.send({ text: 'unheard', thread: other.seq })
    await chat.send({ text: 'heard', thread: followed.seq })
    await page.seeNotifications(`${chat.id}/${followed.seq}`, `${bob.me.name} in Notified: In a thread: heard`)
    await page.seeNotifications(`${chat.id}/${other.seq}`)
    await ann.threads().then(threads => threads.markRead())
    await page.seeNotifications(`${chat.id}/${followed.seq}`)

    // Without a page that would close them, pushed notifications stay until a push says that they are read.
    await page.visit(`${origin}/icon.svg`)
    const about = { type: 'push.message', conversation: { id: 'team', name: 'Team' }, sender: { name: 'Bob' } }
    await page.push(origin, { ...about, thread: 1, message: { seq: 2, thread: 1, type: 'text', content: 'two' } })
    await page.push(origin, { ...about, message: { seq: 3, type: 'text', content: 'three' } })
    await page.seeNotifications('team', 'Bob in Team: three')
    await page.push(origin, { type: 'push.read', conversation_id: 'team', read: 3 })
    await page.seeNotifications('team')
    await page.seeNotifications('team/1', 'Bob in Team: In a thread: two')
    await page.push(origin, { type: 'push.read', conversation_id: 'team', thread: 1, read: 2 })
    await page.seeNotifications('team/1')
  })
})
