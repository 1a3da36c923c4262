// The provider and the hooks without a browser. The components draw nothing, so React needs no document.
import assert from 'node:assert/strict'
import { createRequire } from 'node:module'
import { after, before, suite, test } from 'node:test'
import { memoryStore, Roost } from '../client.js'
import { until } from './support/clients.js'
import { Cluster, skip as noCluster } from './support/cluster.js'
import { InstalledApp, skip } from './support/installed-app.js'

const PORT = 21_370
const PASSWORD = 'correct horse battery'

suite('the hooks', { skip: skip || noCluster }, () => {
  const realFetch = globalThis.fetch
  const store = memoryStore()
  let app, cluster, react, token
  /** Answers the requests that create a conversation, while it is set. */
  let refuse = null

  before(async () => {
    globalThis.window = { HTMLIFrameElement: class {} }
    globalThis.fetch = async (url, init) =>
      (refuse && init?.method === 'POST' && String(url).endsWith('/conversations') ? refuse() : realFetch(url, init))
    app = new InstalledApp()
    app.write('all.js', `
      export { createElement, StrictMode } from 'react'
      export { createRoot } from 'react-dom/client'
      export * from 'roost-client/react'`)
    app.bundle('all.js', '--platform=node', '--outfile=all.cjs', '--log-level=warning')
    react = createRequire(import.meta.url)(`${app.directory}/all.cjs`)
    cluster = await Cluster.start(PORT)
    for (const name of ['bob', 'carol', 'alice']) {
      const roost = new Roost({ nodes: cluster.urls, store })
      await roost.register(name, PASSWORD)
      await roost.close()
    }
    token = (await store.read('account', 'token', 'token'))[0][1]
  })

  after(async () => {
    globalThis.fetch = realFetch
    await cluster?.stop()
    app?.remove()
  })

  /** Renders `useChat` as Alice under StrictMode. `render` takes its target, and other props for the provider. */
  function mount(context) {
    const { createElement, createRoot, RoostProvider, StrictMode, useChat, useRoost, useStatus } = react
    const root = createRoot({ nodeType: 1, tagName: 'div', ownerDocument: null, addEventListener() {} })
    // This holds what the hooks have returned in the last render. It has no events, so `until` polls it.
    const rendered = { on: () => () => {} }
    function Probe({ target }) {
      Object.assign(rendered, { roost: useRoost() }, useStatus(), useChat(target))
      return null
    }
    context.after(() => {
      refuse = null
      root.unmount()
    })
    function render(target, props) {
      const all = { nodes: [...cluster.urls], store, user: 'alice', getToken: () => token, ...props }
      root.render(createElement(StrictMode, null, createElement(RoostProvider, all, createElement(Probe, { target }))))
    }
    return { rendered, render }
  }

  test('do not show the error of an earlier attempt once the client is online', async context => {
    const { rendered, render } = mount(context)
    let isDown = true
    render(null, { user: 'alice anew', getToken: () => (isDown ? Promise.reject(new Error('down')) : token) })
    await until(rendered, ({ status }) => status === 'offline')
    const { roost } = rendered
    const online = new Promise(resolve => roost.on('status', status => status === 'online' && resolve(roost.getSnapshot())))
    isDown = false
    roost.retryNow()
    assert.equal((await online).error, null)
  })

  test('open a stored direct chat while no node answers', async context => {
    const { rendered, render } = mount(context)
    render({ with: 'bob' })
    await until(rendered, ({ chat }) => chat)
    await rendered.chat.send('Stored')
    render(null)
    await until(rendered, ({ chat }) => !chat)
    refuse = () => { throw new TypeError('fetch failed') }
    render({ with: 'bob' })
    await until(rendered, ({ loading, chat, error }) => !loading && (chat || error))
    assert.deepEqual(rendered.messages.map(({ text }) => text), ['Stored'])
  })

  test('open a chat after a rate limit', async context => {
    const { rendered, render } = mount(context)
    refuse = () => Response.json({ code: 'rate_limited', detail: 'too many requests' }, { status: 429 })
    render({ with: 'carol' })
    await until(rendered, ({ error }) => error?.code === 'rate_limited')
    refuse = null
    await until(rendered, ({ conversation }) => conversation?.title === 'carol')
  })

  test('show nothing of the former user when `user` turns undefined and `getToken` throws', async context => {
    const { rendered, render } = mount(context)
    render(null)
    await until(rendered, ({ status }) => status === 'online')
    const former = rendered.roost
    render(null, { user: undefined, getToken() { throw new Error('no session') } })
    await until(rendered, ({ roost, status, me }) => roost !== former && (me || status === 'signedOut'))
    assert.deepEqual([rendered.status, rendered.me], ['signedOut', null])
  })

  test('say that they take ids, not objects', () => {
    assert.throws(() => react.RoostProvider({ user: { id: 'alice' } }), /user must be an id/)
    assert.throws(() => react.useChat({ id: 'a conversation' }), /useChat takes/)
  })
})
