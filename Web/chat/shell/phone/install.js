import { element } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { keep, onDevice, own } from '../../base/storage.js'
import { openDialog, wideButton } from '../../base/ui/dialog.js'
import { isInstallable, takeInstallPrompt } from './installable.js'

const ANSWERED = own('roost.install.answered')

/**
 * Offers to install the chat, below the list of chats, until the user has answered once.
 * @param {HTMLElement} chat
 */
export function offerInstall(chat) {
  if (onDevice.getItem(ANSWERED) || chat.querySelector('.install')) return
  const close = () => {
    offer.remove()
    keep(ANSWERED, 'true')
  }
  /** @param {string} label @param {() => void} [run] */
  const answer = (label, run) => element('button', { type: 'button', className: 'link', onclick() {
    close()
    run?.()
  } }, label)
  const offer = chat.appendChild(element('aside', { className: 'install', slot: 'list-notice' },
    answer(t('Install as an app'), install), answer(t('Not now'))))
  addEventListener('appinstalled', close)
}

/** Returns the button for the settings, or an empty text if the browser cannot install the chat. */
export function installButton() {
  if (!isInstallable()) return ''
  const button = wideButton('download', t('Install as an app'), () => {
    install()
    button.hidden = !isInstallable()
  })
  return button
}

function install() {
  const installPrompt = takeInstallPrompt()
  if (installPrompt) installPrompt.prompt().catch(showSteps)
  else showSteps()
}

const showSteps = () => openDialog(t('Install as an app'),
  element('p', {}, t('In the menu of your browser, or under Share, choose “Add to Home Screen”.')))
