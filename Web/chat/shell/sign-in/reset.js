import { element } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { note } from '../../base/ui/notes.js'
import { insteadOfSignIn, showStep, step, wayOut } from '../../base/ui/step.js'
import { admission } from '../../conversation/groups/invitation.js'
import { SHORTEST_PASSWORD } from './sign-in.js'
import { endReason, expectSession } from './thrown-out.js'

/**
 * Shows the page of a reset link, until the password is changed or the user gives up. A placeholder's link welcomes its
 * person, who may also sign on at a provider.
 * @param {import('./sign-in.js').SignIn} signIn @param {string} code
 */
export async function resetPassword(signIn, code) {
  // The first request also brings the team's name and logo.
  const [{ passwords = true, issuers }, account] =
    await Promise.all([admission(), roost.previewReset(code).catch(() => null)])
  const newcomer = account?.joined === false ? account : null
  const title = newcomer ? t('Welcome, {name}', { name: newcomer.name ?? newcomer.username })
    : t('Choose a new password')
  const providers = newcomer && issuers?.some(({ login }) => login)
    ? await (await import('./provider-login.js')).providerButtons(issuers) : ''
  /** @type {string | null} */
  const username = await insteadOfSignIn(signIn, title, (place, finish) => {
    const save = async (/** @type {string} */ password) => finish(await roost.resetPassword(code, password))
    const form = passwords || !providers ? passwordForm(save, newcomer ? t('Continue') : t('Change password'))
      : element('form', { className: 'step' })
    if (newcomer) {
      const greeting = t('Your chats are waiting for you. Your username is {name}.', { name: newcomer.username })
      form.prepend(element('p', {}, greeting), providers)
    }
    form.append(wayOut(() => finish(null)))
    showStep(place, form)
  })
  signIn.hidden = true
  history.replaceState(null, '', location.pathname + location.search)
  if (!username) return
  // A device that another tab has found signed out already keeps its drafts.
  if (!endReason()) expectSession(false)
  signIn.suggest(username)
  note(newcomer ? t('Now sign in with your new password') : t('Your password is changed'))
}

/** @param {(password: string) => Promise<void>} save @param {string} label of the button */
function passwordForm(save, label) {
  const count = SHORTEST_PASSWORD
  const input = element('input', {
    name: 'fresh', type: 'password', required: true, autocomplete: 'new-password', autocapitalize: 'none',
    spellcheck: false, maxLength: 1024,
  })
  const reveal = (/** @type {boolean} */ isShown) => { input.type = isShown ? 'text' : 'password' }
  const shown = element('input', { type: 'checkbox', onchange: () => reveal(shown.checked) })
  return step([
    element('label', {}, t('New password'), input, element('small', {}, t('At least {count} characters', { count }))),
    element('label', { className: 'reveal' }, shown, t('Show password')),
  ], label, ({ fresh }) => {
    if ([...fresh].length < count) throw new Error(t('Choose a password of at least {count} characters.', { count }))
    // Password managers offer to save only what is in a password field.
    reveal(shown.checked = false)
    return save(fresh)
  }, 'reset')
}
