'use client'

// The provider and the hooks for React and React Native. `react.d.ts` describes them. Nodes do not serve this file.

import {
  createContext, createElement, useCallback, useContext, useEffect, useMemo, useState, useSyncExternalStore,
} from 'react'
import { ProvidedClient, retryDelay } from './react-client.js'

/**
 * @typedef {import('./client').Roost} Roost
 * @typedef {import('./client').RoostError} RoostError
 * @typedef {{ roost: Roost, initialStatus: object, initialList: object }} Provided
 * @typedef {import('./client').Live<any> & { close(): void }} Closable
 * @typedef {<Opened extends Closable>(opening: Promise<Opened>) => Promise<Opened>} Hold
 */

const NO_MESSAGES = {
  conversation: null, messages: [], timeline: [], members: [], typing: [], firstUnread: null, hasOlder: false,
  hasNewer: false,
}
const NO_THREAD = { ...NO_MESSAGES, root: null, replies: null, following: false, unread: 0, readSeq: 0 }
const NO_THREADS = { items: [], hasMore: false, incomplete: false }

const Context = createContext(/** @type {Provided | null} */ (null))

/** @param {import('./react').RoostProviderProps} props */
export function RoostProvider(props) {
  const { children, user: _user, ...options } = props
  const user = userOf(props)
  const { getToken, store: _store, ...settings } = options
  // Values are compared, so that an array or a function that each render makes anew causes no new connection.
  const key = JSON.stringify({ user, settings, hasGetToken: Boolean(getToken) })
  const [kept, keep] = useState(() => provide(key, options, user))
  let current = kept
  if (current.key !== key) {
    current = provide(key, options, user)
    keep(current)
  }
  const { client, provided } = current
  useEffect(() => client.setGetToken(getToken), [client, getToken])
  useEffect(() => client.start(), [client])
  return createElement(Context.Provider, { value: provided }, children)
}

/**
 * `user={session?.id}` is undefined after a sign-out, which must not show the stored chats of the last user.
 * @param {import('./react').RoostProviderProps} props
 */
function userOf(props) {
  const { user, getToken } = props
  if (user && typeof user === 'object') throw new TypeError("RoostProvider's user must be an id, not an object")
  return user === undefined && getToken && 'user' in props ? null : user
}

/**
 * The first snapshots are kept for hydration, which may happen after the client has connected.
 * @param {string} key @param {import('./client').RoostOptions} options @param {import('./react').ProviderUser} user
 */
function provide(key, options, user) {
  const client = new ProvidedClient(options, user)
  const roost = /** @type {Roost} */ (/** @type {unknown} */ (client))
  const provided = { roost, initialStatus: roost.getSnapshot(), initialList: roost.conversations().getSnapshot() }
  return { key, client, provided }
}

function useProvided() {
  const provided = useContext(Context)
  if (!provided) throw new Error("Roost's hooks need a <RoostProvider> above the component that calls them")
  return provided
}

export function useRoost() {
  return useProvided().roost
}

export function useStatus() {
  const { roost, initialStatus } = useProvided()
  return useSyncExternalStore(roost.subscribe, roost.getSnapshot, () => initialStatus)
}

export function useConversations() {
  const { roost, initialList } = useProvided()
  const list = roost.conversations()
  const state = useSyncExternalStore(list.subscribe, list.getSnapshot, () => initialList)
  return useMemo(() => ({ ...state, list }), [state, list])
}

/** @param {import('./react').ChatTarget} target @param {{ history?: number }} [options] */
export function useChat(target, options) {
  if (target && typeof target !== 'string' && !('with' in Object(target))) {
    throw new TypeError("useChat takes a conversation's id, { with: username } or null")
  }
  const id = typeof target === 'string' ? target : null
  const peer = typeof target === 'string' ? null : target?.with
  const key = id ? `id ${id}` : peer ? `with ${peer}` : null
  return useOpened('chat', key, NO_MESSAGES, (roost, hold) =>
    hold(id ? roost.open(id, options) : openDirect(roost, String(peer), options)))
}

/**
 * Finding a direct chat takes a request. If no node answers it, the stored chat with that person is opened.
 * @param {Roost} roost @param {string} person an id or a username @param {{ history?: number }} [options]
 */
