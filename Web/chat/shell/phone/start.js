import { isFirstVisit, show, withModule } from '../../base/on-demand.js'
import { isInstallable, isTouchScreen } from './installable.js'

/**
 * Loads the offer to install the chat, and the dialog for what another app has shared, if they are needed.
 * @param {HTMLElement} chat
 */
export async function startAsApp(chat) {
  const offer = () => !isFirstVisit && isTouchScreen() && isInstallable() &&
    withModule('shell/phone/install.js', (/** @type {typeof import('./install.js')} */ module) =>
      module.offerInstall(chat))
  offer()
  addEventListener('beforeinstallprompt', offer)
  const shared = await globalThis.caches?.match('shared')
  if (shared) await show('shell/phone/share.js', shared)
}
