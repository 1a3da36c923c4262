import assert from 'node:assert/strict'
import { after, afterEach, before, describe, test } from 'node:test'
import { until } from '../../../Clients/JavaScript/test/support/clients.js'
import { setUpTeam } from '../../../Clients/JavaScript/test/support/teams.js'
import { Key } from './support/browser.js'
import { countFields, sources } from './support/fields.js'
import { isOfDeletedFeature } from './support/imports.js'
import { Scene, skip } from './support/scene.js'

/**
 * Each file that makes fields for writing, with their number. `dialog` is the module that shows them, and `click`
 * leads on to them. The others say what keeps their text.
 */
const FIELDS = {
  'conversation/dialogs/details.js': {
    count: 2, dialog: 'conversation/dialogs/details.js', click: ['summary', 'Group settings'],
  },
  'shell/dialogs/new-group.js': { count: 2, dialog: 'shell/dialogs/new-group.js' },
  'features/reports/report.js': { count: 1, dialog: 'features/reports/report.js' },
  'shell/dialogs/settings.js': { count: 2, dialog: 'shell/dialogs/settings.js' },
  'features/programs/credentials.js': {
    count: 1, dialog: 'conversation/dialogs/details.js', click: ['summary', 'Incoming webhooks'],
  },
  'shell/settings/status.js': { count: 1, dialog: 'shell/dialogs/settings.js', click: ['button', 'Set a status'] },
  'features/team/settings.js': { count: 1, dialog: 'features/team/page.js', click: ['summary', 'Name and logo'] },
  'features/team/setup.js': { count: 1, dialog: 'features/team/setup.js', click: ['button', 'Continue'] },
  'features/later/scheduled/edit.js': { count: 1, keptBy: 'its dialog; see scheduled.test.js' },
  'features/polls/new-poll.js': { count: 2, keptBy: 'a draft; see polls.test.js' },
  'shell/messenger.html': { count: 1, keptBy: 'a draft, or as an unfinished edit' },
  'index.html': { count: 2, keptBy: 'the sign-in, which holds updates back' },
  'shell/devices/claim.js': { count: 1, keptBy: 'insteadOfSignIn, which holds updates back' },
  'conversation/groups/deletion.js': { count: 1, keptBy: 'nothing, since it only repeats the name of the group' },
  'base/ui/dialog.js': { count: 1, keptBy: 'whoever calls field' },
  'conversation/groups/description.js': { count: 1, keptBy: 'whoever calls descriptionField' },
}

test('each field for writing is listed with what keeps its text', () => {
  const listed = Object.entries(FIELDS).filter(([path]) => !isOfDeletedFeature(path))
  assert.deepEqual(countFields(), Object.fromEntries(listed.map(([path, { count }]) => [path, count])))
})