function openDirect(roost, person, options) {
  return roost.openDirect(person, options).catch(error => {
    const stored = roost.conversations().items.find(({ peer }) => peer?.id === person || peer?.username === person)
    if (!stored || !mayPass(error)) throw error
    return roost.open(stored.id, options)
  })
}

/** Whether a later attempt may succeed. */
const mayPass = (/** @type {RoostError} */ error) => error.retryable || error.code === 'rate_limited'

/**
 * @param {string | null | undefined} id of the conversation @param {number | null | undefined} seq of the root
 * @param {{ history?: number }} [options]
 */
export function useThread(id, seq, options) {
  return useOpened('thread', id && seq ? `${id}/${seq}` : null, NO_THREAD, async (roost, hold) => {
    const chat = await hold(roost.open(String(id)))
    return hold(chat.thread(Number(seq), options))
  })
}

export function useThreads({ unread = false } = {}) {
  return useOpened('list', unread ? 'unread' : 'all', NO_THREADS, (roost, hold) => hold(roost.threads({ unread })))
}

/**
 * Returns the id of the user once their conversations can be opened, and null until then.
 * @param {Roost} roost
 */
function useReadyUser(roost) {
  const list = roost.conversations()
  const subscribe = useCallback((/** @type {() => void} */ listener) => {
    const ends = [roost.on('change', listener), list.on('change', listener)]
    return () => ends.forEach(end => end())
  }, [roost, list])
  return useSyncExternalStore(subscribe, () => list.loaded ? roost.me?.id ?? null : null, () => null)
}

const subscribeToNothing = () => () => {}

/**
 * Keeps a live object open while the component is mounted, and returns its state.
 * @param {string} name of the result's field for the object
 * @param {string | null} key which says what `open` opens. Null opens nothing
 * @param {object} empty the state while nothing is open
 * @param {(roost: Roost, hold: Hold) => Promise<Closable>} open
 */
function useOpened(name, key, empty, open) {
  const roost = useRoost()
  const user = useReadyUser(roost)
  // A result counts only for the request that it answers, so no render shows the former chat or the former user's.
  const request = useMemo(() => user && key ? { open } : null, [roost, user, key])
  const [result, setResult] = useState(
    /** @type {{ request: object, live?: Closable, error?: RoostError } | null} */ (null))
  useEffect(() => {
    if (!request) return
    const close = keepOpen(hold => request.open(roost, hold), outcome => setResult({ request, ...outcome }))
    return () => {
      close()
      setResult(null)
    }
  }, [roost, request])

  const { live = null, error = null } = result && result.request === request ? result : {}
  const getEmpty = () => empty
  const state = useSyncExternalStore(live?.subscribe ?? subscribeToNothing, live?.getSnapshot ?? getEmpty, getEmpty)
  const loading = Boolean(key) && !live && !error
  return useMemo(() => ({ ...state, [name]: live, loading, error }), [state, name, live, loading, error])
}

/**
 * Calls `open` until it succeeds or fails for good. The function that it returns closes all that `open` has passed to
 * `hold`, exactly once, even what is still being opened.
 * @param {(hold: Hold) => Promise<Closable>} open
 * @param {(outcome: { live?: Closable, error?: RoostError }) => void} report
 */
function keepOpen(open, report) {
  /** @type {Closable[]} */
  const held = []
  let isWanted = true
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer
  const release = () => held.splice(0).reverse().forEach(live => live.close())

  /** @type {Hold} */
  async function hold(opening) {
    const live = await opening
    held.push(live)
    if (!isWanted) throw new Error('the component no longer needs it')
    return live
  }

  async function attempt(failures = 0) {
    if (!isWanted) return
    try {
      const live = await open(hold)
      if (isWanted) report({ live })
    } catch (thrown) {
      release()
      if (!isWanted) return
      const error = /** @type {RoostError} */ (thrown)
      report({ error })
      const delay = Math.max(retryDelay(failures), error.retryAfter ?? 0)
      if (mayPass(error)) timer = setTimeout(() => attempt(failures + 1), delay)
    }
  }

  // StrictMode ends its first effect at once, so that one makes no request.
  queueMicrotask(attempt)
  return () => {
    isWanted = false
    clearTimeout(timer)
    release()
  }
}
