import { element, layer } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { HERE } from '../../base/storage.js'
import { copyText } from '../../base/ui/clipboard.js'
import { wideButton } from '../../base/ui/dialog.js'
import { qrCode } from '../../base/ui/qr-code.js'
import { admission } from './invitation.js'

/**
 * A link into the chat, with its QR code and the ways to pass it on.
 * @param {string} place what follows the # @returns {HTMLElement}
 */
export function linkBox(place, needsAccount = true) {
  const page = layer().getRootNode().host.getAttribute('invite-page')
  const box = element('div', { className: 'link-box' })
  /** @param {string} start @param {boolean} [isClosed] */
  const draw = (start, isClosed) => box.replaceChildren(
    ...waysToPassOn(Object.assign(new URL(start, location.href), { hash: place }).href),
    element('small', { hidden: !isClosed || !needsAccount },
      t('Only people who have an account here can use this link.')))
  draw(page ?? HERE)
  if (page) return box
  admission().then(({ registration }) => {
    // No answer: this page's node is down, and a link to it would lead nowhere.
    if (registration !== 'open') draw(registration ? HERE : `${roost.nodes[0]}/`, registration === 'closed')
  })
  return box
}

/** @param {string} url */
function waysToPassOn(url) {
  const picture = element('figure')
  const field = element('input', {
    value: url, readOnly: true, dir: 'ltr', ariaLabel: t('Link'), onfocus: () => field.select(),
  })
  qrCode(url, t('The link as a QR code')).then(svg => picture.append(svg), () => picture.remove())
  const share = wideButton('share', t('Share'), () => navigator.share({ url }).catch(() => {}))
  share.hidden = !navigator.share
  const copy = wideButton('copy', t('Copy link'), () => copyText(url))
  return [picture, field, element('div', { className: 'actions' }, copy, share)]
}
