import { inTab, keep, onDevice, own } from '../base/storage.js'
import { indexedDBStore } from '../client.js'
import { forgetDrafts } from './drafts.js'
import { forgetUnreadMarks } from './unread-marks.js'

/** The key of the id of the user whose drafts and other data this browser keeps. */
const OWNER = own('roost.drafts.owner')
/** The key of that user's username, by which the sign-in page warns that somebody else would delete their drafts. */
export const OWNER_NAME = own('roost.drafts.owner-name')
/** This key is set while the client's store has something unsent. */
export const WAITING = own('roost.waiting')
/** The name of a channel on which tabs ask each other what is unsent, and of a lock by which they are counted. */
export const TABS = own('roost-tabs')
/** The key of what `sign-on-again.js` knows of the current single sign-on. */
export const SIGN_ON = own('roost.sign-on')
/** These keys tell of the user. The others are the device's preferences, or public. */
const KEYS = ['roost.reset-link.dismissed', 'roost.reactions', 'roost.emoji.recent']
const TAB_KEYS = ['roost.setting-up', 'roost.places']

/** `features/later/stored.js` has a table in the database of the drafts. */
export const laterDatabase = indexedDBStore(own('roost-drafts'))
/** `conversation/attachments/picture-store.js` fills this database, and is loaded only where there are pictures. */
export const pictureDatabase = indexedDBStore(own('roost-pictures'))
/** The key of the id of the user whose pictures are stored. */
export const PICTURES_OWNER = own('roost.pictures.owner')

export function forgetPictures() {
  onDevice.removeItem(PICTURES_OWNER)
  return pictureDatabase.clear().catch(() => {})
}

async function forgetLater() {
  const records = await laterDatabase.read('later', '', '~')
  await laterDatabase.write(records.map(([userId]) => ['later', userId, null]))
}

/**
 * Removes what the chat keeps of an account that has signed out or ended. The client has emptied its own store.
 * @param {import('/client.js').AccountEnd} [reason] After `revoked` the user is expected back, so their drafts stay.
 */
export function forgetAccount(reason) {
  const keepsDrafts = reason === 'revoked'
  if (!keepsDrafts) for (const key of [OWNER, OWNER_NAME, WAITING]) onDevice.removeItem(key)
  for (const key of [SIGN_ON, ...KEYS.map(own)]) onDevice.removeItem(key)
  for (const key of TAB_KEYS) inTab.removeItem(own(key))
  forgetUnreadMarks()
  return Promise.allSettled([keepsDrafts ? forgetLater() : forgetDrafts(), forgetPictures()])
}

/**
 * Notes whose data this browser keeps, and removes that of a former user. Resolves to whether there was one.
 * @param {string | undefined} userId
 */
export async function claimStorage(userId) {
  const owner = onDevice.getItem(OWNER)
  if (!userId || userId === owner) return false
  const forgetting = owner && forgetAccount()
  keep(OWNER, userId)
  return Boolean(await forgetting)
}
