import { RoostError } from './errors.js'

/** @typedef {import('./core.js').Core} Core */

/** Without internet, browsers wait for ever. */
const SUBSCRIBE_WITHIN = 15_000

/** @param {Core} core @param {import('../client').PushAddress} address @param {{ clear?: boolean }} options */
export async function enablePush(core, address, { clear } = {}) {
  const subscription = 'pushManager' in address
    ? { provider: 'webpush', token: await subscribe(core, address.pushManager) }
    : address
  await core.http.put(await path(core), { ...subscription, clear })
}

/** @param {Core} core */
export async function disablePush(core) {
  await core.http.delete(await path(core))
}

/** @param {Core} core */
const path = async core => `/devices/${await core.account.deviceId()}/push`

/** @param {Core} core @param {PushManager} manager */
async function subscribe(core, manager) {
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
