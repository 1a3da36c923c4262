// The app of docs/guide/react.md, made from the code in that page.
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { createHmac } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync, symlinkSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { Roost } from '../client.js'
import { Browser, skip as noBrowser } from './support/browser.js'
import { until } from './support/clients.js'
import { Cluster, skip as noCluster } from './support/cluster.js'
import { codeOf, InstalledApp, skip } from './support/installed-app.js'
import { skipUnless } from './support/skip.js'

const PORT = 21_300
const SITE = `http://127.0.0.1:${PORT + 10}`
const NODES = [PORT, PORT + 3].map(port => `http://127.0.0.1:${port}`)
const PASSWORD = 'correct horse battery'
const ISSUER = { name: 'app', issuer: 'https://app.example/', audience: 'roost', secret: 'only-for-this-test'.repeat(2) }
const noTypeScript = skipUnless(!spawnSync('which', ['tsc']).status, 'needs tsc')

/** Puts the guide's `SignedInChat` and `Thread` under a user that the test chooses. */
const OWN_SIGN_IN = `
  import { StrictMode, useState } from 'react'
  import { useChat, useThreads } from 'roost-client/react'
  import { SignedInChat } from './SignedInChat.jsx'
  import { Thread } from './Thread.jsx'

  function Preview() {
    const { messages } = useChat({ with: 'bob' })
    const { items } = useThreads()
    return <div>{messages[0]?.seq && <Thread message={messages[0]} />}<p>{items.length} followed</p></div>
  }

  function Root() {
    const [{ user, preview }, choose] = useState({ user: 'ann' })
    globalThis.choose = choose
    // The guide's component takes no children, so the preview is put into the provider that it returns.
    const { type: Provider, props } = SignedInChat({ userId: user })
    return <Provider {...props} threads>{props.children}{preview && <Preview />}</Provider>
  }
  export const root = <StrictMode><Root /></StrictMode>`

function tokenOf(user) {
  const encode = part => Buffer.from(JSON.stringify(part)).toString('base64url')
  const now = Math.floor(Date.now() / 1_000)
  const claims = { iss: ISSUER.issuer, aud: ISSUER.audience, sub: user, name: user, iat: now, exp: now + 3_600 }
  const signed = `${encode({ alg: 'HS256', typ: 'JWT' })}.${encode(claims)}`
  return `${signed}.${createHmac('sha256', ISSUER.secret).update(signed).digest('base64url')}`
}

/** Runs in the page before the app. It records complaints and sockets, and has what a user does. */
function watchPage() {
  window.complaints = []
  console.error = (...words) => complaints.push(words.join(' '))
  addEventListener('error', ({ message }) => complaints.push(message))
  addEventListener('unhandledrejection', ({ reason }) => complaints.push(String(reason)))
  window.sockets = []
  window.WebSocket = class extends WebSocket {
    constructor(...values) {
      super(...values)
      sockets.push(this)
    }
  }
  window.openSockets = () => sockets.filter(({ readyState }) => readyState === WebSocket.OPEN)
  window.text = () => document.querySelector('#app').textContent
  window.waitFor = async find => {
    for (const end = Date.now() + 28_000; Date.now() < end; await new Promise(resolve => setTimeout(resolve, 20))) {
      const found = find()
      if (found) return found
    }
    throw new Error(`${find} did not come true: ${text()} ${complaints}`)
  }
}

