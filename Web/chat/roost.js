import { Roost } from './client.js'
import { HERE } from './storage.js'

/**
 * The one client of this page, since a device has one session. What it knows is the state; the elements draw it.
 * @type {Roost}
 */
export let roost

/** The elements that use it. */
const users = new Set()
/** Whether an element has made it. Then the last one closes it. */
let isOurs = false
let closing

export function useClient(client) {
  roost = client
  isOurs = false
}

/** Gives an element the client, until the signal ends. The first element decides on its nodes. */
export async function share(user, signal) {
  await closing
  signal.throwIfAborted()
  if (!users.size && user.client) {
    useClient(user.client)
  } else if (!users.size) {
    const nodes = user.getAttribute('nodes')?.match(/[^\s,]+/g) ?? [HERE]
    roost = new Roost({ nodes, getToken: () => [...users].findLast(({ getToken }) => getToken)?.getToken() ?? null })
    isOurs = true
  }
  users.add(user)
  signal.addEventListener('abort', () => {
    users.delete(user)
    // At once, because the next element may be for somebody else.
    if (isOurs && !users.size) closing = roost.close().catch(() => {})
  })
  return roost
}
