import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { after, before, describe, test } from 'node:test'
import { signUp, until } from '../../../Clients/JavaScript/test/support/clients.js'
import { Cluster } from '../../../Clients/JavaScript/test/support/cluster.js'
import { barriers, skip as noAxe } from './support/axe.js'
import { Browser, Key } from './support/browser.js'
import { skip } from './support/scene.js'

/** A page that does what it can to disturb the element. */
const PAGE = `<!doctype html><html lang="en"><title>Shop</title><link rel="icon" href="data:,">
  <meta name="viewport" content="width=device-width">
  <link rel="stylesheet" href="shop.css"><script src="shop.js"></script>
  <main><input aria-label="Coupon" autofocus></main>`
const STYLES = `html { font-size: 62.5% }
  * { font: italic 30px/3 serif; letter-spacing: 4px; text-transform: uppercase; --text: red; --size: 99px }
  .tall { height: 200vh } .closed { visibility: hidden } .drawer { position: fixed; inset: 0; translate: 100% }
  .brand { --roost-accent: rgb(120, 0, 60) } .brand::part(header) { opacity: 0.99 }`
const SCRIPT = `customElements.define('user-avatar', class extends HTMLElement {})
  window.keys = []
  addEventListener('keydown', ({ key }) => keys.push(key))`