suite('the React guide', { skip }, () => {
  let app, html

  before(() => {
    app = new InstalledApp()
    for (const code of codeOf('react.md')) {
      const [, name] = /^\S+ (\S+)/.exec(code)
      app.write(name, code.replace('http://localhost:8001', NODES[0]).replace('http://localhost:8002', NODES[1]))
    }
    app.write('root.jsx', OWN_SIGN_IN)
    html = readFileSync(join(app.directory, 'index.html'), 'utf8').replace('<div', `<script>(${watchPage})()</script><div`)
  })

  after(() => app?.remove())

  /** Renders a module's `root` in a process that has to end by itself, and that has no network. */
  function renderOnServer(module) {
    app.write('server.jsx', `
      import { renderToString } from 'react-dom/server'
      import { root } from './${module}'
      globalThis.fetch = console.error = () => process.exit(1)
      // Next.js fails the build of a page whose components do any of this while they render.
      for (const [owner, name] of [[Date, 'now'], [performance, 'now'], [Math, 'random'], [crypto, 'getRandomValues']]) {
        owner[name] = () => process.exit(2)
      }
      process.stdout.write(renderToString(root))`)
    app.bundle('server.jsx', '--platform=node', '--outfile=server.cjs', '--log-level=warning')
    return app.run(process.execPath, 'server.cjs')
  }

  test('has chat screens of about 40 lines', () => {
    for (const page of ['react.md', 'react-native.md']) {
      assert.ok(codeOf(page).find(code => code.includes('useChat(')).split('\n').length <= 45, page)
    }
  })

  test('installs no React for those who do not use it', () => assert.equal(app.hadReact, false))

  test('renders every hook on a server, also with nodes that are paths', () => {
    app.write('hooks.jsx', `
      import * as all from 'from-root/react'
      const { RoostProvider, ...hooks } = all
      function Hooks() {
        const states = Object.entries(hooks).map(([name, hook]) => [name, hook('id', 1)])
        return states.map(([name, state]) => name + '=' + (state.status ?? state.loading ?? state.loaded)).join()
      }
      export const root = <RoostProvider nodes={['/chat']} user="ann" getToken={() => process.exit(1)}><Hooks /></RoostProvider>`)
    assert.deepEqual(renderOnServer('hooks.jsx').split(',').sort(), [
      'useChat=true', 'useConversations=false', 'useRoost=connecting', 'useStatus=connecting', 'useThread=true',
      'useThreads=true',
    ])
  })

  test('has types for every entry point, however it is installed and resolved', { skip: noTypeScript }, () => {
    symlinkSync('../clone/Clients/JavaScript', join(app.directory, 'node_modules/linked'))
    const entries = ['roost-client', 'from-root', 'linked'].flatMap(name => {
      const { exports } = JSON.parse(readFileSync(join(app.directory, 'node_modules', name, 'package.json')))
      return Object.keys(exports).map(path => name + path.slice(1))
    })
    // One program cannot hold two copies of the global declarations, so this one only has to resolve the modules.
    app.write('entries.ts', entries.map((entry, index) => `export * as entry${index} from '${entry}'`).join('\n'))
    app.write('typed.tsx', `
      import * as React from 'react'
      import { RoostProvider, useChat } from 'roost-client/react'
      function Title(props: { children: string }) {
        const { chat, conversation } = useChat({ with: props.children })
        // @ts-expect-error
        chat.send('It may be null')
        return <h1>{conversation?.title}</h1>
      }
      export const good = <RoostProvider user={1} lean><Title key="a">bob</Title></RoostProvider>
      export const element = <roost-chat with="bob" ref={chat => { if (chat) chat.getToken = () => null }} />
      // @ts-expect-error
      export const bad = <roost-chat theme="pink" />`)
    app.write('package.json', '{"type": "module"}')
    const errors = (...options) => {
      const common = ['--noEmit', '--strict', '--target', 'es2022', '--types', 'react', '--skipDefaultLibCheck']
      const { stdout, stderr } = spawnSync('tsc', [...common, ...options], { cwd: app.directory, encoding: 'utf8' })
      // Debian's types of React import packages that it does not depend on.
      return (stdout + stderr).split('\n').filter(line => /^\S/.test(line) && !line.startsWith('node_modules/@types'))
    }
    assert.deepEqual(errors('--moduleResolution', 'node', '--skipLibCheck', 'entries.ts'), [])
    assert.deepEqual(errors('--moduleResolution', 'node', '--jsx', 'react', 'typed.tsx'), [])
    assert.deepEqual(errors('--module', 'nodenext', '--skipLibCheck', '--jsx', 'react-jsx', 'typed.tsx'), [])
  })

  suite('in Chromium under StrictMode', { skip: noCluster || noBrowser }, () => {
    let cluster, browser, server, bob, tab
    const pages = {}
    /** Whose token the site hands out. Without anybody, it fails. */
    let signedIn = 'ann'

    before(async () => {
      app.write('hydrate.jsx', `
        import { hydrateRoot } from 'react-dom/client'
        import { root } from './root.jsx'
        window.root = hydrateRoot(document.querySelector('#app'), root)`)
      Object.assign(pages, {
        '/': html,
        '/app.js': app.bundle('main.jsx'),
        '/own/': html.replace('</div>', `${renderOnServer('root.jsx')}</div>`),
        '/own/app.js': app.bundle('hydrate.jsx'),
      })
      server = createServer(({ url }, response) => {
        if (url === '/chat-token') return response.writeHead(signedIn ? 200 : 503).end(signedIn && tokenOf(signedIn))
        response.writeHead(200, { 'content-type': url.endsWith('.js') ? 'text/javascript' : 'text/html' }).end(pages[url])
      })
      await once(server.listen(PORT + 10, '127.0.0.1'), 'listening')
      cluster = await Cluster.start(PORT, { config: { auth: { issuers: [ISSUER], registration: 'open', find_strangers: true } } })
      browser = await Browser.start(PORT + 11)
      for (const name of ['alice', 'carol', 'bob']) {
        await bob?.close()
        bob = new Roost({ nodes: cluster.urls })
        await bob.register(name, PASSWORD)
      }
      await bob.connect()
    })

    after(async () => {
      await Promise.all([bob?.close(), browser?.stop()])
      server?.close()
      cluster?.process.kill('SIGCONT')
      await cluster?.stop()
    })

    const run = (work, ...values) => browser.run(tab, work, ...values)
    const sees = words => run(async words => { await waitFor(() => text().includes(words)) }, words)
    const shown = () => run(async () => text())
    const hears = (chat, words) => until(chat, ({ messages }) => messages.some(({ text }) => text === words))

    const press = label => run(async label => {
      const buttons = () => [...document.querySelectorAll('button:enabled')]
      const button = await waitFor(() => buttons().find(({ textContent }) => textContent.trim().replace(/ \d+$/, '') === label))
      button.click()
    }, label)

    async function submit(button, fields) {
      await run(async fields => {
        for (const [label, value] of Object.entries(fields)) {
          const input = await waitFor(() => document.querySelector(`input[aria-label=${label}]`))
          Object.getOwnPropertyDescriptor(HTMLInputElement.prototype, 'value').set.call(input, value)
          input.dispatchEvent(new Event('input', { bubbles: true }))
        }
      }, fields)
      await press(button)
    }

    async function signIn(name) {
      await sees('Sign in')
      await submit('Sign in', { Username: name, Password: PASSWORD })
      await sees(`${name} online`)
    }

    async function writeToBob(username, words) {
      await submit('Chat', { Username: 'bob' })
      await submit('Send', { Message: words })
      const chat = await bob.openDirect(username)
      await hears(chat, words)
      return chat
    }

    test('hydrates, shares a chat among hooks, and never shows a user the chats of the former one', async () => {
      tab = await browser.open(`${SITE}/own/`)
      await sees('ann online')
      const bobs = await writeToBob('app:ann', 'A secret')
      await run(async () => choose({ user: 'ann', preview: true }))
      await press('Agree')
      await hears(bobs, 'Agreed')
      await sees('AgreedAgree1 followed')
      await run(async () => choose({ user: 'ann' }))
      await bobs.send('Still live')
      await sees('Still live')
      assert.deepEqual(await run(async () => [complaints, openSockets().length]), [[], 1])

      signedIn = undefined
      await browser.reload(tab)
      await press('bob')
      await sees('A secret')
      await run(async () => choose({ user: 'eve' }))
      await sees('offline The server is not available')
      assert.doesNotMatch(await shown(), /ann|bob|secret/)
      signedIn = 'eve'
      await sees('eve online')
      assert.doesNotMatch(await shown(), /ann|bob|secret|not available/)
      await writeToBob('app:eve', 'This is Eve')

      await run(async () => choose({ user: null }))
      await sees('signedOut')
      assert.doesNotMatch(await shown(), /eve|bob/)
      await run(async () => choose({ user: 'eve' }))
      await sees('eve online')
      await run(async () => {
        root.unmount()
        await waitFor(() => openSockets().length === 0)
      })
      assert.deepEqual(await run(async () => complaints), [])
      await browser.close(tab)
    })

    test('chats, changes its user, and survives the loss of its node', async () => {
      tab = await browser.open(SITE)
      await signIn('alice')
      const withAlice = await writeToBob('alice', 'مرحبا <b>')
      await withAlice.send('Привет')
      await sees('bob: Привет')
      await until(withAlice, ({ messages }) => messages.at(-1).state === 'read')

      await press('Sign out')
      await signIn('carol')
      assert.doesNotMatch(await shown(), /alice|bob|Привет/)
      const withCarol = await writeToBob('carol', 'Before')

      // `roost up` is paused, so that it does not start the node again.
      const port = await run(async () => new URL((await waitFor(() => openSockets()[0])).url).port)
      cluster.process.kill('SIGSTOP')
      cluster.kill((port - PORT) / 3)
      await submit('Send', { Message: 'Meanwhile' })
      await hears(withCarol, 'Meanwhile')
      await withCarol.send('After')
      await sees('bob: After')
      assert.deepEqual(withCarol.messages.map(({ text }) => text), ['Before', 'Meanwhile', 'After'])
      assert.deepEqual(await run(async () => complaints), [])

      await browser.reload(tab)
      await press('bob')
      await sees('carol: Meanwhile')
    })
  })
})
