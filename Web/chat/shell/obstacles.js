import { t } from '../base/language.js'
import { roost } from '../base/roost.js'

const TIMEOUT_MS = 5000

export const blockedText = () =>
  t('The server answers, but a proxy in front of it blocks the chat’s connection (WebSocket). Tell whoever runs this server.')

/**
 * Reports whether a proxy drops the WebSocket's upgrade. A browser does not tell scripts why a WebSocket has failed, so
 * a node is asked after each failed attempt.
 * @param {(isBlocked: boolean) => void} onChange
 * @returns {() => void} ends the reports
 */
export function followBlockedSockets(onChange) {
  /** @type {Set<string>} the nodes that said so when they were last asked */
  const blocked = new Set()
  let wasBlocked = false
  /** @type {number | null | undefined} the `retryAt` of the last failed attempt */
  let askedFor
  let hasEnded = false

  function report() {
    if (roost.status === 'online') blocked.clear()
    if (hasEnded || wasBlocked === (blocked.size > 0)) return
    wasBlocked = !wasBlocked
    onChange(wasBlocked)
  }

  const unsubscribe = roost.subscribe(async ({ status, retryAt }) => {
    if (status === 'offline' && retryAt !== askedFor) {
      askedFor = retryAt
      const [node] = roost.nodes
      if (await isBlockedAt(node)) blocked.add(node)
      else blocked.delete(node)
    }
    report()
  })
  return () => {
    hasEnded = true
    unsubscribe()
  }
}

/**
 * False if the node does not answer.
 * @param {string} node
 */
async function isBlockedAt(node) {
  const limit = new AbortController()
  setTimeout(() => limit.abort(), TIMEOUT_MS)
  try {
    const response = await fetch(`${node}/api/auth`, { cache: 'no-store', signal: limit.signal })
    return (await response.json()).websockets_blocked === true
  } catch {
    return false
  }
}
