import { keep, onDevice, own } from './storage.js'

const KEY = own('roost.signed-in')

/**
 * Notes whether the user expects to be signed in on this device: yes from a sign-in on, and no once they leave.
 * @param {boolean} isExpected
 */
export const expectSession = isExpected => isExpected ? keep(KEY, 'true') : onDevice.removeItem(KEY)

/** For the sign-in: whether the last session has ended although the user did not end it here. */
export const wasThrownOut = () => Boolean(onDevice.getItem(KEY))
