import { element } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { copyText } from '../../base/ui/clipboard.js'
import { qrCode } from '../../base/ui/qr-code.js'
import { showStep, step, wayOut } from '../../base/ui/step.js'

/** The field for a code. Recovery codes have letters, so phones show only digits where none can be meant. */
export const codeField = (takesRecoveryCode = true) => element('label', {},
  takesRecoveryCode ? t('Code from your authenticator app, or a recovery code') : t('Code from the app'),
  element('input', {
    name: 'code', required: true, autocomplete: 'one-time-code', autocapitalize: 'none', spellcheck: false, dir: 'ltr',
    inputMode: takesRecoveryCode ? 'text' : 'numeric', maxLength: 40,
  }))

/**
 * Shows a new key, asks for its first code, and then shows the recovery codes.
 * @param {HTMLElement} place @param {{ uri: string, secret: string }} key
 * @param {(isEnrolled: boolean) => void} finish
 */
export function enrol(place, { uri, secret }, finish) {
  const picture = element('figure', { className: 'key-picture' })
  qrCode(uri, t('The key as a QR code')).then(svg => picture.append(svg), () => picture.remove())
  const form = step([
    element('p', { tabIndex: -1 }, t('Scan this with an authenticator app, or enter the key there.')), picture,
    element('div', { className: 'key' }, element('code', { dir: 'ltr' }, secret.replace(/.{4}(?=.)/g, '$& ')),
      element('button', { type: 'button', className: 'link', onclick: () => copyText(secret) }, t('Copy key'))),
    codeField(false), element('small', {}, t('Your other devices will be signed out.')),
  ], t('Turn on'), async ({ code }) => {
    showStep(place, recoveryCodes(await roost.totp.confirm(code), () => finish(true)))
  }, 'factor')
  form.append(wayOut(() => finish(false)))
  showStep(place, form)
}

/** @param {string[]} codes @param {() => void} done */
function recoveryCodes(codes, done) {
  const text = `${codes.join('\n')}\n`
  const file = { href: `data:text/plain,${encodeURIComponent(text)}`, download: 'roost-recovery-codes.txt' }
  return step([
    element('p', { tabIndex: -1 },
      t('Keep these recovery codes in a safe place. Each signs you in once without the app. They are shown only now.')),
    element('ul', { className: 'recovery-codes', dir: 'ltr' },
      ...codes.map(code => element('li', {}, element('code', {}, code)))),
    element('div', { className: 'actions' },
      element('button', { type: 'button', onclick: () => copyText(text) }, t('Copy text')),
      element('button', { type: 'button', onclick: () => element('a', file).click() }, t('Download'))),
  ], t('I have saved them'), done, 'factor')
}
