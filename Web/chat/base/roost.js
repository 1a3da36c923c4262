import { Roost } from '../client.js'
import { HERE } from './storage.js'

/**
 * The one client of this page, since a device has one session. What it knows is the state; the elements draw it.
 * @type {Roost}
 */
export let roost

/** How the chat uses the SDK. */
export const OPTIONS = { events: true, threads: true, lean: true, backlog: 1000, notices: true }

/** `{ getToken, client }`, of the element that was given either last. */
let access = null
/** How many elements use the client. */
let users = 0
let closing

export function useClient(client) { roost = client }

export function grant(getToken, client) {
  if (getToken || client) access = { getToken, client }
}

/** Whether the surrounding page has made the client, with options of its own choice. */
export const isForeignClient = () => roost === access?.client

export const hasAccess = () => access !== null

/** Gives an element the client, until the signal ends. The first element decides on the nodes. */
export async function share(nodes, signal) {
  await closing
  signal.throwIfAborted()
  const options = { nodes: nodes ?? [HERE], getToken: () => access?.getToken?.(), ...OPTIONS }
  if (!users) roost = access?.client ?? new Roost(options)
  users++
  signal.addEventListener('abort', () => {
    if (--users) return
    // At once, because the next element may be for somebody else.
    if (roost !== access?.client) closing = roost.close().catch(() => {})
    access = null
  })
  return roost
}
