import { t } from '../base/language.js'
import { roost } from '../base/roost.js'

// A browser does not tell scripts why a WebSocket or a request has failed. So after a failure the page asks its node a
// question whose answer it knows, and finds out what stands in between.

/** @typedef {'sockets' | 'gateway' | 'basic' | null} Obstacle */

const TIMEOUT_MS = 5000
/** While there is an obstacle and the connection holds, no failure would tell of its end. */
const RECHECK_MS = 10_000

/** @type {Set<(obstacle: Obstacle) => void>} */
const listeners = new Set()
/** @type {Map<string, Obstacle>} What each node was behind when it was last asked. */
const found = new Map()
/** @type {Obstacle} */
let current = null
let isWatching = false
let isAsking = false
let timer = 0

/** @param {NonNullable<Obstacle>} obstacle */
export const describe = obstacle => ({
  sockets: t('The server answers, but a proxy in front of it blocks the chat’s connection (WebSocket). Tell whoever runs this server.'),
  gateway: t('A gateway in front of the server wants you to sign in again.'),
  basic: t('A proxy in front of the server asks for a password of its own (HTTP Basic), which keeps the chat from signing in. Tell whoever runs this server.'),
})[obstacle]

/**
 * Calls the listener now, and whenever the obstacle changes. Returns what ends that.
 * @param {(obstacle: Obstacle) => void} listener
 */
export function followObstacle(listener) {
  if (!isWatching) watch()
  listeners.add(listener)
  listener(current)
  return () => void listeners.delete(listener)
}

function watch() {
  isWatching = true
  /** @type {number | null | undefined} the `retryAt` of the last failed attempt */
  let askedFor
  roost.on('unreachable', look)
  addEventListener('roost-load-failed', look)
  roost.on('status', status => {
    if (status !== 'online') return
    for (const [node, obstacle] of found) if (obstacle === 'sockets') found.delete(node)
    report()
  })
  roost.subscribe(({ status, retryAt }) => {
    if (status !== 'offline' || retryAt === askedFor) return
    askedFor = retryAt
    look()
  })
}

async function look() {
  if (isAsking) return
  isAsking = true
  const [node] = roost.nodes
  const obstacle = await obstacleBefore(node)
  found.set(node, obstacle === 'sockets' && roost.status === 'online' ? null : obstacle)
  // The worker then takes the next reload to the gateway, instead of opening the page's copy.
  if (obstacle === 'gateway') await globalThis.caches?.open('roost').then(mark).catch(() => {})
  isAsking = false
  report()
}

/** @param {Cache} cache */
const mark = cache => cache.put('gateway', new Response())

function report() {
  const obstacle = (roost.status === 'online' ? found.get(roost.nodes[0]) : [...found.values()].find(Boolean)) ?? null
  clearTimeout(timer)
  if (obstacle && roost.status === 'online') timer = window.setTimeout(look, RECHECK_MS)
  if (obstacle === current) return
  current = obstacle
  for (const listener of listeners) listener(obstacle)
}

/**
 * Null if nothing answers.
 * @param {string} node @returns {Promise<Obstacle>}
 */
async function obstacleBefore(node) {
  // Without credentials, the browser hands a proxy's challenge to the page instead of asking the user.
  let response = await probe(node, 'omit')
  if (/^basic/i.test(response?.headers.get('www-authenticate') ?? '')) return 'basic'
  if (isGateway(response)) response = await probe(node, 'same-origin')
  if (isGateway(response)) return 'gateway'
  return (await response?.json().catch(() => null))?.websockets_blocked === true ? 'sockets' : null
}

/** @param {Response | null} response */
const isGateway = response => response !== null && (response.type === 'opaqueredirect' ||
  [401, 403].includes(response.status) || (response.ok && response.headers.get('content-type')?.includes('html')))

/**
 * The request has a token, as others do, which takes the place of a proxy's password.
 * @param {string} node @param {RequestCredentials} credentials
 */
function probe(node, credentials) {
  const limit = new AbortController()
  setTimeout(() => limit.abort(), TIMEOUT_MS)
  const headers = { authorization: 'Bearer none' }
  return fetch(`${node}/api/auth`, { cache: 'no-store', redirect: 'manual', credentials, headers, signal: limit.signal })
    .catch(() => null)
}
