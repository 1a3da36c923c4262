import { element } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { show as showDialog } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { field, form, option, section } from '../../base/ui/dialog.js'
import { note, noteAfterReload } from '../../base/ui/notes.js'
import { ResetLinks } from '../../conversation/dialogs/reset-links.js'
import { forgetAccount } from '../../conversation/forget-account.js'
import { admission } from '../../conversation/groups/invitation.js'
import { accountSections } from '../../conversation/slots.js'
import { isSoundOn, switchSound } from '../../conversation/sound.js'
import { askForPermission, isOn, subscribe, turnOff, unsubscribe } from '../notifications/notifications.js'
import { notificationTrial, whyNoNotifications } from '../notifications/trial.js'
import { installButton } from '../phone/install.js'
import { codeField } from '../second-factor/enrol.js'
import { SHORTEST_PASSWORD } from '../sign-in/sign-in.js'
import { expectSession } from '../sign-in/thrown-out.js'
import { mayDropUnsent } from '../unsent/question.js'

/** @typedef {Record<string, string>} Values */

/** The settings of the built-in chat. A page that has the element signs its users in, and notifies them, by itself. */
export function show() {
  // An identity provider's user, named `issuer:subject`, has no password here, and leaves through the operator.
  const isLocal = !roost.me?.username.includes(':')
  const change = section(t('Password'), password)
  const factor = section(t('Second factor'), () => showDialog('shell/second-factor/settings.js'))
  change.hidden = !roost.me?.hasPassword
  factor.hidden = change.hidden
  // Unlike the notice of these links, this list cannot be closed.
  const resetLinks = section(t('Reset links of the last 30 days'), () => new ResetLinks())
  resetLinks.hidden = !roost.me?.resetLinks.length
  showDialog('shell/dialogs/settings.js',
    section(t('Notifications'), () => element('div', {}, notifications(), sound(), notificationTrial())),
    ...accountSections.map(({ title, module }) => section(title(), () => showDialog(module))),
    ...isLocal ? [change, factor, section(t('Delete account'), deletion)] : [],
    resetLinks, installButton(),
    element('button', { type: 'button', onclick: () => leave(t('Sign out anyway'), logout) }, t('Sign out')))
}

/** The browser asks once, and keeps the answer. */
function notifications() {
  const obstacle = whyNoNotifications()
  return option(t('Notify me of new messages'), {
    checked: isOn(), disabled: Boolean(obstacle),
    onchange: async (/** @type {{ target: HTMLInputElement }} */ { target }) => {
      if (target.checked) target.checked = await askForPermission()
      else await attempt(turnOff())
    },
  }, obstacle)
}

const sound = () => option(t('Play a sound for new messages'), {
  checked: isSoundOn(),
  onchange: (/** @type {{ target: HTMLInputElement }} */ { target }) => switchSound(target.checked),
})

function password() {
  const secret = { type: 'password', required: true, autocapitalize: 'none', spellcheck: false }
  const old = field(t('Old password'), { ...secret, name: 'old', autocomplete: 'current-password' })
  const fresh = field(t('New password'), {
    ...secret, name: 'fresh', autocomplete: 'new-password', minLength: SHORTEST_PASSWORD,
  })
  // So that password managers know whose it is.
  const username = element('input', { autocomplete: 'username', value: roost.me?.username, hidden: true })
  /** @param {boolean} isShown */
  const reveal = isShown => [old, fresh].forEach(({ control }) => { control.type = isShown ? 'text' : 'password' })
  const shown = option(t('Show password'), { onchange: () => reveal(shown.control.checked) })
  // Password managers offer to save only what is in a password field.
  const onsubmit = () => reveal(shown.control.checked = false)
  return form({ onsubmit }, [username, old, fresh, shown], t('Change password'), changePassword)
}

/** @param {Values} values @param {HTMLFormElement} form */
async function changePassword({ old, fresh }, form) {
  // With `totp_required` the password is changed too. The sign-in follows, and enrols the user.
  const changing = roost.changePassword(old, fresh)
    .catch(error => error.code === 'totp_required' || Promise.reject(error))
  if (!await attempt(changing.then(() => true), 'password')) return
  form.reset()
  subscribe()
  note(t('Your password is changed'))
}

const logout = () => unsubscribe().catch(() => {}).then(() => roost.logout())

/** The node wants the password again, if there is one: somebody else may sit at this device. */
async function deletion() {
  const { passwords = true, team, members_erase } = await admission()
  const mayErase = !team || members_erase
  const warning = element('p', {}, t('Your account is deleted for good. Nobody can bring it back.'))
  const password = passwords && roost.me?.hasPassword ? field(t('Password'), {
    name: 'password', type: 'password', required: true, autocomplete: 'current-password',
  }) : ''
  const messages = mayErase ? option(t('Also delete all my messages, for everyone'), { name: 'messages' })
    : element('p', {}, t('Your messages stay with the team.'))
  const end = (/** @type {Values} */ values) => leave(t('Delete my account'), async () => {
    await roost.deleteAccount(values.password, { messages: values.messages ? 'remove' : 'keep', code: values.code })
    noteAfterReload(t('Your account has been deleted'))
  })
  const code = roost.me?.totp ? codeField() : ''
  return form({ className: 'final' }, [warning, messages, password, code], t('Delete my account'), end)
}

/** @param {string} action confirms it if something is unsent @param {() => Promise<unknown>} end */
async function leave(action, end) {
  if (!await mayDropUnsent(action)) return
  // First, because every tab reloads as soon as the session has ended.
  expectSession(false)
  if (!await attempt(end().then(() => true), 'password')) return expectSession(true)
  await forgetAccount()
  location.replace('.')
}
