import { inTab, own } from '../../base/storage.js'

/**
 * A reading position: the first message in view, and its distance from the bottom of the view. `focused` is the id of
 * the message that had the focus, and `origins` are the places that the user has jumped away from.
 * @typedef {{ seq: number, offset?: number, focused?: string, origins?: Place[] }} Place
 */

const KEY = own('roost.places')
/** The most places that outlast an update. Those that were stored first are dropped. */
const MAX_PLACES = 200

/** @returns {[string, Place][]} */
function stored() {
  try {
    return [...new Map(JSON.parse(inTab.getItem(KEY) ?? '[]'))]
  } catch {
    return []
  }
}

/** The places from before this page updated itself, by the id of their chat. */
export const placesBeforeUpdate = new Map(stored())
inTab.removeItem(KEY)

/**
 * Stores places for the next page in this tab. Without a place, a chat opens as usual.
 * @param {Iterable<[string, Place | undefined]>} places
 */
export function keepPlaces(places) {
  try {
    inTab.setItem(KEY, JSON.stringify([...new Map([...stored(), ...places])].slice(-MAX_PLACES)))
  } catch {
    // The storage is full, which must not prevent the update.
  }
}
