import { t } from './language.js'
import { roost } from './roost.js'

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
  let isBlocked = false
  /** @type {number | null | undefined} the `retryAt` of the last failed attempt */
  let askedFor
  let hasEnded = false

  /** @param {boolean} value */
  const report = value => {
    if (!hasEnded && value !== isBlocked) onChange(isBlocked = value)
  }

  async function ask() {
    const limit = new AbortController()
    setTimeout(() => limit.abort(), TIMEOUT_MS)
    try {
      const ways = await (await fetch(`${roost.nodes[0]}/api/auth`, { cache: 'no-store', signal: limit.signal })).json()
      // A node that says nothing may not have seen an attempt yet, so it does not take back what another has said.
      if (ways.websockets_blocked && roost.status !== 'online') report(true)
    } catch {
      report(false)
    }
  }

  const unsubscribe = roost.subscribe(({ status, retryAt }) => {
    if (status === 'online') report(false)
    if (status !== 'offline' || retryAt === askedFor) return
    askedFor = retryAt
    ask()
  })
  return () => {
    hasEnded = true
    unsubscribe()
  }
}
