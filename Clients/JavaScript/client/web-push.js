// This module is loaded on demand. It imports nothing, because it would get a second copy beside the bundled client.

/**
 * @typedef {import('./core/core.js').Core} Core
 * @typedef {typeof import('./base/errors.js').RoostError} ErrorClass
 */

/** Without internet, browsers wait for ever. */
const SUBSCRIBE_WITHIN = 15_000

/** @param {Core} core @param {PushManager} manager @param {ErrorClass} RoostError */
export async function subscribe(core, manager, RoostError) {
  const { vapid_public_key } = await core.http.get('/push')
  const options = { userVisibleOnly: true, applicationServerKey: vapid_public_key }
  const subscribing = manager.subscribe(options).catch(async error => {
    // The browser still has a subscription for the key of another cluster.
    const old = error.name === 'InvalidStateError' && await manager.getSubscription()
    if (!old) throw error
    await old.unsubscribe()
    return manager.subscribe(options)
  })
  return new Promise((resolve, reject) => {
    const late = new RoostError('unreachable', "the browser's push service does not answer: is the internet down?")
    const timer = core.environment.setTimer(() => reject(late), SUBSCRIBE_WITHIN)
    subscribing.then(resolve, reject).finally(() => core.environment.clearTimer(timer))
  })
}
