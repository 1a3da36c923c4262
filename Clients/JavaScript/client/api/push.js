import { onDemand } from '../base/environment.js'
import { RoostError } from '../base/errors.js'

/** @typedef {import('../core/core.js').Core} Core */

/** @param {Core} core @param {import('../../client').PushAddress} address @param {{ clear?: boolean }} options */
export async function enablePush(core, address, { clear } = {}) {
  const subscription = 'pushManager' in address
    ? { provider: 'webpush', token: await (await onDemand.webPush()).subscribe(core, address.pushManager, RoostError) }
    : address
  await core.http.put(await path(core), { ...subscription, clear })
}

/** @param {Core} core */
export async function disablePush(core) {
  await core.http.delete(await path(core))
}

/** @param {Core} core */
const path = async core => `/devices/${await core.account.deviceId()}/push`