test('each dialog is made by openDialog, which guards its fields, or is a question', () => {
  const makers = sources().filter(([, text]) => /[eE]lement\('dialog'|<dialog/.test(text)).map(([path]) => path)
  assert.deepEqual(makers.sort(), ['base/ui/ask.js', 'base/ui/dialog.js'])
})

describe('nothing that was typed is lost or sent twice', { skip, timeout: 600_000 }, () => {
  let scene, page, ann, bob, cem, own

  before(async () => {
    ;({ page, ann, bob, cem } = scene = await Scene.start(22_160))
    await setUpTeam(scene.cluster, { name: 'Acme', username: ann.me.username })
    own = await ann.createGroup({ name: 'Own', people: [bob.me.id] })
    await (await bob.open(own.id)).send('Hello')
    await page.beforeEachPage(() => {
      const working = fetch
      globalThis.fetch = async (url, options) => {
        if (!globalThis.failsWhen || (options?.method ?? 'GET') === 'GET') return working(url, options)
        if (globalThis.failsWhen === 'after') await working(url, options)
        return new Response('{"code":"internal"}', { status: 500 })
      }
    })
    await page.reload()
    await page.see('.team-bar', 'Acme')
    await scene.open('Own')
  })
  afterEach(() => failRequests(null).then(() => scene.closeDialogs()))
  after(() => scene?.stop())

  const showDialog = name => page.run(async (name, id) => {
    const chat = await (await import('/base/roost.js')).roost.open(id)
    const subject = { details: [chat], report: [chat.messages.at(-1)] }[/([\w-]+)\.js$/.exec(name)[1]] ?? []
    await (await import('/base/on-demand.js')).show(name, ...subject)
  }, name, own.id)
  const allowsReload = () => page.run(() =>
    ['beforeunload', 'roost-update'].every(type => dispatchEvent(new Event(type, { cancelable: true }))))
  const go = place => page.run(place => { location.hash = place }, place)
  const answer = async label => {
    await page.click('.ask button', label)
    await page.until(() => !$('.ask'))
  }
  /** Makes the page's requests that change something fail, `before` or `after` they have arrived. Null ends that. */
  const failRequests = when => page.run(when => { globalThis.failsWhen = when }, when)

  const WAYS_OUT = [
    () => page.typeBlindly(Key.Escape),
    () => page.click('dialog:last-of-type > header button'),
    () => page.run(() => history.back()),
    async () => {
      // Some dialogs ignore a click beside them.
      if (await page.run(() => $$('dialog').at(-1).closedBy === 'any')) await page.pressAt({ x: 5, y: 5 })
      else await page.typeBlindly(Key.Escape)
    },
  ]

  for (const [path, { count, dialog, click }] of Object.entries(FIELDS).filter(([, { dialog }]) => dialog)) {
    test(`the fields of ${path} outlast each way out, a change from elsewhere and a failure`, async () => {
      await showDialog(dialog)
      if (click) await page.click(`dialog ${click[0]}`, click[1])
      await page.until(count => {
        const fields = [...$$('dialog').at(-1).querySelectorAll('input, textarea')]
          .filter(field => field.type.startsWith('text') && field.checkVisibility())
        fields.forEach((field, index) => { field.dataset.typed = index })
        return fields.length === count
      }, count)
      assert.ok(await allowsReload())
      for (let index = 0; index < count; index++) {
        await page.type(`dialog:last-of-type [data-typed="${index}"]`, 'ж山')
      }
      assert.equal(await allowsReload(), false)
      for (const leave of WAYS_OUT) {
        await leave()
        await answer('Cancel')
      }
      await Promise.all([ann.updateProfile({ about: path }), ann.team.update({ name: path }), own.setDescription(path)])
      await page.until(async (path, id) => {
        const { roost } = await import('/base/roost.js')
        return [roost.me.about, roost.conversations().get(id).description, document.title].every(t => t?.includes(path))
      }, path, own.id)
      await failRequests('before')
      await page.click('dialog:last-of-type form:has([data-typed]) .primary')
      // A panel leaves the rest of the page in use, so its notes stand at the edge of the chat.
      await page.see('dialog:last-of-type [role=alert]:not(:empty), #app:has(> dialog) ~ [role=alert]')
      const countKept = () => page.run(() => $$('[data-typed]').filter(({ value }) => value.includes('ж山')).length)
      assert.equal(await countKept(), count)
      await page.click('dialog:last-of-type > header button')
      await answer('Discard')
      await page.until(() => !$('[data-typed]'))
      assert.ok(await allowsReload())
    })
  }

  test('a folded section keeps its text, a saved form closes at once, and deleting comes last', async () => {
    await showDialog('conversation/dialogs/details.js')
    await page.click('summary', 'Group settings')
    await page.type('dialog textarea', ' and more')
    await page.run(() => new Promise(resolve => {
      const section = $('details[open]')
      section.addEventListener('toggle', resolve)
      section.open = false
    }).then(() => {}))
    await page.type('details:has(.editor) > summary', Key.Enter)
    await page.click('.editor .primary')
    await page.seeNote('Saved')
    await until(own, () => own.conversation.description.endsWith('and more'))
    const text = await page.run(() => $('dialog').innerText)
    assert.match(text, new RegExp(`${bob.me.username}.*Leave group\\s+Delete group`, 's'))
    await page.click('dialog > header button')
    await page.until(() => !$('dialog'))
  })

  test('after a lost response, creating again gives one group, with what was changed since', async () => {
    await showDialog('shell/dialogs/new-group.js')
    await page.type('dialog [name=name]', 'Once')
    await failRequests('after')
    await page.run(() => [1, 2].forEach(() => $('dialog form').requestSubmit()))
    await page.see('dialog .notice')
    await failRequests(null)
    await page.type('dialog [name=name]', ` only${Key.Enter}`)
    await page.see('dialog h2', 'Invite to Once only')
    const titles = () => ann.conversations().items.map(({ title }) => title).filter(title => title.startsWith('Once'))
    await until(ann.conversations(), () => titles().includes('Once only'))
    assert.deepEqual(titles(), ['Once only'])
  })

  test('an edit outlasts Escape, other edits, a closed thread, a reload and the deletion of its message', async () => {
    const chat = await scene.openGroup('Edits')
    const first = await scene.say(chat, 'first')
    await scene.say(chat, 'second')
    await scene.press('first', 'Edit')
    await page.type('textarea', ` changed${Key.Escape}`)
    await answer('Cancel')
    await scene.press('second', 'Edit')
    await answer('Cancel')
    const root = await chat.send('Root')
    const mine = await ann.open(chat.id)
    await mine.send({ text: 'in the thread', thread: root.seq })
    await go(`${chat.id}/${root.seq}`)
    await scene.press('in the thread', 'Edit')
    await page.type('roost-thread textarea', ' too')
    await go(own.id)
    await page.see('roost-view header', 'Own')
    assert.ok(await allowsReload())
    await page.reload()
    await page.see('roost-view header', 'Own')
    await go(`${chat.id}/${root.seq}`)
    await page.until(() => $('roost-thread textarea')?.value === 'in the thread too')
    await page.type('roost-thread textarea', Key.Escape)
    await answer('Discard')
    await go(chat.id)
    await page.see('[data-part=about]', 'Edit message')
    await mine.delete(mine.messages.find(({ id }) => id === first.id))
    await page.seeNote('Your text is now a draft')
    assert.ok(await allowsReload())
    await page.reload()
    await page.until(() => $('textarea')?.value === 'first changed')
  })

  test('a stored edit is sent after a reload, and one that could not be stored holds a reload back', async () => {
    const chat = await scene.openGroup('Stored')
    const storedEdits = () => page.run(() => Object.keys(localStorage).filter(key => key.includes('roost-edit-')))
    await scene.say(chat, 'before')
    await scene.press('before', 'Edit')
    await page.type('textarea', ' and after')
    await page.reload()
    await page.until(() => $('textarea')?.value === 'before and after')
    await page.run(() => {
      const { setItem } = Storage.prototype
      Storage.prototype.setItem = () => { throw new DOMException('full', 'QuotaExceededError') }
      globalThis.makeRoom = () => { Storage.prototype.setItem = setItem }
    })
    await page.type('textarea', '!')
    assert.equal(await page.run(() => dispatchEvent(new Event('beforeunload', { cancelable: true }))), false)
    await page.run(() => globalThis.makeRoom())
    await page.click('[data-part=send]')
    await until(chat, () => chat.messages.at(-1).editedAt)
    assert.deepEqual(chat.messages.map(({ text }) => text), ['before and after!'])
    assert.deepEqual(await storedEdits(), [])
  })

  test('a reply mentions the person it quotes: edited, with a file, in a thread and scheduled', async () => {
    const chat = await scene.openGroup('Replies')
    const question = await chat.send('Who comes?')
    const quoted = [bob.me.id]
    await scene.press('Who comes?', 'Reply')
    assert.deepEqual((await scene.say(chat, `@${bob.me.username} me`)).mentions, quoted)
    await scene.press(' me', 'Edit')
    await page.run(() => { $('textarea').value = '' })
    await page.send('Count on Ann')
    await until(chat, () => chat.messages.at(-1).editedAt)
    assert.deepEqual(chat.messages.at(-1).mentions, quoted)

    await scene.press('Count on Ann', 'Reply')
    assert.deepEqual((await scene.say(chat, 'To myself')).mentions, [])

    await scene.press('Who comes?', 'Reply')
    await scene.drop('list.txt', 'text/plain', Buffer.from('Ann'))
    await page.see('roost-composer', 'list.txt')
    assert.deepEqual((await scene.say(chat, '')).mentions, quoted)

    await scene.press('Who comes?', 'Reply')
    await page.type('textarea', 'Later')
    await page.click('[data-part=attach]')
    await page.click('.menu button', 'Send later')
    await page.click('.presets button')
    await page.seeNote('Scheduled')
    assert.deepEqual((await ann.scheduled())[0].mentions, quoted)

    const cems = await cem.open(chat.id)
    await cems.send({ text: 'Not sure', thread: question.seq })
    await cems.leave()
    await go(`${chat.id}/${question.seq}`)
    await scene.press('Not sure', 'Reply')
    await page.type('roost-thread textarea', 'A pity')
    await page.click('roost-thread [data-part=send]')
    const thread = await chat.thread(question.seq)
    await until(thread, () => thread.messages.at(-1).text === 'A pity')
    assert.deepEqual(thread.messages.at(-1).mentions, [cem.me.id])
    await go('')
  })

  test('Enter in the search opens a new person with an empty draft', async () => {
    await scene.search(cem.me.username)
    await page.see('roost-results .result', cem.me.username)
    await page.typeBlindly(Key.Enter)
    await page.see('roost-view header', cem.me.username)
    assert.equal(await scene.field(), '')
  })

  test('a colleague with a guest link joins an open group, and learns whom to ask for a private one', async () => {
    await ann.team.update({ membersInvite: true })
    for (const visibility of ['private', 'open']) {
      const group = await bob.createGroup({ name: `For ${visibility} guests`, people: [], visibility })
      const { code } = await bob.team.invites.create({ conversationIds: [group.id], guest: true })
      await go(`invite=${code}`)
      await page.see('dialog .invitation', `For ${visibility} guests`)
      if (visibility === 'open') break
      await page.see('dialog', 'Ask the person who sent it')
      await page.click('dialog > header button')
      await page.until(() => !$('dialog') && !location.hash)
    }
    await page.click('dialog .primary', 'Join')
    await page.see('roost-view header', 'For open guests')
  })
})
