// Plays people's phones with the JavaScript SDK of a checkout. Each line of its input is a step, which visits.py sends
// as JSON. The answer is a line with the number of operations, and the requests and connections that they have made.

import { Agent, request } from 'node:https'
import process from 'node:process'
import { createInterface } from 'node:readline'
import { setTimeout as pause } from 'node:timers/promises'
import tls from 'node:tls'
import { pathToFileURL } from 'node:url'
import { gunzipSync } from 'node:zlib'

/**
 * @typedef {import('/client.js').Chat} Chat
 * @typedef {{ user: string, device?: string, open?: string, expected?: number }} Visit `open` is a group's id or a name
 */

/** These are the options of the web chat. */
const OPTIONS = { events: true, threads: true, lean: true, backlog: 1000, notices: true }
const VISITS_A_SECOND = 20
const STAY_MS = 4_000
/** A person looks at the list for this long before they open a chat. */
const LOOK_MS = 1_000
const MESSAGES_A_SECOND = 100

// Browsers offer this curve first. A system's settings may prefer P-384, which costs a node several times as much.
tls.DEFAULT_ECDH_CURVE = 'X25519'

const [checkout, password, ...nodes] = process.argv.slice(2)
/** @type {typeof import('/client.js')} */
const { Roost, memoryStore } = await import(pathToFileURL(`${checkout}/Clients/JavaScript/client.js`).href)
/** @type {Map<string, import('/client.js').Store>} each device's store, which lasts from one visit to the next */
const stores = new Map()
/** @type {Map<string, string>} the ids of the direct chats, by the names of the user and their partner */
const directChats = new Map()
/** @type {{ chat: Chat, text: string }[]} */
const writers = []
const counts = { requests: 0, connections: 0 }
const usedSockets = new WeakSet()
let messagesRead = 0

/** @type {Record<string, (argument: any) => Promise<number>>} */
const steps = { visit: visitAll, connect: connectAll, send: sendAll }
for await (const line of createInterface(process.stdin)) {
  const [step, argument] = JSON.parse(line)
  Object.assign(counts, { requests: 0, connections: 0 })
  console.log(JSON.stringify({ operations: await steps[step](argument), ...counts }))
}

/** @param {Visit[]} visits */
async function visitAll(visits) {
  await Promise.all(visits.map((each, place) => pause(place * 1_000 / VISITS_A_SECOND).then(() => visit(each))))
  return visits.length
}

/** @param {Visit} plan */
async function visit({ user, device = 'phone', open, expected }) {
  const agent = new Agent({ keepAlive: true, maxSockets: 6 })
  const staying = pause(STAY_MS)
  let received = 0
  const roost = await connect(user, device, agent, () => received++)
  await pause(LOOK_MS)
  if (open) read(await roost.open(directChats.get(`${user} ${open}`) ?? open))
  await staying
  if (roost.status !== 'online') throw new Error(`${user} is ${roost.status}`)
  if (received !== (expected ?? received)) throw new Error(`${user} has got ${received} messages, not ${expected}`)
  await roost.close()
  agent.destroy()
}

/**
 * Starts the app, which shows the list.
 * @param {string} user @param {string} device @param {any} agent @param {() => void} onMessage
 */
async function connect(user, device, agent, onMessage) {
  const isNew = !stores.has(`${user} ${device}`)
  const store = stores.get(`${user} ${device}`) ?? memoryStore()
  stores.set(`${user} ${device}`, store)
  // A client keeps the `fetch` that it finds when it is made.
  globalThis.fetch = (url, init) => fetchThrough(agent, String(url), init ?? {})
  const roost = new Roost({ nodes, store, ...OPTIONS })
  roost.on('message', ({ sender }) => sender.username !== user && onMessage())
  roost.on('status', () => roost.status === 'online' && counts.connections++)
  if (isNew) await roost.login(user, password)
  await roost.connect()
  roost.conversations().subscribe(({ items }) => {
    for (const { id, peer } of items) if (peer) directChats.set(`${user} ${peer.username}`, id)
  })
  return roost
}

/** @param {Chat} chat which is shown, and marked as read whenever it has something unread */
function read(chat) {
  chat.subscribe(({ conversation }) => conversation.unread > 0 && queueMicrotask(() => chat.markRead()))
  return chat
}

/** @param {Record<string, string[]>} partners of each user. All their chats stay open. */
async function connectAll(partners) {
  await Promise.all(Object.entries(partners).map(async ([user, others], place) => {
    await pause(place * 1_000 / (2 * VISITS_A_SECOND))
    const roost = await connect(user, 'phone', new Agent(), () => messagesRead++)
    for (const other of others) {
      const chat = read(await roost.open(directChats.get(`${user} ${other}`) ?? other))
      if (user < other) writers.push({ chat, text: `${user} asks ${other} whether lunch is at noon today` })
    }
  }))
  return writers.length
}

/** @param {number} count of the messages, which take the chats in turn */
async function sendAll(count) {
  const began = performance.now()
  const wanted = messagesRead + count
  for (let sent = 0; sent < count; sent++) {
    await pause(Math.max(0, began + sent * 1_000 / MESSAGES_A_SECOND - performance.now()))
    // The prime spreads one person's messages over the run.
    const { chat, text } = writers[sent * 151 % writers.length]
    chat.send(text)
  }
  await pause(STAY_MS)
  if (messagesRead !== wanted) throw new Error(`${wanted - messagesRead} messages have not arrived`)
  return count
}

/**
 * Node's own `fetch` would share its connections among all phones and visits.
 * @param {any} agent @param {string} url @param {RequestInit} init @returns {Promise<Response>}
 */
async function fetchThrough(agent, url, { method, headers, body }) {
  const asking = request(url, { agent, method, headers: { ...headers, 'accept-encoding': 'gzip' } })
  const response = await new Promise((resolve, reject) => asking.on('response', resolve).on('error', reject).end(body))
  counts.requests++
  if (!usedSockets.has(response.socket)) counts.connections++
  usedSockets.add(response.socket)
  const bytes = new Uint8Array(await new Response(response).arrayBuffer())
  const content = response.headers['content-encoding'] === 'gzip' ? gunzipSync(bytes) : bytes
  return new Response(content, { status: response.statusCode, headers: response.headers })
}
