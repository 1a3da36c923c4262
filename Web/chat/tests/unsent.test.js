import assert from 'node:assert/strict'
import { Buffer } from 'node:buffer'
import { readdirSync, readFileSync } from 'node:fs'
import { after, before, describe, test } from 'node:test'
import { until } from '../../../Clients/JavaScript/test/support/clients.js'
import { barriers, skip as noAxe } from './support/axe.js'
import { Key } from './support/browser.js'
import { isOfDeletedFeature } from './support/imports.js'
import { Scene, skip } from './support/scene.js'
import { expireToken } from './support/storage.js'

const PASSWORD = 'correct horse battery'

/** The calls that can drop something unsent, or keep it from being sent. */
const DROPPING = new RegExp([
  /\broost\.(logout|deleteAccount|removeDevice|login|register|finishLogin|block|unschedule)\(/,
  /\.(leave|deleteGroup|discard)\(/,
  /\bclaim\.(finish)\(/,
  /(?<!function )\b(dropDraft|dropEdit|forgetDrafts|forgetAccount)\(/,
].map(({ source }) => source).join('|'), 'g')

/** For each file with such calls: what it has to ask or warn with, or else in words why nothing is lost unasked. */
const GUARDS = {
  'app.js forgetAccount': 'the sign-in has ended already',
  'conversation/chat-view.js dropDraft': 'the group has been deleted',
  'conversation/conversation-menu.js block': /unsentWarning\(/,
  'conversation/composer/message-composer.js dropDraft': 'the draft is sent, or moves to another key',
  'conversation/composer/message-editor.js dropEdit': /ask\(t\('Discard what you have typed/,
  'conversation/message/message-menu.js discard': /ask\(t\('Delete this message/,
  'conversation/composer/notices.js dropDraft': /await ask\(/,
  'conversation/composer/unfinished-edits.js dropEdit': 'the edit changes nothing, or becomes a draft',
  'shell/devices/claim.js finish': /whoWouldLose\(/,
  'shell/devices/list.js removeDevice': /Its drafts and unsent messages are deleted[^]*mayDropUnsent\(/,
  'shell/settings/account.js deleteAccount': /mayDropUnsent\(/,
  'shell/settings/account.js forgetAccount': /mayDropUnsent\(/,
  'shell/settings/account.js logout': /mayDropUnsent\(/,
  'conversation/dialogs/details.js leave': /unsentWarning\(/,
  'conversation/dialogs/forward.js discard': 'the refused copies are sent again',
  'element.js forgetAccount': 'a node has ended the sign-in',
  'conversation/forget-account.js forgetAccount': 'somebody else has signed in already',
  'conversation/forget-account.js forgetDrafts': 'its callers are listed here',
  'conversation/groups/deletion.js deleteGroup': /unsentWarning\(/,
  'shell/messenger.js dropDraft': 'the group has been deleted',
  'shell/sign-in/provider-login.js finishLogin': 'the sign-in page warns above the buttons of the providers',
  'features/later/scheduled/edit.js dropEdit': /DISCARDED/,
  'features/later/scheduled/row.js dropEdit': /await ask\(/,
  'features/later/scheduled/row.js unschedule': /await ask\(/,
  'features/later/scheduled/send-later.js dropDraft': 'a node has the draft',
  'features/later/scheduled/send-later.js unschedule': 'the same draft is sent at once',
  'features/later/scheduled/unfinished.js dropEdit': 'the edit becomes a draft',
  'shell/second-factor/sign-in.js login': 'the sign-in form has asked before the code',
  'shell/sign-in/sign-in.js login': /whoWouldLose\(username\)/,
  'shell/sign-in/sign-in.js register': /whoWouldLose\(username\)/,
  'features/threads/panel.js dropDraft': 'the draft moves to the chat',
}

test('every call that can drop something unsent is guarded', () => {
  const folder = new URL('..', import.meta.url)
  const read = name => readFileSync(new URL(name, folder), 'utf8')
  const calls = readdirSync(folder, { recursive: true })
    .filter(name => name.endsWith('.js') && !name.startsWith('tests'))
    .flatMap(name => [...read(name).matchAll(DROPPING)].map(([, ...names]) => `${name} ${names.find(Boolean)}`))
  const guards = Object.entries(GUARDS).filter(([call]) => !isOfDeletedFeature(call))
  assert.deepEqual([...new Set(calls)].sort(), guards.map(([call]) => call).sort())
  for (const [call, guard] of guards) {
    if (guard instanceof RegExp) assert.ok(guard.test(read(call.split(' ')[0])), call)
  }
})

describe('what is unsent', { skip, timeout: 600_000 }, () => {
  let scene, page, ann, bob

  before(async () => ({ page, ann, bob } = scene = await Scene.start(23_620)))
  after(() => scene?.stop())

  async function pressSignOut() {
    await page.showList()
    await page.click('[data-show=settings]')
    await page.click('dialog > button', 'Sign out')
  }

  /** Presses **Sign out**, expects exactly these lines in the question, and cancels. */
  async function seeQuestion(...lines) {
    await pressSignOut()
    await page.see('.ask', 'This deletes what you have not sent yet.')
    assert.deepEqual(await page.run(() => $$('.ask li').map(item => item.textContent)), lines)
    if (!noAxe) assert.deepEqual(await barriers(page), [])
    await page.click('.ask button', 'Cancel')
    await scene.closeDialogs()
  }

  const clearField = () => page.run(() => {
    $('textarea').value = ''
    $('textarea').dispatchEvent(new Event('input', { bubbles: true }))
  })
  const allSent = () => page.until(async () => (await import('/base/roost.js')).roost.pending === 0)

  const WAITING = {
    'a message': () => page.send('from the tunnel'),
    'an upload': () => scene.drop('map.txt', 'text/plain', Buffer.from('north')).then(() => page.send('')),
    'a change': () => page.run(async () => {
      const chat = $('roost-messages').chat
      chat.react(chat.messages[0], '👍')
    }),
  }
  for (const [kind, act] of Object.entries(WAITING)) {
    test(`Sign out asks while ${kind} waits, which is sent after Cancel`, async () => {
      const chat = await scene.openGroup(`With ${kind}`)
      await chat.send('hello')
      await page.see('roost-message', 'hello')
      await scene.client('suspend')
      await act()
      await page.until(async () => (await import('/base/roost.js')).roost.pending === 1)
      await seeQuestion('Waiting to be sent: 1')
      await scene.client('resume')
      await until(chat, () => chat.messages.length === 2 || chat.messages[0].reactions.length > 0)
      await allSent()
    })
  }

  test('Sign out asks about a message that was refused', async () => {
    const chat = await scene.openGroup('Strict')
    await scene.client('suspend')
    await page.send('too late')
    await chat.silence(ann.me.id)
    await scene.client('resume')
    await page.see('roost-message [data-state=failed]')
    await seeQuestion('Could not be sent: 1')
    await page.run(async id => {
      const chat = await (await import('/base/roost.js')).roost.open(id)
      chat.discard(chat.messages.at(-1))
      chat.close()
    }, chat.id)
    await allSent()
  })

  test('Sign out asks about a draft with only a file, an unfinished edit, and what another tab holds', async () => {
    await scene.openGroup('Files')
    await scene.drop('map.txt', 'text/plain', Buffer.from('north'))
    await scene.say(await scene.openGroup('Edits'), 'first try')
    await page.press('first try', 'Edit')
    await page.type('textarea', ' again')
    await page.until(() => Object.keys(localStorage).some(key => key.startsWith('roost-edit-')))
    await page.showList()
    await page.click('[data-show=settings]')
    await page.type('dialog [name=name]', 'Ann Lee')
    await page.inAnotherTab(async () => {
      await page.visit(scene.cluster.urls[0])
      await seeQuestion('Drafts: 2', 'Something may be unfinished in this or another tab')
    })
    await scene.closeDialogs()
  })

  test('deleting the account asks too, and leaving a group warns', async () => {
    await page.showList()
    await page.click('[data-show=settings]')
    await page.click('summary', 'Delete account')
    await page.type('.final [name=password]', PASSWORD + Key.Enter)
    await page.see('.ask', 'Drafts: 2')
    await page.click('.ask button', 'Cancel')
    await scene.closeDialogs()
    await scene.open('Files')
    await page.run(async () =>
      void await (await import('/base/on-demand.js')).show('conversation/dialogs/details.js', $('roost-messages').chat))
    await page.click('dialog button', 'Leave')
    await page.see('.ask', 'will not be sent')
    await page.click('.ask button', 'Cancel')
    await scene.closeDialogs()
  })

  test('no draft loses its files, however many there are', async () => {
    const kept = await page.run(async () => {
      const { draftOf, dropDraft, keepDraft } = await import('/conversation/drafts.js')
      const keys = Array.from({ length: 60 }, (_, index) => `many${index}`)
      for (const key of keys) keepDraft(key, { files: [new File(['x'], 'x.txt')] })
      const count = keys.filter(key => draftOf(key).files.length).length
      keys.forEach(dropDraft)
      return count
    })
    assert.equal(kept, 60)
  })

  test('the browser is asked to keep the store: Firefox once, when a message waits', async context => {
    const calls = () => page.run(() => Number(sessionStorage.persistCalls ?? 0))
    const reload = async () => {
      await page.reload()
      await page.until(async () => (await import('/base/roost.js')).roost?.status === 'online')
      await page.see('textarea')
    }
    const chat = await scene.openGroup('Storage')
    context.after(await page.beforeEachPage(refuseToPersist))
    await page.run(() => { sessionStorage.browser = 'Chrome/140' })
    await reload()
    for (const text of ['one', 'two']) await scene.say(chat, text)
    assert.equal(await calls(), 1)
    await page.run(() => { sessionStorage.browser = 'Firefox/140' })
    await reload()
    await scene.say(chat, 'three')
    assert.equal(await calls(), 1)
    for (const text of ['four', 'five']) {
      await scene.client('suspend')
      await page.send(text)
      await page.see('roost-message [data-state=sending]')
      if (text === 'four') await page.seeNote('Allow your browser to keep it')
      await scene.client('resume')
      await allSent()
      assert.equal(await calls(), 2)
      await reload()
    }
  })

  test('after an expiry, somebody else is asked before the drafts go, and their owner is not', async () => {
    const expire = async () => {
      await page.run(expireToken)
      await page.reload()
      await page.reach('sign-in', `${ann.me.username} has drafts or unsent messages here`)
    }
    await expire()
    await page.type('[name=username]', bob.me.username)
    await page.type('[name=password]', PASSWORD + Key.Enter)
    await page.click('sign-in section button', 'Cancel')
    await page.reload()
    await scene.signIn()
    await seeQuestion('Drafts: 2')
    await expire()
    await page.type('[name=username]', bob.me.username)
    await page.type('[name=password]', PASSWORD + Key.Enter)
    await page.click('sign-in section button', 'Switch accounts')
    await page.see('#app')
  })

  test('Sign out does not ask if nothing is unsent', async () => {
    await scene.open('Storage')
    await page.type('textarea', 'never mind')
    await clearField()
    await pressSignOut()
    await page.reach('sign-in')
    assert.ok(await page.run(() => $('[data-part=unsent]').hidden))
  })
})

/** In the page: the browser that `sessionStorage` names refuses to keep the store, and counts the requests. */
function refuseToPersist() {
  Object.defineProperty(navigator, 'userAgent', { value: sessionStorage.browser })
  navigator.storage.persisted = async () => false
  navigator.storage.persist = async () => {
    sessionStorage.persistCalls = Number(sessionStorage.persistCalls ?? 0) + 1
    return false
  }
}
