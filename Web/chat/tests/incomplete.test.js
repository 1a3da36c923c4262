import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { Scene, skip } from './support/scene.js'

describe('a result that is not whole says so', { skip, timeout: 600_000 }, () => {
  let scene, page, chat

  before(async () => {
    ;({ page } = scene = await Scene.start(23_630))
    chat = await scene.openGroup('Garden')
    await page.beforeEachPage(changeResponses)
  })
  after(() => scene?.stop())

  /** From the next load of the page on, the responses to these paths get other fields. */
  async function respondWith(changes) {
    await page.run(changes => { sessionStorage.changes = JSON.stringify(changes) }, changes)
    await page.reload()
    await page.until(async () => (await import('/base/roost.js')).roost?.status === 'online')
  }

  test('the search follows the cursor of empty pages, and tells of chats and groups that it lacks', async () => {
    await chat.send('tulips')
    await respondWith({ search: { incomplete: true }, directory: { incomplete: true }, emptyPages: 3 })
    await scene.search('tulips')
    await page.see('roost-results .result', 'tulips')
    await page.see('roost-results', 'Some chats cannot be searched right now.')
    await page.see('roost-results', 'Some groups cannot be listed right now.')
    assert.ok(await page.run(async () => (await (await import('/base/roost.js')).roost.search('tulips')).incomplete))
  })

  test('the list of chats tells that it lacks some, until it has them', async () => {
    await page.run(async () => {
      const { roost } = await import('/base/roost.js')
      await roost.logout()
    }).catch(() => {})
    await page.reach('sign-in')
    await page.run(() => { sessionStorage.changes = JSON.stringify({ conversations: { incomplete: true } }) })
    await scene.signIn()
    await page.see('roost-conversations', 'Some chats cannot be listed right now.')
    await page.run(() => { sessionStorage.changes = '{}' })
    await page.seeNo('Some chats cannot be listed right now.')
  })

  test('every mention is checked against longer names, also where a search is full', async () => {
    const mentioned = await page.run(async () => {
      const [{ roost }, { learnOutsiders, withOutsiders }, { EVERYBODY, mentionsIn }] =
        await Promise.all([import('/base/roost.js'), import('/conversation/composer/outsiders.js'),
          import('/base/text/mentions.js')])
      const person = name => ({ id: name, name, username: name.replace(' ', '.') })
      const members = ['al', 'bo', 'cy', 'di', 'ed', 'flo', 'gus'].map(person)
      const crowd = Array.from({ length: 60 }, (_, index) => `gus La${index}`)
      const outsiders = [...crowd, 'flo Lee', 'gus Lee'].map(person)
      roost.findPeople = async (query, { limit }) =>
        outsiders.filter(({ name }) => name.startsWith(query)).slice(0, limit)
      const [text, people] = [members.map(({ name }) => `@${name} Lee`).join(' '), [...members, EVERYBODY]]
      await learnOutsiders(text, people)
      delete roost.findPeople
      return mentionsIn(text, withOutsiders(text, people))
    })
    assert.deepEqual(mentioned, ['al', 'bo', 'cy', 'di', 'ed'])
  })

  test('a text that names more people than can be mentioned says so', async () => {
    await page.run(async () => {
      const members = Array.from({ length: 51 }, (_, id) => ({ id: `${id}`, name: `n${id}`, username: `n${id}` }))
      const chat = { conversation: { type: 'group', memberCount: members.length }, members, messages: [] }
      const text = members.map(({ name }) => `@${name}`).join(', ')
      await (await import('/conversation/composer/outgoing.js')).mentionsFor(chat, text, null)
    })
    await page.seeNote('Only the first 50 people are mentioned')
  })

  test('Later says that it lacks older notes, also after one is removed', async () => {
    const notes = await scene.ann.openDirect(scene.ann.me.id)
    const save = seq => notes.send({ text: 'note', meta: { saved: { conversation_id: chat.id, seq } } })
    const saved = await Promise.all(Array.from({ length: 501 }, () => save(chat.messages[0].seq)))
    await page.until(async seq =>
      (await import('/features/later/state.js')).later().notes.some(note => note.seq === seq), saved.at(-1).seq)
    await notes.delete(saved.at(-1))
    await page.until(async () => (await import('/features/later/state.js')).later().notes.length === 499)
    await page.run(async () => void await (await import('/base/on-demand.js')).show('features/later/dialog.js'))
    await page.see('roost-scheduled', 'Older ones are in your notes to yourself.')
    await page.see('roost-scheduled [value=saved]', '1+')
  })
})

/** In the page: adds the fields in `sessionStorage.changes` to responses, and begins each search with empty pages. */
function changeResponses() {
  const { fetch } = globalThis
  globalThis.fetch = async (address, options) => {
    const url = new URL(address, location.href)
    const { emptyPages = 0, ...changes } = JSON.parse(sessionStorage.changes ?? '{}')
    const name = url.pathname.slice('/api/'.length)
    if (!changes[name]) return fetch(address, options)
    const skipped = Number(url.searchParams.get('cursor'))
    if (name === 'search' && skipped < emptyPages) return Response.json({ messages: [], next_cursor: `${skipped + 1}` })
    url.searchParams.delete('cursor')
    return Response.json({ ...await (await fetch(url, options)).json(), ...changes[name] })
  }
  // The list's first page comes with the session's overview.
  globalThis.WebSocket = class extends WebSocket {
    set onmessage(take) {
      super.onmessage = take && (({ data }) => {
        const frame = JSON.parse(data)
        if (frame.list) Object.assign(frame.list, JSON.parse(sessionStorage.changes ?? '{}').conversations)
        take({ data: JSON.stringify(frame) })
      })
    }
  }
}
