import { forgetDrafts } from './chat/drafts.js'
import { indexedDBStore } from './client.js'
import { inTab, onDevice, own } from './storage.js'

/** These keys tell of the user. The others are the device's preferences, or public. */
const KEYS = ['roost.drafts.owner', 'roost.reset-link.dismissed', 'roost.reactions', 'roost.emoji.recent']
const TAB_KEYS = ['roost.setting-up', 'roost.places']

/** `attachments/picture-store.js` fills this database, and is loaded only where there are pictures. */
export const pictureDatabase = indexedDBStore(own('roost-pictures'))
/** The key of the id of the user whose pictures are stored. */
export const PICTURES_OWNER = own('roost.pictures.owner')

export function forgetPictures() {
  onDevice.removeItem(PICTURES_OWNER)
  return pictureDatabase.clear().catch(() => {})
}

/** Removes what the chat keeps of an account that has signed out or ended. The client has emptied its own store. */
export function forgetAccount() {
  for (const key of KEYS) onDevice.removeItem(own(key))
  for (const key of TAB_KEYS) inTab.removeItem(own(key))
  return Promise.allSettled([forgetDrafts(), forgetPictures()])
}
