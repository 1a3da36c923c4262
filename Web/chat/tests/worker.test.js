import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { test } from 'node:test'
import { runInNewContext } from 'node:vm'

const SCOPE = 'https://chat.test/'
const VERSION = 'v/0123456789ab/'
const TYPES = {
  js: 'text/javascript', css: 'text/css', json: 'application/json', webmanifest: 'application/manifest+json',
  svg: 'image/svg+xml', png: 'image/png', html: 'text/html',
}
const read = name => readFileSync(new URL(`../${name}`, import.meta.url))
const endingOf = name => name.split('.').at(-1)
const files = readdirSync(new URL('..', import.meta.url), { recursive: true })
  .filter(name => name.includes('.') && !name.startsWith('tests') && !name.endsWith('.md'))
/** Every page and piece of markup, and one file of each other kind. */
const samples = [...new Map(files.map(name => [endingOf(name) === 'html' ? name : endingOf(name), name])).values()]

const fromProxy = () => new Response('<h1>Back soon</h1>', { headers: { 'content-type': 'text/html' } })

function fromNode(url) {
  const name = url.slice(SCOPE.length).replace(VERSION, '') || 'index.html'
  return new Response(read(name), { headers: { 'content-type': TYPES[endingOf(name)] } })
}

/** Runs the worker with a cache in memory. `network.respond` answers its requests. */
function startWorker() {
  const listeners = {}
  const kept = new Map()
  const network = { respond: fromNode }
  const cache = {
    match: async key => kept.get(new URL(key, SCOPE).href)?.clone(),
    put: async (key, response) => void kept.set(new URL(key, SCOPE).href, response),
  }
  runInNewContext(read('worker.js').toString(), {
    URL, Response, AbortController, AbortSignal, clearTimeout, setTimeout: (...timer) => setTimeout(...timer).unref(),
    registration: { scope: SCOPE },
    caches: { open: async () => cache },
    fetch: async request => network.respond(request.url ?? request),
    addEventListener: (type, listener) => { listeners[type] = listener },
  })
  const get = (url, mode = url === SCOPE ? 'navigate' : 'cors') =>
    new Promise(respondWith => listeners.fetch({ request: { method: 'GET', url, mode }, respondWith }))
  const tell = data => new Promise(waitUntil => listeners.message({ data, waitUntil }))
  return { kept, network, get, tell }
}

const urls = [SCOPE, ...samples.flatMap(name => [SCOPE + name, SCOPE + VERSION + name])]
const textOf = async response => (await response).clone().text()

test("the worker keeps every kind of file, and never a proxy's page in its place", async () => {
  for (const url of urls) {
    const { kept, network, get } = startWorker()
    network.respond = fromProxy
    await get(url)
    assert.equal(kept.size, 0, url)
    network.respond = fromNode
    assert.equal(await textOf(get(url)), await textOf(fromNode(url)), url)
    network.respond = fromProxy
    await get(url)
    assert.equal(await textOf(kept.get(url)), await textOf(fromNode(url)), url)
  }
})

test("the worker keeps the scripts in the SDK's folder `api`, and leaves requests to the API alone", async () => {
  const { kept, network, get } = startWorker()
  network.respond = () => fromNode(`${SCOPE}app.js`)
  // The worker never responds to these.
  for (const path of ['api/me', 'api/files/a.js', '2/api/me']) get(SCOPE + path)
  await get(`${SCOPE}client/api/roost.js`)
  assert.deepEqual([...kept.keys()], [`${SCOPE}client/api/roost.js`])
})

test("a proxy's page that an earlier worker has kept is replaced", async () => {
  for (const url of urls) {
    const { kept, get } = startWorker()
    kept.set(url, fromProxy())
    await get(url)
    assert.equal(await textOf(kept.get(url)), await textOf(fromNode(url)), url)
  }
})

test("another node's proxy is not believed either", async () => {
  const { kept, network, get } = startWorker()
  kept.set(`${SCOPE}nodes`, Response.json(['https://second.test', 'https://third.test']))
  network.respond = url => url.startsWith('https://third.test') ? fromNode(`${SCOPE}app.js`) : fromProxy()
  assert.equal(await textOf(get(`${SCOPE}${VERSION}app.js`)), read('app.js').toString())
})

test('the page of a first visit is kept only with all of its files', async () => {
  const { kept, network, tell } = startWorker()
  const visit = { page: SCOPE, files: [`${SCOPE}app.js`] }
  network.respond = url => url === SCOPE ? fromNode(url) : fromProxy()
  await assert.rejects(tell(visit))
  assert.equal(kept.size, 0)
  network.respond = fromNode
  await tell(visit)
  assert.deepEqual([...kept.keys()], [...visit.files, SCOPE])
})
