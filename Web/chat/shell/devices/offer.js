// The client loads this when it is first needed, by when the node that served the page may have failed.
import '../../client/linking.js'
import { element } from '../../base/dom.js'
import { explain } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { HERE } from '../../base/storage.js'
import { copyText } from '../../base/ui/clipboard.js'
import { openDialog, wideButton } from '../../base/ui/dialog.js'
import { note } from '../../base/ui/notes.js'
import { qrCode } from '../../base/ui/qr-code.js'
import { showStep, step } from '../../base/ui/step.js'
import { codeField } from '../second-factor/enrol.js'
import { digitsToCompare } from './digits.js'
import { nameOfDevice } from './name.js'

/** @typedef {import('/client.js').LinkCode} LinkCode */

export const styles = 'shell/devices/linking.css'

/**
 * "Link a device", at the device that is signed in. It shows a code, and then asks whether to let in the device that
 * has presented it. Closing the dialog ends a code that was not approved.
 * @param {() => void} onApproved
 */
export function show(onApproved) {
  const place = element('div', { className: 'linking' })
  const dialog = openDialog(t('Link a device'), place)
  const closing = new AbortController()
  const { signal } = closing
  /** @type {LinkCode | null} the code that still has to be ended */
  let offer = null
  dialog.addEventListener('close', () => {
    closing.abort()
    endCode()
  })
  begin()

  /** Errors are ignored, because a code that nobody approves lets nobody in, and ends by itself. */
  function endCode() {
    offer?.cancel().catch(() => {})
    offer = null
  }

  async function begin() {
    showStep(place, element('div', {}, element('p', { className: 'empty', tabIndex: -1 }, t('Connecting…'))))
    try {
      const created = await roost.createLinkCode()
      offer = created
      if (signal.aborted) return endCode()
      showStep(place, codeView(created))
      showStep(place, approvalForm(created, await created.waitForClaim({ signal })))
    } catch (error) {
      fail(error)
    }
  }

  /** @param {any} error */
  function fail(error) {
    endCode()
    if (signal.aborted) return
    const reason = error.code === 'unknown_link' ? t('This code has expired.') : explain(error, 'link')
    showStep(place, step([element('p', { tabIndex: -1 }, reason)], t('Show a new code'), begin, 'link'))
  }

  /** @param {LinkCode} claimed @param {{ deviceName: string, digits: string }} claim */
  function approvalForm(claimed, { deviceName, digits }) {
    const name = nameOfDevice({ name: deviceName })
    const warning =
      t('Approve only a device that you have in front of you. It can read all your chats and write as you.')
    const form = step([
      digitsToCompare(t('“{name}” wants to sign in as you. Does it show these digits?', { name }), digits),
      element('small', {}, warning),
      roost.me?.totp ? codeField() : '',
    ], t('Approve'), ({ code }) => claimed.approve({ code }).then(approved, error => {
      if (error.code !== 'unknown_link') throw error
      fail(error)
    }), 'link')
    form.append(element('button', { type: 'button', onclick: () => dialog.close() }, t('Decline')))
    return form
  }

  function approved() {
    offer = null
    dialog.close()
    note(t('Approved. The other device is signing in.'))
    onApproved()
  }
}

/** @param {LinkCode} offer */
function codeView({ code, link }) {
  const picture = element('figure')
  qrCode(link, t('The link as a QR code')).then(svg => picture.append(svg), () => picture.remove())
  const typing = t('Or open {address} there, choose “{button}”, and type this code:',
    { address: HERE.replace(/^https:\/\/|\/$/g, ''), button: t('Link this device') })
  return element('div', { className: 'link-box' },
    element('p', { tabIndex: -1 }, t('Scan this with the camera of your other device.')),
    picture,
    element('p', {}, typing),
    element('code', { dir: 'ltr', translate: false }, code),
    element('div', { className: 'actions' }, wideButton('copy', t('Copy the code'), () => copyText(code))),
    element('small', {}, t('It works once, for two minutes. Never give it to anybody else.')))
}
