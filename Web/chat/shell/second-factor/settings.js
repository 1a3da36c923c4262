import { element } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { field, openDialog } from '../../base/ui/dialog.js'
import { note } from '../../base/ui/notes.js'
import { showStep, step } from '../../base/ui/step.js'
import { subscribe } from '../notifications/notifications.js'
import { codeField, enrol } from './enrol.js'

export const styles = 'shell/second-factor/second-factor.css'

/** The part of the settings that tells whether the user has a second factor, and changes that. */
export function show() {
  const place = element('div', { className: 'close-set' })
  /** @param {string} label @param {() => HTMLDialogElement} open */
  const button = (label, open) => element('button', { type: 'button', onclick: () => {
    open().addEventListener('close', () => {
      draw()
      place.querySelector('button').focus()
    })
  } }, label)
  const draw = () => place.replaceChildren(...roost.me?.totp ? [
    element('p', {}, t('Your second factor is on. Recovery codes left: {left}', { left: roost.me.recoveryCodesLeft })),
    element('div', { className: 'pair' }, button(t('Replace'), setUp), button(t('Turn off'), turnOff)),
  ] : [
    element('p', {}, t('With a second factor, signing in also takes a code from an app on your phone.')),
    button(t('Set up'), setUp),
  ])
  const describe = () => `${roost.me?.totp} ${roost.me?.recoveryCodesLeft}`
  let shown = describe()
  const stop = roost.on('change', () => {
    if (shown === describe()) return
    shown = describe()
    if (place.isConnected) draw()
    else stop()
  })
  draw()
  return place
}

function setUp() {
  const { dialog, place } = askForProof(t('Continue'), async ({ password, code }) => {
    enrol(place, await roost.totp.begin(password, { code }), () => dialog.close())
  })
  // Escape must not throw the recovery codes away.
  dialog.addEventListener('keydown', (/** @type {KeyboardEvent} */ event) => {
    if (event.key === 'Escape' && place.querySelector('.recovery-codes')) event.preventDefault()
  })
  // Ending the other tokens may end this device's push address too, as a new password does.
  dialog.addEventListener('close', () => subscribe())
  return dialog
}

function turnOff() {
  const { dialog } = askForProof(t('Turn off'), async ({ password, code }) => {
    await roost.totp.remove(password, code)
    dialog.close()
    note(t('Saved'))
  })
  return dialog
}

/**
 * Asks for the password, and for a code if the user has a factor.
 * @param {string} label @param {(values: import('../../base/ui/step.js').Values) => Promise<void>} submit
 */
function askForProof(label, submit) {
  const place = element('div')
  const dialog = openDialog(t('Second factor'), place)
  // A stray click beside the dialog must not throw the recovery codes away.
  dialog.closedBy = 'closerequest'
  showStep(place, step([
    // This tells password managers whose password is wanted.
    element('input', { autocomplete: 'username', value: roost.me?.username, hidden: true }),
    field(t('Password'), { name: 'password', type: 'password', required: true, autocomplete: 'current-password' }),
    roost.me?.totp ? codeField() : '',
  ], label, submit, 'factor'))
  return { dialog, place }
}
