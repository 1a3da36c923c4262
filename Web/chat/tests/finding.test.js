import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { until } from '../../../Clients/JavaScript/test/support/clients.js'
import { barriers, skip as noAxe } from './support/axe.js'
import { Key } from './support/browser.js'
import { Scene, skip } from './support/scene.js'

const JUMP = 'roost-mention-jump button'

describe('finding mentions, pins and unread chats', { skip, timeout: 600_000 }, () => {
  let scene, page, ann, bob, cem

  before(async () => {
    ({ page, ann, bob, cem } = scene = await Scene.start(22_300))
  })
  after(() => scene?.stop())

  const fill = (chat, count) => Promise.all(Array.from({ length: count }, (_, index) => chat.send(`line ${index}`)))
  const seeNone = selector => page.until(selector => !$$(selector).some(each => each.checkVisibility()), selector)
  const seeInView = (text, list = 'roost-view') => page.until((text, list) => {
    const view = $(`${list} roost-messages`)?.getBoundingClientRect()
    const box = $$(`${list} roost-message`).find(item => item.message.text === text)?.getBoundingClientRect()
    return box && box.top >= view.top && box.bottom <= view.bottom
  }, text, list)
  const follow = place => page.run(place => { location.hash = place }, place)

  test('a button leads to each mention, also after going to the end and a reload', async () => {
    const chat = await scene.group('Busy')
    const sent = []
    for (const [text, mentions] of [['first', [ann.me.id]], ['withdrawn', [ann.me.id]], ['second', ['all']]]) {
      await fill(chat, 30)
      sent.push(await chat.send({ text, mentions }))
    }
    await fill(chat, 30)
    await scene.open('Busy')
    await page.see(JUMP, '3')
    await chat.delete(sent[1])
    await page.see(JUMP, '2')
    await page.click('.latest')
    await until(ann.conversations(), list => list.get(chat.id)?.unread === 0)
    await page.reload()
    await page.see(JUMP, '2')
    await page.seeInList('@', ' [data-part=unread]')
    await page.click(JUMP)
    await seeInView('first')
    await page.see(JUMP, '1')
    await page.click(JUMP)
    await seeInView('second')
    await seeNone(`${JUMP}, roost-conversation [data-part=unread]`)
  })

  test('a bar leads to each pinned message, and lines say who pinned and unpinned', async () => {
    const chat = await scene.group('Pins')
    const [code, plan] = [await chat.send('the door code'), await chat.send('the plan')]
    await fill(chat, 30)
    await chat.pin(code)
    await (await ann.open(chat.id)).send('read it all')
    await scene.open('Pins')
    await page.see('roost-pins', 'the door code')
    await page.see('roost-event', `${bob.me.name} pinned a message`)
    await (await cem.open(chat.id)).pin(plan)
    await page.see('roost-pins', '1 of 2')
    await page.click('roost-pins .plain', 'the plan')
    await seeInView('the plan')
    await page.see('roost-pins', 'the door code')
    await chat.edit(code, 'the new code')
    await page.see('roost-pins', 'the new code')
    await page.press('the new code', 'Unpin')
    await page.see('roost-event', `${ann.me.name} unpinned a message`)
    await chat.delete(plan)
    await seeNone('roost-pins')
    await page.seeNo(`${cem.me.name} pinned a message`)
  })

  test('a copied link opens its message or reply in place, and says why if it cannot', async () => {
    const chat = await scene.openGroup('Source')
    const root = await chat.send('the question')
    const reply = await chat.send({ text: 'the answer', thread: root.seq })
    await page.run(() => { navigator.clipboard.writeText = async text => { window.copied = text } })
    await page.press('the question', 'Copy link')
    const link = await page.until(() => window.copied)
    assert.equal(new URL(link).hash, `#${chat.id}/0/${root.seq}`)
    await fill(chat, 30)
    const other = await scene.openGroup('Elsewhere')
    await other.send(`see ${link}`)
    await page.click('roost-message a', 'Message in Source')
    await seeInView('the question')
    await follow(`${chat.id}/0/${reply.seq}`)
    await seeInView('the answer', 'roost-thread')

    const closed = await bob.createGroup({ name: 'Closed', people: [cem.me.id] })
    const secret = await closed.send('secret')
    await follow(`${closed.id}/0/${secret.seq}`)
    await page.seeNote('you may not see it')
    await page.until(() => !location.hash)
    await closed.addPeople([ann.me.id])
    await follow(`${closed.id}/0/${secret.seq}`)
    await page.seeNote('before you joined')
  })

  test('a link outlives the sign-in, and the filter finds an unread chat beyond the first page', async () => {
    const dan = await scene.join('dan')
    const old = await bob.createGroup({ name: 'Old', people: [dan.me.id] })
    await old.send('overlooked')
    await Promise.all(Array.from({ length: 55 }, (_, index) => dan.createGroup({ name: `Own ${index}`, people: [] })))
    const notes = await dan.createGroup({ name: 'Notes', people: [] })
    const { seq } = await notes.send('remember this')
    await fill(notes, 30)
    await page.run(async () => void (await import('/base/roost.js')).roost.logout())
    // The page reloads, which ends a script that runs in it.
    await page.see('[name=username]').catch(() => page.see('[name=username]'))
    await follow(`${notes.id}/0/${seq}`)
    await scene.signIn(dan)
    await seeInView('remember this')

    await page.showList()
    await page.click('.filters [value=unread]')
    await page.until(() => $$('roost-conversation').map(row => row.conversation.title).join() === 'Old')
    await scene.open('Old')
    await until(dan.conversations(), list => list.get(old.id)?.unread === 0)
    await page.seeInList('Old')
    await follow(notes.id)
    await page.showList()
    await page.see('roost-conversations', 'No unread chats')
  })

  const groupWithMe = async (name, rules) => bob.createGroup({
    name, people: [await page.run(async () => (await import('/base/roost.js')).roost.me.id)], ...rules,
  })
  const seeTitles = (place, titles) =>
    page.until((place, titles) => $$(`${place} strong`).map(each => each.textContent).join() === titles, place, titles)

  test('a muted chat waits only with a mention, which comes first on the start screen and has no number', async () => {
    const [muted, loud] = [await groupWithMe('Noise'), await groupWithMe('News', { visibility: 'open' })]
    await page.run(async id => {
      const { roost } = await import('/base/roost.js')
      await roost.open(id)
      await roost.conversations().mute(id, true)
    }, muted.id)
    await follow('')
    await fill(muted, 4)
    await loud.send('first')
    await page.click('.filters [value=all]')
    await page.see('roost-conversation[muted]:not([unread]) .count', '4')
    await page.see('roost-conversation:has([group] [aria-label="Open group"])', 'News')
    await page.see('roost-conversation:has([group]):not(:has([aria-label="Open group"]))', 'Noise')
    await page.click('.filters [value=unread]')
    for (const place of ['roost-conversation', '.waiting']) await seeTitles(place, 'News')
    await seeNone('.welcome')
    await muted.send({ text: 'look', mentions: ['all'] })
    await loud.send('second')
    await seeTitles('roost-conversation[unread]', 'News,Noise')
    await seeTitles('.waiting', 'Noise,News')
    assert.equal(await page.run(() => $('roost-conversation .mention').textContent), '@')
    await muted.send('chatter')
    await page.seeInList('chatter')
    await page.see('.waiting', 'look')
    await page.click('.filters [value=all]')
  })

  test('a quick Enter opens the best match, the list follows, and a chat alone finds its messages', async () => {
    await groupWithMe('Golden')
    await page.seeInList('Golden')
    await scene.search(`old${Key.Enter}`)
    await page.see('roost-view header', 'Old')
    await page.showList()
    await page.until(() => $('roost-conversations').scrollTop > 0 &&
      $('roost-conversation:last-child').getBoundingClientRect().bottom <= innerHeight + 1)
    await scene.search('in:old')
    await page.see('roost-results .result', 'overlooked')
    await scene.search(Key.Escape)
  })

  test("a row shows a thread's draft and leads to it, and its date follows the days", async () => {
    const chat = await groupWithMe('Plans')
    await follow(`${chat.id}/${(await chat.send('when?')).seq}`)
    await page.type('roost-thread textarea', 'perhaps')
    await follow('')
    await page.seeInList('Draft: perhaps', ' .last:has([aria-label="In a thread"])')
    await page.run(() => $('roost-conversation[draft] .more').click())
    await page.click('.menu button', 'Show the draft')
    await page.until(() => $('roost-thread textarea')?.value === 'perhaps')
    assert.equal(await page.run(async () => {
      const { roost } = await import('/base/roost.js')
      const row = $('roost-conversation')
      roost.now = () => new Date(row.conversation.activeAt).setHours(36)
      document.dispatchEvent(new Event('visibilitychange'))
      delete roost.now
      return row.querySelector('time').textContent
    }), 'Yesterday')
    await follow('')
    await page.click('.filters [value=unread]')
  })

  test('the button, the bar and the filter have no barriers', { skip: noAxe }, async () => {
    const me = await page.run(async () => (await import('/base/roost.js')).roost.me.id)
    const chat = await bob.createGroup({ name: 'Everything', people: [me] })
    for (const text of ['one', 'two']) await chat.pin(await chat.send(text))
    await fill(chat, 30)
    await chat.send({ text: 'you', mentions: [me] })
    await scene.open('Everything')
    await page.see(JUMP, '1')
    await page.see('roost-pins', '1 of 2')
    assert.deepEqual(await barriers(page), [])
  })
})
