import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { until } from '../../../Clients/JavaScript/test/support/clients.js'
import { barriers, skip as noAxe } from './support/axe.js'
import { Key, PHONE, isPhone } from './support/browser.js'
import { Scene, skip } from './support/scene.js'

describe('a working day', { skip: skip || noAxe || isPhone, timeout: 600_000 }, () => {
  let scene, page, chat

  before(async () => {
    ;({ page } = scene = await Scene.start(23_520, 'en-US', { calls: { group_url: 'https://meet.example/{room}' } }))
    await scene.bob.updateProfile({ name: 'Anna Karlsson' })
    chat = await scene.openGroup('Office')
  })
  after(() => scene?.stop())

  const arrives = text => until(chat, () => chat.messages.at(-1)?.text === text)
  const hasNoBarriers = async () => assert.deepEqual(await barriers(page), [])
  async function unfold(opener, title) {
    await page.click(opener)
    await page.click('dialog summary', title)
  }

  test('an empty chat says what to do', () => page.see('.intro', 'Write a message'))

  test('typing after a click goes to the field whole, and takes no reaction or vote back', async () => {
    await chat.send({ text: 'Monday?', poll: { options: ['yes', 'no'] } })
    for (const place of ['[data-part=text]', '.quick button', 'label']) {
      await page.click(`roost-message ${place}`)
      await page.typeBlindly(` sorry, ${place}${Key.Enter}`)
      await arrives(`sorry, ${place}`)
      await page.hover('roost-message [data-part=text]')
    }
    await until(chat, () => chat.messages[0].reactions[0]?.count === 1 && chat.messages[0].poll.counts[0] === 1)
    await page.hover('.reactions button')
    await page.see(`[data-who="${scene.ann.me.name}"]`)
  })

  test('in a narrow window, the tools of a poll stand beside it', async () => {
    await page.resize(PHONE)
    const overlap = await page.run(() => {
      const poll = $('.bubble:has(label)')
      const tools = poll.parentElement.querySelector('.tools')
      return poll.getBoundingClientRect().right - tools.getBoundingClientRect().left
    })
    await page.resize()
    assert.ok(overlap <= 0, `${overlap} pixels overlap`)
  })

  test('keys format, a code block takes Enter, and codes become emoji', async () => {
    // A message waits only briefly for a node that makes this table for the first time.
    await page.until(() => fetch('api/emoji').then(({ ok }) => ok))
    const bold = `${Key.Control}b${Key.Release}`
    await page.send(`${bold}now ${bold}[plan](https://a.example/b) :100: :raised_hands:`)
    await arrives('*now* [plan](https://a.example/b) 💯 🙌')
    await page.see('a[href="https://a.example/b"]', 'plan')
    await page.send(['```', 'a :100:', '```'].join(Key.Enter))
    await arrives('```\na :100:\n```')
    await page.see('.code button')
  })

  test('on a Mac, only the Command key formats', async () => {
    assert.deepEqual(await page.run(() => {
      Object.defineProperty(navigator, 'platform', { value: 'MacIntel', configurable: true })
      const values = ['ctrlKey', 'metaKey', 'metaKey'].map(modifier => {
        $('textarea').dispatchEvent(new KeyboardEvent('keydown', { key: 'b', [modifier]: true }))
        return $('textarea').value
      })
      delete navigator.platform
      return values
    }), ['', '**', ''])
  })

  test('an unfinished edit waits while another chat is open', async () => {
    await page.send('half')
    await arrives('half')
    await page.type('textarea', `${Key.ArrowUp} more`)
    await scene.openGroup('Elsewhere')
    await page.click('roost-conversation a', 'Office')
    await page.until(() => $('textarea').value === 'half more')
    await page.type('textarea', Key.Enter)
    await arrives('half more')
  })

  test('a paste keeps its text, and twelve files all arrive', async () => {
    assert.ok(await page.run(() => {
      const clipboardData = new DataTransfer()
      clipboardData.setData('text/plain', 'a\tb')
      for (let number = 0; number < 12; number++) clipboardData.items.add(new File(['x'], `${number}.txt`))
      return $('textarea').dispatchEvent(new ClipboardEvent('paste', { bubbles: true, cancelable: true, clipboardData }))
    }))
    await page.send('files')
    await until(chat, () => chat.messages.flatMap(({ attachments }) => attachments).length === 12)
    assert.deepEqual(chat.messages.slice(-2).map(({ text }) => text), ['', 'files'])
  })

  test('a mention that would reach nobody gets a hint', async () => {
    await page.type('textarea', '@Anna K')
    await page.click('#mentions li', 'Anna Karlsson')
    assert.deepEqual((await scene.say(chat, 'and @here look')).mentions.includes('all'), true)
    await page.send('@Anna please')
    await page.click('.hint button', 'Mention Anna Karlsson')
    assert.deepEqual((await scene.say(chat, '')).mentions, [scene.bob.me.id])
    await chat.setRules({ membersAdd: true })
    const { me: dora } = await scene.join('dora')
    await page.send(`@${dora.username} hello`)
    await page.see('.hint', 'is not in this group')
    await hasNoBarriers()
    await page.click('.hint button', 'Add dora')
    await page.see('roost-view header', '4 members')
    await page.until(() => $('.hint').hidden)
    assert.deepEqual((await scene.say(chat, '')).mentions, [dora.id])
  })

  test('the name of an outsider does not mention a member whose name is its beginning', async () => {
    const outsider = await scene.join('berg')
    await outsider.updateProfile({ name: 'Anna Karlsson Berg' })
    const text = '@anna karlsson berg is right'
    async function write() {
      await page.until(async () => (await (await import('/base/roost.js')).roost.findPeople('karlsson berg')).length)
      await page.type('textarea', text)
      await page.until(async () => {
        const [{ withOutsiders }, { EVERYBODY }] = await Promise.all([
          import('/conversation/composer/outsiders.js'), import('/base/text/mentions.js'),
        ])
        const people = [{ id: 'a', name: 'Anna Karlsson', username: 'a' }, EVERYBODY]
        return withOutsiders($('textarea').value, people).length > people.length
      })
      await page.typeBlindly(Key.Enter)
      await page.see('.hint', 'Anna Karlsson Berg is not in this group')
    }
    await write()
    await page.click('.hint button', 'Send anyway')
    await arrives(text)
    assert.deepEqual(chat.messages.at(-1).mentions, [])
    await write()
    await page.click('.hint button', 'Mention Anna Karlsson')
    const sent = await scene.say(chat, '')
    assert.deepEqual([sent.text, sent.mentions], ['@Anna Karlsson, berg is right', [scene.bob.me.id]])
    await page.typeBlindly(Key.ArrowUp)
    await page.until(() => $('textarea').value)
    await page.typeBlindly(` @nobody${Key.Enter}`)
    await page.see('.hint', '@nobody reaches nobody')
    await page.typeBlindly(Key.Enter)
    await arrives(`${sent.text} @nobody`)
  })

  test('a button is pressed, and a call goes to the meeting server', async () => {
    await chat.send({ text: 'Deploy?', buttons: { once: true, items: [{ id: 'y', label: '<b>Go', style: 'primary' }] } })
    await page.click('[data-part=buttons] button', '<b>Go')
    await page.see('[data-part=buttons]', `<b>Go, by ${scene.ann.me.name}`)
    await page.run(() => { globalThis.open = url => { globalThis.opened = url } })
    await page.click('[data-part=video]')
    await page.click('dialog button', 'Start the call')
    const url = await page.run(() => globalThis.opened)
    assert.match(url, /^https:..meet.example.\w{24}$/)
    await arrives(`📹 ${url}`)
    await page.see('roost-message', `📹 Join the call: ${url}`)
  })

  test('an admin makes a hook, and anybody a token, a status and a pause', async () => {
    await chat.setRole(scene.ann.me.id, 'admin')
    await page.see('roost-event', 'You are now an admin')
    const create = async () => {
      await page.type('details[open] input', `Robot${Key.Enter}`)
      const secret = await page.until(() => $('.to-copy pre')?.textContent)
      await hasNoBarriers()
      return secret
    }
    await unfold('header [data-part=about]', 'Incoming webhooks')
    await fetch(await create(), { method: 'POST', body: '{"username":"CI","text":"*built*"}' })
    await page.see('details[open] li small', 'Created by')
    await scene.closeDialogs()
    await page.see('roost-markdown b', 'built')
    await unfold('[data-show=settings]', 'Agents')
    assert.match(await create(), /^agent_/)
    await scene.closeDialogs()
    await page.click('[data-show=settings]')
    await page.click('dialog button', 'Set a status')
    await page.type('dialog[aria-label=Status] input', `Lunch${Key.Enter}`)
    await until(chat, () => chat.members.some(({ status }) => status?.text === 'Lunch'))
    await page.until(() => !$('dialog[aria-label=Status]'))
    await page.see('dialog button', 'Lunch')
    await page.click('dialog button', 'Pause for an hour')
    await page.see('dialog small', 'Paused until')
    await page.click('summary', 'Quiet time')
    await page.click('dialog label', 'Quiet hours')
    await page.see('dialog small', 'Time zone')
    await hasNoBarriers()
    assert.equal((await scene.ann.settings()).quietHours.ranges.length, 2)
    await scene.closeDialogs()
    await page.see('#sidebar roost-avatar[quiet]')
  })

  test('a link into an open group offers to join it, and the chat that is left shows its draft', async () => {
    const open = await scene.bob.createGroup({ name: 'Lisbon', people: [], visibility: 'open', history: 'all' })
    await open.send('the itinerary')
    await page.type('textarea', 'half a')
    await scene.search('lisb')
    await page.see('roost-results section', 'Open groups')
    await page.type('#search', Key.Escape)
    await page.visit(`${scene.cluster.urls[0]}/#${open.id}/0/1`)
    await page.see('roost-message', 'the itinerary')
    await page.click('roost-composer button', 'Join')
    await page.see('roost-event', 'You joined')
    await page.seeInList('Draft: half a')
  })

  test('a new device finds what lies behind 55 other chats', async () => {
    await chat.send({ text: 'the budget is yours', mentions: [scene.cem.me.id] })
    await scene.cem.conversations().archive(chat.id)
    for (let number = 0; number < 55; number++) await scene.cem.createGroup({ name: `Room ${number}`, people: [] })
    // The address of the open group would offer the next user to join it.
    await scene.open('Office')
    await page.run(() => { import('/base/roost.js').then(({ roost }) => roost.logout()) })
    while (!await page.run(() => $('sign-in')?.hidden === false).catch(() => false));
    await scene.signIn(scene.cem)
    await page.see('roost-conversations .link', 'Archived (1)')
    await page.click('.filters button', 'Mentions')
    await page.see('roost-mentions', 'the budget is yours')
    await hasNoBarriers()
    await scene.search('in:offi has:poll from:karl')
    await page.click('.suggestions button', 'Anna Karlsson')
    await page.see('roost-results .result', 'Monday?')
    assert.equal(await page.run(() => $$('roost-results .result').length), 1)
    await hasNoBarriers()
    await scene.search(`${Key.Control}a${Key.Release}from:Anna Karlsson budget`)
    await page.see('roost-results .result', 'the budget is yours')
  })
})
