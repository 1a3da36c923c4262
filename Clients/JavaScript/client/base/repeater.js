const PAUSE = 500
/** The pause doubles up to this one for as long as calls fail. */
const MAX_PAUSE = 4_000

/**
 * Returns a function that has `work` done again: at once, but at most twice a second, and until it succeeds. Without a
 * connection it does nothing, so call it after each welcome.
 * @param {import('../core/core.js').Core} core @param {() => Promise<unknown>} work
 */
export function repeater(core, work) {
  let isDue = false
  let isRunning = false
  return async () => {
    isDue = true
    if (isRunning) return
    isRunning = true
    for (let pause = PAUSE; isDue && core.isWanted && !core.http.isOffline;) {
      isDue = false
      const hasFailed = await work().then(() => false, error => error.retryable || error.status === 429)
      isDue ||= hasFailed
      pause = hasFailed ? Math.min(2 * pause, MAX_PAUSE) : PAUSE
      await core.environment.pause(pause)
    }
    isRunning = false
  }
}

/**
 * Whether this frame may change the counts of threads, or who follows them.
 * @param {import('./wire').Frame} frame @param {string} [id] only in this conversation
 */
export function mayChangeThreads({ op, status, conversation, isAnswer, isStored }, id = conversation?.id) {
  if (op === 'status') return status === 'online'
  return op === 'conversation' && conversation.id === id && !isAnswer && !isStored
}
