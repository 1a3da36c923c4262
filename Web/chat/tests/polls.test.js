import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { until } from '../../../Clients/JavaScript/test/support/clients.js'
import { barriers, skip as noAxe } from './support/axe.js'
import { Key } from './support/browser.js'
import { Scene, skip } from './support/scene.js'

describe('polls', { skip, timeout: 600_000 }, () => {
  let scene, page

  before(async () => ({ page } = scene = await Scene.start(22_830)))
  after(() => scene?.stop())

  const isAccessible = async () => noAxe || assert.deepEqual(await barriers(page), [])
  const ask = (chat, multiple = false) =>
    chat.send({ text: 'Where to?', poll: { options: ['Lake', 'Hills'], multiple } })
  const counted = (chat, ...counts) => until(chat, () => `${chat.messages.at(-1)?.poll.counts}` === `${counts}`)
  /** Waits until the page shows these counts, with a tick behind each of the user's own choices. */
  const shows = (...wanted) => page.until(wanted => wanted === $$('.poll label')
    .map(row => row.querySelector('[aria-hidden]').textContent + (row.control.checked ? '✓' : '')).join(), `${wanted}`)

  async function offersEdit() {
    await page.see('roost-message [data-state]:not([data-state=sending])')
    await page.openMenu('Where to?')
    const entries = await page.run(menu => menu.innerText, await page.see('.menu', 'Close poll'))
    await page.type('.menu button', Key.Escape)
    return entries.includes('Edit')
  }

  async function openDialog() {
    await page.click('[data-part=attach]')
    await page.click('.menu button', 'Poll')
  }

  test('the dialog says what is wrong, keeps what is typed, and sends a poll that its sender can close', async () => {
    const chat = await scene.openGroup('Asking')
    await openDialog()
    await page.type('.new-poll input', `${Key.Enter}<b>Lake</b>${Key.Enter}<b>Lake</b> `)
    await page.see('.new-poll .error', 'The poll has this option already.')
    await page.click('.new-poll .primary')
    await page.see('.new-poll input:focus[aria-invalid=true]')
    await page.see('.new-poll .error', 'Write a question.')
    await isAccessible()
    await scene.closeDialogs()
    await openDialog()
    await page.type('[aria-label="Option 2"]', 'side')
    await page.type('.new-poll input', 'Where to?')
    await page.click('.new-poll .option')
    await page.type('[aria-label="Option 3"]', `山${Key.Enter}${Key.Enter}`)
    await counted(chat, 0, 0, 0)
    const { text, poll } = chat.messages.at(-1)
    assert.deepEqual([text, poll.options, poll.multiple], ['Where to?', ['<b>Lake</b>', '<b>Lake</b> side', '山'], true])
    await page.seeInList('📊 Where to?')
    assert.equal(await offersEdit(), true)
    await page.click('.poll label', '<b>Lake</b>')
    await page.click('.poll label', '山')
    await counted(chat, 1, 0, 1)
    assert.equal(await offersEdit(), false)
    await page.type('textarea', Key.ArrowUp)
    assert.equal(await scene.field(), '')
    await scene.press('Where to?', 'Close poll')
    await page.click('.ask button', 'Close poll')
    await until(chat, () => chat.messages.at(-1).poll.closed)
    await page.click('.poll.ended label', 'side')
    await page.seeNote('This poll is closed.')
    await shows('1✓', 0, '1✓')
  })

  test('a vote is changed and taken back by keyboard, and the focus outlives the votes of others', async () => {
    const chat = await scene.openGroup('Voting')
    const poll = await ask(chat)
    await page.type('.poll input', Key.ArrowDown)
    await chat.vote(poll, [0])
    await shows(1, 0)
    await page.type('.poll input:focus', ' ')
    await counted(chat, 1, 1)
    await page.click('.poll label', 'Lake')
    await counted(chat, 2, 0)
    await shows('2✓', 0)
    await isAccessible()
    // After a click, a space is text until the user has moved by keyboard again.
    await page.type('.poll input:focus', `${Key.ArrowDown}${Key.ArrowUp} `)
    await counted(chat, 1, 0)
    await page.click('.poll button', 'Show 1 vote')
    await page.see('.votes section:first-of-type', scene.bob.me.name)
    await chat.vote(poll, [1])
    await page.see('.votes section:last-of-type', scene.bob.me.name)
    await chat.delete(poll)
    await page.seeNo('Hills')
  })

  test('a vote without a connection shows at once, and is undone if the poll has closed meanwhile', async () => {
    const chat = await scene.openGroup('Late')
    const poll = await ask(chat)
    await shows(0, 0)
    await scene.client('close')
    await page.click('.poll label', 'Hills')
    await shows(0, '1✓')
    await page.see('.poll', 'Waiting to be sent')
    await chat.closePoll(poll)
    await scene.client('connect')
    await page.seeNote('Your vote was not counted. This poll is closed.')
    await shows(0, 0)
  })

  test('a vote without a connection is undone if the question has changed meanwhile', async () => {
    const chat = await scene.openGroup('Changed')
    const poll = await ask(chat)
    await shows(0, 0)
    await scene.client('close')
    await page.click('.poll label', 'Hills')
    await page.see('.poll', 'Waiting to be sent')
    await chat.edit(poll, 'Where not to?')
    await scene.client('connect')
    await page.seeNote('Your vote was not counted. The question has changed.')
    await shows(0, 0)
  })

  test('somebody who is silenced is told why they cannot vote', async () => {
    const chat = await scene.openGroup('Quiet')
    await ask(chat, true)
    await chat.silence(scene.ann.me.id)
    await page.see('.poll', 'You are silenced here.')
    await page.click('.poll label', 'Lake')
    await page.seeNote('You are silenced here.')
    await shows(0, 0)
  })
})
