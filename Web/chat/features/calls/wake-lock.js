import { listen } from '../../base/dom.js'

/**
 * Keeps the screen on, because a phone that locks itself may cut off the microphone. Browsers give the lock up when the
 * page is hidden, so it is taken again on return. Where it is refused, as on a low battery, the call does without.
 * @returns {() => void} what ends it
 */
export function keepAwake() {
  const request = () => navigator.wakeLock?.request('screen').catch(() => undefined)
  let held = request()
  const release = () => void held?.then(lock => lock?.release())
  const stopListening = listen(document, 'visibilitychange', () => {
    release()
    if (!document.hidden) held = request()
  })
  return () => {
    stopListening()
    release()
  }
}
