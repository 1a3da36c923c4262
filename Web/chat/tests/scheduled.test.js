import assert from 'node:assert/strict'
import { Buffer } from 'node:buffer'
import process from 'node:process'
import { after, before, describe, test } from 'node:test'
import { until } from '../../../Clients/JavaScript/test/support/clients.js'
import { fingerprintOf, isRevision } from '../features/later/scheduled/attempt.js'
import { Hold } from '../features/later/scheduled/hold.js'
import { dueAtOf, isPaused, pausing } from '../features/later/scheduled/pause.js'
import { fieldValue, parseTime, presets } from '../features/later/scheduled/times.js'
import { Key } from './support/browser.js'
import { Scene, skip } from './support/scene.js'

// In this zone the clocks go forward on 28 March 2027, and back on 31 October.
process.env.TZ = 'Europe/Berlin'
const SATURDAY = Date.parse('2027-03-27T12:00+01:00')
const HOUR_MS = 3_600_000

test('the presets follow the calendar when the clocks change', () => {
  assert.deepEqual(presets(SATURDAY).map(({ at }) => fieldValue(at)),
    ['2027-03-27T12:20', '2027-03-27T13:00', '2027-03-28T09:00', '2027-03-29T09:00'])
  assert.equal(presets(SATURDAY + 24 * HOUR_MS).length, 3)
})

test('a chosen time must exist and lie within a year', () => {
  const parse = (value, initial = 0) => parseTime(value, SATURDAY, initial)
  assert.equal(parse('2027-07-01T09:00'), Date.parse('2027-07-01T07:00Z'))
  assert.equal(parse('2027-03-28T02:30'), 'skipped')
  for (const value of ['', '2027-03-27T11:59', '2028-04-01T09:00']) assert.equal(parse(value), 'out_of_range')
  const repeated = Date.parse('2027-10-31T02:30+01:00')
  assert.equal(parse('2027-10-31T02:30', repeated), repeated)
})

test('a failure is never told in the words of the API', async () => {
  globalThis.HTMLElement ??= class {}
  const { whyFailed } = await import('../features/later/scheduled/words.js')
  assert.equal(whyFailed({ code: 'of_a_later_version', detail: 'x', message: 'x' }), 'That did not work.')
})

test('a draft stays the same message through a correction, but not through a rewrite', () => {
  const isSame = (...texts) => isRevision(...texts.map(text => fingerprintOf({ text, files: [] })))
  for (const text of ['see you at 9', 'see you at 10', 'Ann, see you at 9']) assert.ok(isSame('see you at 9', text), text)
  for (const text of ['send the bill', '']) assert.ok(!isSame('see you at 9', text), text)
})

test('a hold moves only a message that is nearly due, and gives the latest chosen time back', async () => {
  let now = 0
  let item = { at: HOUR_MS }
  const hold = new Hold({ now: () => now, reschedule: async (_, { at }) => item = { at } }, () => item)
  await hold.renew()
  assert.equal(item.at, HOUR_MS)
  for (now = HOUR_MS - 60_000; now < 2 * HOUR_MS; now += 60_000) {
    await hold.renew()
    assert.ok(item.at > now + 60_000 && item.at <= now + 240_000)
  }
  item = { at: now + 10_000 }
  await hold.renew()
  await hold.release()
  await hold.renew()
  assert.equal(item.at, now + 10_000)
})

test('a hold neither follows a saved edit nor brings a deleted message back', async () => {
  const client = { now: () => 0, reschedule: () => requests++ }
  let requests = 0
  const saved = new Hold(client, () => ({ at: 1 }))
  await Promise.all([saved.save(async () => {}), saved.renew(), saved.release(), new Hold(client, () => {}).renew()])
  assert.equal(requests, 0)
})

test('a pause keeps time and meta, and a discarded edit does not send what has missed its time', async () => {
  let now = 0
  let item = { at: HOUR_MS, meta: { saved: 1 } }
  const client = { now: () => now, reschedule: async (_, change) => item = { ...item, ...change } }
  const newHold = () => new Hold(client, () => item)
  const first = newHold()
  await first.pause()
  await first.renew()
  assert.deepEqual([isPaused(item), dueAtOf(item), isPaused({ ...item, at: HOUR_MS })], [true, HOUR_MS, false])
  await newHold().release()
  assert.ok(isPaused(item), 'a dialog in which nothing was typed leaves the pause of another')
  await first.release()
  assert.deepEqual(item, { at: HOUR_MS, meta: { saved: 1 } })
  await newHold().pause()
  now = 2 * HOUR_MS
  const later = newHold()
  await later.pause()
  await later.release()
  assert.ok(isPaused(item))
})

