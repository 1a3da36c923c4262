import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { keep, onDevice, own } from '../../base/storage.js'
import { note } from '../../base/ui/notes.js'

const ASKED = own('roost.persist.asked')

/**
 * Asks the browser not to evict the store, with its drafts and unsent messages, when the disk fills up. Chromium and
 * Safari decide silently by how much the site is used, so they are asked at the first message of each visit. Firefox
 * shows a prompt, so it is asked only once, when a message has to wait on the device.
 * @param {HTMLElement} frame
 */
export function keepStore(frame) {
  const prompts = navigator.userAgent.includes('Firefox/')
  let hasAsked = false
  frame.addEventListener('sent', async () => {
    if (hasAsked || !navigator.storage?.persist) return
    if (prompts && (roost.status === 'online' || onDevice.getItem(ASKED))) return
    hasAsked = true
    if (await navigator.storage.persisted().catch(() => true)) return
    if (prompts) {
      // A prompt that the user ignores never settles, so it counts from now.
      keep(ASKED, 'true')
      note(t('Your message waits on this device. Allow your browser to keep it.'))
    }
    navigator.storage.persist().catch(() => {})
  }, { capture: true })
}
