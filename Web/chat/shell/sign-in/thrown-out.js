import { keep, onDevice, own } from '../../base/storage.js'

/** @typedef {import('/client.js').AccountEnd} AccountEnd */

/** The value is `true`, `false`, or the reason that a node has given for ending the session. */
const KEY = own('roost.signed-in')

/**
 * Notes whether the user expects to be signed in on this device: yes from a sign-in on, and no once they leave.
 * @param {boolean} isExpected
 */
export const expectSession = isExpected => keep(KEY, String(isExpected))

/**
 * Keeps a node's reason for the sign-in page, which follows after a reload.
 * @param {AccountEnd} reason
 */
export function noteEnd(reason) {
  if (reason === 'revoked' || !hasSignedOut()) keep(KEY, reason)
}

/** Why a node has ended the last session, if it has said so. */
export function endReason() {
  const value = onDevice.getItem(KEY)
  return value && !['true', 'false'].includes(value) ? /** @type {AccountEnd} */ (value) : undefined
}

/** For the sign-in: whether the last session has ended although the user did not end it here. */
export const wasThrownOut = () => onDevice.getItem(KEY) !== null && !hasSignedOut()

export const hasSignedOut = () => onDevice.getItem(KEY) === 'false'
