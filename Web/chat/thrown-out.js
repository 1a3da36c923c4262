import { keep, onDevice, own } from './storage.js'

const KEY = own('roost.signed-in')

/**
 * Notes whether the user expects to be signed in on this device: yes from a sign-in on, and no once they leave.
 * @param {boolean} isExpected
 */
export const expectSession = isExpected => keep(KEY, String(isExpected))

/** For the sign-in: whether the last session has ended although the user did not end it here. */
export const wasThrownOut = () => onDevice.getItem(KEY) === 'true'

export const hasSignedOut = () => onDevice.getItem(KEY) === 'false'
