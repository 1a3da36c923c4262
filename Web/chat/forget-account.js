import { forgetDrafts } from './chat/drafts.js'
import { inTab, onDevice, own } from './storage.js'

/** These keys tell of the user. The others are the device's preferences, or public. */
const KEYS = ['roost.drafts.owner', 'roost.reset-link.dismissed', 'roost.reactions', 'roost.emoji.recent']

/** Removes what the chat keeps of an account that is disabled or deleted. The client has emptied its own store. */
export function forgetAccount() {
  for (const key of KEYS) onDevice.removeItem(own(key))
  inTab.removeItem(own('roost.setting-up'))
  return forgetDrafts().catch(() => {})
}