describe('the element in a page of another origin', { skip, timeout: 600_000 }, () => {
  let cluster, shop, page, ann, bob, team
  const tokens = {}

  before(async () => {
    cluster = await Cluster.start(22_950, { config: { partitions: 4 } })
    ;[ann, bob] = await Promise.all(['ann', 'bob'].map(name => signUp(cluster.urls, name)))
    for (const [name, client] of Object.entries({ ann, bob })) {
      await client.connect()
      const body = JSON.stringify({ username: client.me.username, password: 'correct horse battery' })
      tokens[name] = (await (await fetch(`${cluster.urls[0]}/api/login`, { method: 'POST', body })).json()).access_token
    }
    team = await bob.createGroup({ name: 'Team', people: [ann.me.id] })
    const nodes = cluster.urls.flatMap(url => [url, url.replace('http', 'ws')]).join(' ')
    const policy = `default-src 'self'; script-src 'self' ${cluster.urls[0]}; connect-src ${nodes}; ` +
      `img-src ${nodes} blob: data:; worker-src ${cluster.urls[0]} blob:; require-trusted-types-for 'script'`
    shop = createServer(({ url }, response) => {
      const [type, body] = { '/shop.css': ['css', STYLES], '/shop.js': ['javascript', SCRIPT] }[url] ?? ['html', PAGE]
      response.writeHead(200, { 'content-type': `text/${type}`, 'content-security-policy': policy }).end(body)
    })
    await once(shop.listen(0, '127.0.0.1'), 'listening')
    page = await Browser.open(`http://localhost:${shop.address().port}/`)
  })

  after(async () => {
    await Promise.all([page?.close(), ann?.close(), bob?.close()])
    shop?.close()
    await cluster?.stop()
  })

  /** Replaces the page's elements, as a framework does when it renders. The first time, the script comes after them. */
  const show = (token, ...attributes) => page.run(async (token, attributes, script) => {
    for (const old of $$('main > :not(input)')) old.remove()
    $('main').append(...attributes.map((each, index) => {
      const chat = document.createElement('roost-chat')
      for (const [name, value] of Object.entries(each)) chat.setAttribute(name, value)
      return Object.assign(chat, index ? {} : { getToken: () => token })
    }))
    await import(script)
  }, token, attributes, `${cluster.urls[0]}/element.js`)
  const say = async (text, chat) => {
    await page.send(text)
    await until(chat, () => chat.messages.at(-1)?.text === text)
  }

  test('is a whole chat, and leaves the address, the title, the focus and the keys of the page alone', async () => {
    await show(tokens.ann, { conversation: team.id })
    await page.see('roost-view header', 'Team')
    assert.equal(await page.run(() => document.activeElement.localName), 'input')
    await say('a/b', team)
    await team.send('*welcome*')
    await page.see('roost-message b', 'welcome')
    await team.send({ type: 'markdown', text: '# Caf&eacute;' })
    await page.see('.markdown h3', 'Café')
    await team.send('```js\nconst a = 1\n```')
    await page.see('.code-keyword', 'const')
    await page.click('[data-part=about]')
    await page.click('dialog :has(> [aria-label=Close])')
    const state = await page.run(() => [location.hash, history.state, document.title, keys, $('#sidebar').offsetWidth])
    assert.deepEqual(state, ['', null, 'Shop', [], 0])
    assert.deepEqual(await page.complaints(), [])
  })

  test('takes nothing from the styles of the page but its properties and parts', async () => {
    const look = () => page.run(() => {
      const { fontSize, fontStyle, letterSpacing, textTransform, color } = getComputedStyle($('.bubble'))
      return {
        text: [fontSize, fontStyle, letterSpacing, textTransform, $('roost-view roost-avatar').offsetWidth], color,
        accent: getComputedStyle($('[data-state]')).color, opacity: getComputedStyle($('roost-view header')).opacity,
      }
    })
    team.markRead()
    await page.see('[data-state=read]')
    const plain = await look()
    assert.deepEqual(plain.text, ['15px', 'normal', 'normal', 'none', 40])
    await page.run(() => $('roost-chat').classList.add('brand'))
    assert.deepEqual(await look(), { ...plain, accent: 'rgb(120, 0, 60)', opacity: '0.99' })
    await page.run(() => $('roost-chat').setAttribute('theme', 'dark'))
    assert.notEqual((await look()).color, plain.color)
  })

  test("the user chooses a theme and a language, unless the element's attributes do", async () => {
    const scheme = () => page.run(() => getComputedStyle($('#frame')).colorScheme)
    await show(tokens.ann, { lang: 'en' })
    await page.click('[data-show=settings]')
    await page.click('summary', 'Language and theme')
    await page.type('details[open] select', 'Dark')
    assert.deepEqual([await scheme(), await page.run(() => $$('details[open] select').length)], ['dark', 2])
    await page.run(() => $('roost-chat').setAttribute('theme', 'light'))
    assert.equal(await scheme(), 'light')
    await page.run(() => localStorage.removeItem('roost.theme'))
  })

  test('two share a client, and one goes on when the other leaves their conversation', async () => {
    await show(tokens.ann, { conversation: team.id }, {})
    await page.run(() => $$('roost-chat')[1].scrollIntoView())
    await page.click('roost-conversation a', 'Team')
    await page.until(() => $$('roost-view:not([hidden])').length === 2)
    assert.ok(await page.run(() => new Set($$('roost-chat').map(({ client }) => client)).size === 1))
    await page.run(() => $$('roost-chat')[1].remove())
    await team.send('still there?')
    await page.see('roost-message', 'still there?')
  })

  const showWithOwnClient = (id, options) => page.run(async (token, node, id, options) => {
    const { Roost, memoryStore } = await import(`${node}/client.js`)
    for (const old of $$('main > :not(input)')) old.remove()
    const client = new Roost({ nodes: [node], getToken: () => token, store: memoryStore(), ...options })
    $('main').append(Object.assign(document.createElement('roost-chat'), { client, conversation: id }))
  }, tokens.ann, cluster.urls[0], id, options)

  test('with a client that gets no notices, a screen reader hears a reply in a followed thread', async () => {
    const root = await (await ann.open(team.id)).send('Who has the key?')
    await showWithOwnClient(team.id, { events: true, threads: true })
    await page.see('roost-message', 'Who has the key?')
    await page.run(() => {
      const [announcer, said] = [$('roost-announcer'), globalThis.said = []]
      new MutationObserver(() => said.push(announcer.textContent)).observe(announcer, { childList: true })
    })
    const reply = await team.send({ text: 'Under the mat', thread: root.seq })
    await page.until(() => globalThis.said.some(words => words.endsWith('In a thread: Under the mat')))
    await team.delete(reply)
  })

  test('with an application\'s own client that has no threads, a reply is shown once, as a quote', async () => {
    const root = await team.send('Lunch?')
    await team.send({ text: 'At noon', thread: root.seq })
    await showWithOwnClient(team.id, {})
    await page.see('roost-message:has([data-part=quote]:not([hidden]))', 'At noon')
    await team.send('Fine')
    await page.see('roost-message', 'Fine')
    assert.equal(await page.run(() => $$('roost-message :is(.replies, .in-both)').length), 0)
  })

  test('axe finds no barrier', { skip: noAxe }, async () => {
    await show(tokens.ann, { theme: 'system' })
    await page.click('roost-conversation a', 'Team')
    await page.see('roost-message', 'welcome')
    assert.deepEqual(await barriers(page), [])
  })

  for (const hiding of ['tall', 'closed', 'drawer']) {
    test(`nothing is read while it is out of sight: ${hiding}`, async () => {
      await show(tokens.ann, { conversation: team.id })
      await page.see('roost-message', 'still there?')
      await page.run(hiding => {
        const hider = hiding === 'tall' ? $('main').insertBefore(document.createElement('div'), $('roost-chat')) : null
        ;(hider ?? $('roost-chat')).className = hiding
        scrollTo(0, 0)
      }, hiding)
      const { seq } = await team.send(hiding)
      await page.until(seq => $$('roost-message').at(-1).message.seq === seq, seq)
      await page.run(() => new Promise(resolve => requestAnimationFrame(() => requestAnimationFrame(resolve))))
      assert.equal(await page.run(() => $('roost-messages').chat.conversation.unread), 1)
      await page.run(hiding => { $(`.${hiding}`).className = '' }, hiding)
      await until(ann.conversations(), list => list.get(team.id).readSeq === seq)
    })
  }

  test('a context menu outlasts its click, and Escape ends only the innermost thing', async () => {
    await show(tokens.ann, { conversation: team.id })
    await page.run(() => {
      const dialog = $('main').appendChild(document.createElement('dialog'))
      dialog.append($('roost-chat'))
      dialog.style.width = 'min(600px, 80vw)'
      dialog.showModal()
    })
    const { x, y } = await page.run(text => text.getBoundingClientRect().toJSON(), await page.see('.body', 'drawer'))
    await page.pressAt({ x: x + 2, y: y + 2 }, 2)
    await page.click('.menu button', 'Reply')
    await page.type('textarea', Key.Escape)
    await page.see('roost-composer:has(.about[hidden])')
    await page.type('textarea', Key.Escape)
    await page.until(() => !$('main dialog').open)
  })

  test('a chat that the page opens does not take its focus', async () => {
    await show(tokens.ann, {})
    await page.see('#app:not([open]) #sidebar')
    await page.click('main > input')
    await page.run(id => $('roost-chat').open(id), team.id)
    await page.see('roost-view header', 'Team')
    assert.equal(await page.run(() => document.activeElement.localName), 'input')
  })

  test('with a person, the conversation begins with the first message', async () => {
    await show(tokens.ann, { with: bob.me.username })
    await page.see('roost-view header', bob.me.name)
    assert.equal(bob.conversations().items.length, 1)
    await page.send('hello')
    await until(bob.conversations(), ({ items }) => items[0].lastMessage?.text === 'hello')
    await page.run(id => { $('roost-chat').conversation = id }, team.id)
    await page.see('roost-view header', 'Team')
  })

  test('says what is wrong with a person, a conversation or a token', async () => {
    await show(tokens.ann, { with: 'nobody-here' })
    await page.see('#problem', 'nobody by that name')
    await show(tokens.ann, { conversation: '00000000-0000-4000-8000-000000000000' })
    await page.see('#problem', 'not there')
    await show(null, {})
    await page.see('#waiting', 'Sign in to chat')
    await page.run(token => { $('roost-chat').getToken = () => token }, tokens.ann)
    await page.see('roost-conversation', 'Team')
  })

  test('invite links can lead to the page, which opens them', async () => {
    await show(tokens.bob, { 'invite-page': '/chat?tab=1' })
    await page.click('roost-conversation a', 'Team')
    await page.click('[data-part=more]')
    await page.click('.menu button', 'Invite with a link')
    await page.click('dialog button', 'Create link')
    const link = new URL(await page.until(() => $('.link-box input')?.value))
    assert.equal(link.href.split('#')[0], `http://localhost:${shop.address().port}/chat?tab=1`)
    await page.see('.link-box figure:has(svg)')
    await show(tokens.ann, {})
    await page.see('#app:not([open]) #sidebar')
    await page.run(place => $('roost-chat').open(place), link.hash.slice(1))
    await page.see('roost-view header', 'Team')
  })

  test('the next user finds nothing of the last', async () => {
    await show(tokens.ann, { conversation: team.id })
    await page.type('textarea', 'a secret draft')
    await show(tokens.bob, { conversation: team.id })
    await page.see('.mine', 'welcome')
    assert.equal(await page.run(() => $('textarea').value), '')
  })

  test('a dialog that could not be loaded opens at the next try', async () => {
    const unblock = await page.block(`${cluster.urls[0]}/conversation/dialogs/selection.js`)
    const looks = [() => page.seeNote('No connection').then(unblock), () => page.see('dialog', 'Nothing is pinned')]
    for (const look of looks) {
      await page.click('[data-part=more]')
      await page.click('.menu button', 'Pinned messages')
      await look()
    }
  })

  test('styles that could not be loaded are asked for again', async () => {
    await page.reload()
    const unblock = await page.block(`${cluster.urls[0]}/shell/styles/frame.css`)
    await show(tokens.bob, { conversation: team.id })
    // Without its styles, the element inherits the page's capitals.
    await page.see('#waiting', 'NO CONNECTION')
    await unblock()
    await page.see('.mine', 'welcome')
  })

  test('goes on when the node that served it is killed', async () => {
    await page.reload()
    await show(tokens.bob, { conversation: team.id })
    await page.see('roost-view header', 'Team')
    await page.until(() => performance.getEntriesByType('resource').some(({ name }) => name.endsWith('/settings.js')))
    cluster.kill(0)
    await say('nothing is lost', team)
  })
})