describe('later', { skip, timeout: 600_000 }, () => {
  let scene, page, ann

  before(async () => ({ page, ann } = scene = await Scene.start(19_560)))
  after(() => scene?.stop())

  const scheduledIn = async ({ id }) => (await ann.scheduled()).filter(({ conversationId }) => conversationId === id)
  async function chooseUnderAttach(entry, within = 'roost-view') {
    await page.click(`${within} [data-part=attach]`)
    await page.click('.menu button', entry)
  }
  async function chooseAnHour() {
    await page.click('.presets button', '1 hour')
    await page.seeNote('Scheduled:')
  }

  test('a message keeps its quote and file through an edit, and can be sent at once', async () => {
    const chat = await scene.openGroup('Plans')
    const question = await chat.send('Who brings the map?')
    await page.press('Who brings', 'Reply')
    await scene.drop('地図.txt', 'text/plain', Buffer.from('north'))
    await page.type('textarea', `@${scene.bob.me.username} <b>does</b>`)
    await chooseUnderAttach('Send later')
    await chooseAnHour()
    assert.equal(await scene.field(), '')
    const [{ at }] = await scheduledIn(chat)
    await page.click('.scheduled', '1 scheduled')
    await page.click('roost-scheduled button', 'Edit')
    await page.type('dialog textarea', ` with @${scene.cem.me.username}`)
    await page.click('dialog .primary', 'Save')
    await page.seeNote('Scheduled:')
    await page.see('roost-scheduled', '<b>does</b> with')
    assert.equal((await scheduledIn(chat))[0].at, at)
    await page.click('roost-scheduled button', 'Send now')
    await until(chat, () => chat.messages.length === 2)
    const { replyTo, attachments, mentions } = chat.messages[1]
    assert.deepEqual([replyTo.seq, attachments[0].name], [question.seq, '地図.txt'])
    assert.deepEqual(new Set(mentions), new Set([scene.bob.me.id, scene.cem.me.id]))
    await page.until(() => !$('.scheduled, roost-scheduled-row'))
    await scene.closeDialogs()
  })

  test('a reply waits in its thread although a name reaches nobody, and the list follows another device', async () => {
    const chat = await scene.openGroup('Threads')
    const root = await chat.send('Agenda')
    await page.press('Agenda', 'Reply in thread')
    await page.type('roost-thread textarea', '@nobody first')
    await chooseUnderAttach('Send later', 'roost-thread')
    await page.click('.hint button', 'Send anyway')
    await page.see('dialog[open]')
    await page.typeBlindly(Key.Escape)
    await page.until(() => !$('dialog[open]'))
    await page.type('roost-thread textarea', '!')
    await chooseUnderAttach('Send later', 'roost-thread')
    await page.see('.hint', 'reaches nobody')
    await page.type('roost-thread textarea', Key.Enter)
    await chooseAnHour()
    const [item] = await scheduledIn(chat)
    assert.equal(item.thread, root.seq)
    await page.click('roost-thread header .back')
    await page.click('.scheduled')
    await page.see('roost-scheduled', 'first')
    await ann.reschedule(item, { content: 'second' })
    await page.see('roost-scheduled', 'second')
    await ann.unschedule(item)
    await page.until(() => !$('.scheduled, roost-scheduled-row'))
    await scene.closeDialogs()
  })

  test('a draft outlives a lost response, and a retry with a wrong clock makes one message', async context => {
    const chat = await scene.openGroup('Tunnel')
    await page.type('textarea', 'only once')
    await chooseUnderAttach('Send later')
    await page.run(loseResponses)
    await page.click('.presets button', '20 minutes')
    await page.see('dialog .error', 'No connection')
    await scene.closeDialogs()
    context.after(await page.beforeEachPage(setClockBack))
    await page.reload()
    await page.until(async () => (await import('/base/roost.js')).roost?.status === 'online')
    await page.see('.scheduled', '1 scheduled')
    const earliest = ann.now() + 0.9 * HOUR_MS
    await chooseUnderAttach('Send later')
    await chooseAnHour()
    const items = await scheduledIn(chat)
    assert.deepEqual(items.map(({ text, at }) => [text, at > earliest]), [['only once', true]])
    await ann.unschedule(items[0])
  })

  test('a draft that is changed after a lost response is scheduled once, or not at all if it is sent', async () => {
    const chat = await scene.openGroup('Valley')
    await page.type('textarea', 'see you at 9')
    await page.run(loseResponses)
    for (const addition of ['', ':30']) {
      await page.type('textarea', addition)
      await chooseUnderAttach('Send later')
      await page.click('.presets button', '1 hour')
      await page.see('dialog .error', 'No connection')
      await scene.closeDialogs()
    }
    await page.run(async () => void delete (await import('/base/roost.js')).roost.schedule)
    assert.deepEqual((await scheduledIn(chat)).map(({ text }) => text), ['see you at 9:30'])
    await page.see('.scheduled', '1 scheduled')
    await scene.say(chat, '')
    await page.until(() => !$('.scheduled'))
  })

  test('an edit outlasts a click beside it and the time of its message, and can follow a sent one', async () => {
    const chat = await scene.openGroup('Deadline')
    const item = await ann.schedule(chat.id, 'first', { at: ann.now() + 100_000 })
    await page.click('.scheduled')
    await page.click('roost-scheduled button', 'Edit')
    await page.type('dialog textarea', ' and second')
    await page.until(async at => (await import('/features/later/state.js')).later().scheduled[0].at > at, item.at)
    await page.pressAt({ x: 3, y: 3 })
    await page.click('.ask button', 'Cancel')
    await page.run(async () => {
      const { roost } = await import('/base/roost.js')
      const now = roost.now
      roost.now = () => now.call(roost) + 101_000
      document.dispatchEvent(new Event('visibilitychange'))
    })
    await page.see('form.schedule small', 'Its time has come')
    await page.run(async () => void delete (await import('/base/roost.js')).roost.now)
    await ann.reschedule(item, { at: ann.now() })
    await until(chat, () => chat.messages.length === 1)
    await page.click('dialog .primary', 'Save')
    await page.click('.ask button', 'Edit the sent message')
    await until(chat, () => chat.messages[0].text === 'first and second')
    await scene.closeDialogs()
  })

  const seePaused = () =>
    page.until(async () =>
      (await import('/features/later/state.js')).later().scheduled.some(({ meta }) => meta?.paused))
  async function beginEdit(addition) {
    await page.click('.scheduled')
    await page.click('roost-scheduled button', 'Edit')
    await page.type('dialog textarea', addition)
  }

  test('a message whose tab closes during an edit is paused, and another tab finishes the edit', async () => {
    // An earlier test has set this tab's clock back, and tabs share their correction of it.
    await page.reload()
    const chat = await scene.openGroup('Closing')
    const { at } = await ann.schedule(chat.id, 'old', { at: ann.now() + 100_000 })
    await page.inAnotherTab(async () => {
      await page.visit(`${scene.cluster.urls[0]}/#${chat.id}`)
      await beginEdit(' and new')
      await page.see('form.schedule', 'Paused until you finish editing.')
    })
    const [paused] = await scheduledIn(chat)
    assert.deepEqual([paused.text, paused.at > at + 1000 * HOUR_MS, dueAtOf(paused)], ['old', true, at])
    await page.see('.scheduled', 'Paused: 1')
    await page.until(() => $('.later-failed')?.textContent === 'A scheduled message is paused')
    await beginEdit('')
    await page.click('dialog .primary', 'Save')
    await page.seeNote('Scheduled:')
    const [saved] = await scheduledIn(chat)
    assert.deepEqual([saved.text, saved.at, saved.meta], ['old and new', at, {}])
    await page.until(() => !$('.later-failed') && !Object.keys(localStorage).some(key => key.includes('scheduled:')))
    await ann.unschedule(saved)
    await scene.closeDialogs()
  })

  test('discarding an edit gives the message its time back', async () => {
    const chat = await scene.openGroup('Second thoughts')
    const { at } = await ann.schedule(chat.id, 'old', { at: ann.now() + HOUR_MS })
    await beginEdit('er')
    await seePaused()
    await page.typeBlindly(Key.Escape)
    await page.click('.ask button', 'Discard')
    await page.until(() => !$('.later-failed'))
    const [item] = await scheduledIn(chat)
    assert.deepEqual([item.text, item.at, item.meta], ['old', at, {}])
    await ann.unschedule(item)
    await scene.closeDialogs()
  })

  test('an edit without a connection warns, pauses later, and becomes a draft if its message is sent', async () => {
    const chat = await scene.openGroup('Underground')
    const item = await ann.schedule(chat.id, 'old', { at: ann.now() + HOUR_MS })
    await beginEdit('')
    await scene.client('suspend')
    await page.type('dialog textarea', ' and new')
    await page.see('form.schedule .error', 'the earlier text may still be sent')
    await scene.closeDialogs()
    await page.reload()
    await seePaused()
    await ann.reschedule(item, { at: ann.now() })
    await page.seeNote('Your new text is now a draft.')
    assert.equal(await scene.field(), 'old and new')
  })

  test('a pause is renewed before it ends', async () => {
    const chat = await scene.openGroup('Sabbatical')
    const item = await ann.schedule(chat.id, 'old', { at: ann.now() + HOUR_MS })
    await ann.reschedule(item, pausing(item, ann.now() - 300 * 24 * HOUR_MS))
    const soon = ann.now() + 100 * 24 * HOUR_MS
    await page.until(async soon =>
      (await import('/features/later/state.js')).later().scheduled.some(({ at }) => at > soon), soon)
    assert.equal(dueAtOf((await scheduledIn(chat))[0]), item.at)
    await ann.unschedule(item)
  })

  test('a message for a chat that the user has left can be read and deleted', async () => {
    const chat = await scene.group('Former')
    await ann.schedule(chat.id, '*farewell*', { at: ann.now() + HOUR_MS })
    await (await ann.open(chat.id)).leave()
    await scene.openGroup('Present')
    await chooseUnderAttach('Scheduled messages')
    await page.see('roost-scheduled-row', 'not a member')
    await page.see('roost-scheduled-row :is(b, strong)', 'farewell')
    await page.click('roost-scheduled button', 'Delete')
    await page.click('.ask button', 'Delete')
    await page.seeNo('farewell')
    await scene.closeDialogs()
  })

  test('a reminder is unread until the notes are opened', async () => {
    await (await scene.openGroup('Chores')).send('water the fern')
    await page.press('water the fern', 'Remind me')
    await page.type('dialog input', Key.Enter)
    await page.seeNote('Reminder set:')
    const [item] = await scheduledIn(await ann.openDirect(ann.me.id))
    await chooseUnderAttach('Scheduled messages')
    await page.see('roost-scheduled button', 'Remind me now')
    await page.click('roost-scheduled button', 'Edit')
    await page.see('form.schedule', 'water the fern')
    await scene.closeDialogs()
    await ann.reschedule(item, { at: ann.now() })
    await page.seeInList('Reminder: water the fern', '[unread]')
    await page.press('water the fern', 'Save for later')
    await page.seeInList('Saved message', '[unread]')
    await scene.open('(you)')
    await page.see('roost-message:has(.reminder:not([hidden])):has(.unread:not([hidden]))', 'water the fern')
    await until(ann.conversations(), list => list.get(item.conversationId).readSeq > 0)
    await page.seeInList('Saved message', ':not([unread])')
  })

  test('without a connection, nothing is scheduled and the draft stays', async () => {
    const chat = await scene.openGroup('Flight')
    await page.type('textarea', 'after landing')
    await chooseUnderAttach('Send later')
    await scene.client('suspend')
    await page.click('.presets button', '1 hour')
    await page.see('dialog .error', 'No connection')
    await scene.closeDialogs()
    assert.deepEqual([await scene.field(), await scheduledIn(chat)], ['after landing', []])
  })

  test('the page has closed every chat that it has opened', () => scene.seeAllChatsClosed())
})

/** In the page: a node gets each scheduled message, but the page is told that it has not. */
async function loseResponses() {
  const { roost } = await import('/base/roost.js')
  const schedule = roost.schedule.bind(roost)
  roost.schedule = (...args) => schedule(...args).then(() => Promise.reject({ code: 'unreachable' }))
}

/** In the page: the device's clock is three days behind. */
function setClockBack() {
  const { now } = Date
  Date.now = () => now() - 3 * 86_400_000
}
