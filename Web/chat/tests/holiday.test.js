import assert from 'node:assert/strict'
import { Buffer } from 'node:buffer'
import { after, before, suite, test } from 'node:test'
import { crc32, deflateSync } from 'node:zlib'
import { until } from '../../../Clients/JavaScript/test/support/clients.js'
import { eventually } from '../../../Clients/JavaScript/test/support/devices.js'
import { setUpTeam } from '../../../Clients/JavaScript/test/support/teams.js'
import { Key } from './support/browser.js'
import { Scene, skip } from './support/scene.js'

suite('back from a holiday, in a team', { skip }, () => {
  let scene, page, ann, bob, cem, direct, named, busy
  const rows = () => page.run(() => $$('roost-conversations [role=listitem]')
    .map(row => row.querySelector('[data-part=title], button > span').textContent))
  const own = ({ id }, condition) => until(ann.conversations(), list => list.get(id) && condition(list.get(id)))

  before(async () => {
    scene = await Scene.start(23_860)
    ;({ page, ann, bob, cem } = scene)
    await page.resize({ width: 1280, height: 800 })
    direct = await bob.openDirect(ann.me.id)
    await direct.send('Welcome back')
    named = await scene.group('Named')
    await named.send({ text: `@${ann.me.username} can you look?`, mentions: [ann.me.id] })
    await (await scene.group('Everybody')).send({ text: '@all lunch', mentions: ['all'] })
    busy = await scene.group('Busy')
    for (let number = 1; number <= 70; number++) await busy.send(`Line ${number}`)
    await setUpTeam(scene.cluster, { name: 'Acme', username: ann.me.username })
    await page.reload()
    await page.reach('roost-section')
  })
  after(() => scene?.stop())

  test('people come first, in sections that fold', async () => {
    await page.until(() => $$('.waiting strong').map(title => title.textContent).join().includes('Everybody,Busy'))
    await page.until(() => $$('.waiting strong')[0].textContent === 'Named')
    await ann.conversations().pin(busy.id)
    await page.see('roost-section', 'Pinned')
    await ann.conversations().pin(named.id)
    await named.send('Newer')
    await page.until(() => $('roost-conversations').textContent.includes('Newer'))
    await page.until(() => $$('[data-part=pinned]:not([hidden])').length === 2)
    assert.deepEqual(await rows(), ['Pinned', 'Busy', 'Named', 'Direct', bob.me.name, 'Groups', 'Everybody'])
    await page.click('roost-section button', 'Groups')
    await page.see('roost-section [aria-expanded=false] .count', '@')
    assert.equal((await rows()).at(-1), 'Groups')
    await page.click('roost-section button', 'Groups')
    assert.ok(await page.run(() => $('#frame').hasAttribute('compact')))
  })

  test('all is marked as read, and a chat as unread from a message, on all devices', async () => {
    await page.click('.waiting button', 'Mark all as read')
    await page.click('.ask button', 'Mark all as read')
    await until(ann.conversations(), ({ items }) => items.every(({ unread }) => !unread))
    await scene.open('Busy')
    await page.press('Line 69', 'Mark unread from here')
    await own(busy, ({ unreadFrom, unread }) => unreadFrom && !unread)
    await page.see('roost-conversation[unread]', 'Busy')
    ann.conversations().markRead(busy.id)
    await page.until(() => !$('roost-conversation[unread]'))
    await ann.conversations().markUnread(busy.id, busy.messages.find(({ text }) => text === 'Line 3').seq)
    await page.see('roost-conversation[unread]', 'Busy')
    await scene.open('Busy')
    await page.see('roost-message:has(> .unread:not([hidden]))', 'Line 3')
    await own(busy, ({ unreadFrom }) => unreadFrom === null)
  })

  test('keys in the empty field scroll the messages', async () => {
    const isInView = text => page.until(text => $$('roost-message [data-part=text]').some(line =>
      line.textContent === text && line.getBoundingClientRect().top > 0 && line.getBoundingClientRect().top < 750), text)
    await page.type('textarea', Key.Control + Key.End + Key.Release)
    await isInView('Line 70')
    await page.type('textarea', Key.PageUp)
    await page.see('.latest')
  })

  test('a row tells of a reaction until it is taken back', async () => {
    await scene.open(bob.me.name)
    const question = await scene.say(direct, 'Shall we?')
    await scene.say(direct, 'Never mind')
    await direct.react(question, '👍')
    await page.see('.reacted', '👍')
    await page.see(`.reacted[title="${bob.me.name} reacted 👍 to your message"]`)
    await own(direct, ({ lastReaction, unread }) => lastReaction?.seq === question.seq && !unread)
    await direct.react(direct.messages.find(({ seq }) => seq === question.seq), '👍', false)
    await page.seeNo('reacted')
  })

  test('details, files, Later and the team open beside the chat, which stays in use', async () => {
    const isBeside = () => page.until(() => $$('dialog').length === 1 && !$('dialog:modal') &&
      $('dialog').getBoundingClientRect().left >= $('roost-view').getBoundingClientRect().right)
    await named.send({ files: [new File(['figures'], 'budget.txt', { type: 'text/plain' })] })
    await scene.open('Named')
    await page.click('roost-view header .about')
    await isBeside()
    await scene.say(named, 'Still writing')
    await page.click('dialog button', 'Media')
    await page.see('dialog figure', 'budget.txt')
    await page.see('dialog figcaption', bob.me.name)
    await isBeside()
    await scene.open('Busy')
    await page.until(() => !$('dialog'))
    await page.click('.team-bar button', 'Manage team')
    await page.see('dialog.team')
    await scene.open('Named')
    await isBeside()
    await page.click('[aria-label=Later]')
    await page.see('roost-scheduled')
    await isBeside()
    await page.typeBlindly(Key.Escape)
    await page.until(() => !$('dialog') && history.state.depth === 1)
    await page.click('roost-view header .about')
    await isBeside()
    await page.back()
    await page.until(() => !$('dialog'))
    await page.see('roost-view header', 'Named')
  })

  test('the limit of a search is visible, and ends with its chat', async () => {
    await scene.choose('Search in this chat')
    await page.see('#within', 'Search in Named')
    await scene.open('Busy')
    await page.until(() => $('#within').hidden)
  })

  test('a mention is bold in the list until it has been on screen', async () => {
    const mention = text => busy.send({ text: `@${ann.me.username} ${text}`, mentions: [ann.me.id] })
    await scene.open('Named')
    for (const text of ['first', 'second']) {
      for (let number = 0; number < 40; number++) await busy.send('Filler')
      await mention(text)
    }
    for (let number = 0; number < 40; number++) await busy.send('Filler')
    await eventually(async () => (await ann.search('second')).length)
    const bold = expected => page.until(expected =>
      $$('roost-mentions [unread]').map(row => /first|second/.exec(row.textContent)).join() === expected, expected)
    await page.click('.filters [value=mentions]')
    await bold('second,first')
    await page.click('roost-mentions .result', 'first')
    await bold('second')
    await scene.say(busy, 'On it')
    await own(busy, ({ unread }) => !unread)
    await bold('second')
    await page.click('.filters [value=all]')
  })

  test('a screenshot is never sent larger than it was', async () => {
    const picture = stripes()
    await scene.drop('screenshot.png', 'image/png', picture)
    await page.see('roost-tray img')
    const { attachments: [sent] } = await scene.say(busy, 'Look')
    assert.ok(sent.size < picture.length, `${sent.size} of ${picture.length} bytes`)
  })

  test('a run of people who join is one line', async () => {
    const open = await ann.createGroup({ name: 'Lobby', people: [], visibility: 'open' })
    for (const person of [bob, cem]) await person.join(open.id)
    await scene.open('Lobby')
    await page.see('roost-event', `${bob.me.name} and ${cem.me.name} joined`)
  })

  test('a test notification says why none would come', async () => {
    await page.click('[data-show=settings]')
    await page.click('summary', 'Notifications')
    await page.click('dialog button', 'Send a test notification')
    await page.see('.findings', 'Notifications are off')
    await page.allowNotifications()
    await page.click('dialog button', 'Send a test notification')
    await page.seeNotifications('', 'Roost: This is a test notification.')
    await scene.closeDialogs()
  })

  test('a draft for a colleague who has left can be read and discarded', async () => {
    await scene.open(bob.me.name)
    await page.type('textarea', 'Before you go')
    await ann.team.removePerson(bob.me.id)
    await page.see('roost-composer', 'This person has left the team.')
    await page.see('roost-view header .bot', 'Left')
    await page.see('.unsendable', 'Before you go')
    await page.click('.unsendable button', 'Discard')
    await page.click('.ask button', 'Discard')
    await page.seeNo('Before you go')
  })
})

/** A large PNG of two colours with a comment, which a canvas cannot pack as tightly. */
function stripes() {
  const chunk = (name, data) => {
    const bytes = Buffer.concat([Buffer.alloc(4), Buffer.from(name), data, Buffer.alloc(4)])
    bytes.writeUInt32BE(data.length)
    bytes.writeUInt32BE(crc32(bytes.subarray(4, -4)), bytes.length - 4)
    return bytes
  }
  const header = Buffer.from([0, 0, 10, 0, 0, 0, 5, 0, 1, 0, 0, 0, 0])
  const line = Buffer.from([0, ...Array.from({ length: 320 }, (_, index) => index * 37 % 256)])
  return Buffer.concat([Buffer.from('\x89PNG\r\n\x1a\n', 'latin1'), chunk('IHDR', header),
    chunk('tEXt', Buffer.from('Comment\0Berlin')), chunk('IDAT', deflateSync(Buffer.concat(Array(1280).fill(line)))),
    chunk('IEND', Buffer.alloc(0))])
}
