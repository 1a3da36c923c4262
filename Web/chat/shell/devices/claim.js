// The client loads this when it is first needed, by when the node that served the page may have failed.
import '../../client/linking.js'
import { element } from '../../base/dom.js'
import { explain } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { FILES, onDevice } from '../../base/storage.js'
import { note } from '../../base/ui/notes.js'
import { insteadOfSignIn, showStep, step, wayOut } from '../../base/ui/step.js'
import { SIGN_ON } from '../../conversation/forget-account.js'
import { admission } from '../../conversation/groups/invitation.js'
import { warningFor, whoWouldLose } from '../unsent/former-user.js'
import { digitsToCompare } from './digits.js'

/**
 * @typedef {import('/client.js').LinkClaim} LinkClaim
 * @typedef {import('../sign-in/sign-in.js').SignIn} SignIn
 */

/** The account is shown for this long before the device enters it, even if a stranger approves their link at once. */
const MIN_SHOWN_MS = 3000

const styled = new Promise(resolve => document.head.append(
  element('link', { rel: 'stylesheet', href: `${FILES}shell/devices/linking.css`, onload: resolve, onerror: resolve })))

/**
 * Takes the code of a link out of the address and the history, and goes on with it.
 * @param {SignIn} signIn
 */
export async function followLink(signIn) {
  const code = location.hash.slice('#link='.length)
  history.replaceState(null, '', location.pathname + location.search)
  // This brings the team's name and logo.
  await admission()
  await linkThisDevice(signIn, code)
  signIn.hidden = true
}

/**
 * "Link this device", in place of the sign-in form. Without a code, it asks for one.
 * @param {SignIn} signIn @returns {Promise<boolean>} whether the device was linked
 */
export async function linkThisDevice(signIn, code = '') {
  await styled
  return insteadOfSignIn(signIn, t('Link this device'), (place, finish) => {
    const leaving = new AbortController()
    const { signal } = leaving
    place.className = 'linking'
    const form = askForCode(code)
    if (code) form.requestSubmit()

    function cancel() {
      leaving.abort()
      finish(false)
    }

    /** @param {string} value @param {string} problem why the last code has led nowhere */
    function askForCode(value, problem = '') {
      const form = step(codeFields(value), t('Continue'), ({ code }) => present(code), 'link')
      form.append(wayOut(cancel))
      showStep(place, form)
      form.querySelector('.error')?.append(problem)
      return form
    }

    /** @param {string} typed */
    async function present(typed) {
      const claim = await roost.claimLinkCode(plainCode(typed), signIn.deviceName)
      if (!signal.aborted) wait(claim, null)
    }

    /**
     * @param {LinkClaim} claim @param {string | null} replaced the user who has agreed to be signed out
     * @returns {Promise<void>}
     */
    async function wait(claim, replaced) {
      try {
        const signedIn = await claim.replaces()
        const other = signedIn ?? await whoWouldLose(claim.username)
        if (other && other !== replaced) return askToReplace(claim, other, Boolean(signedIn))
        showStep(place, element('div', { className: 'step' }, aboutClaim(claim),
          element('p', { role: 'status' }, t('Waiting for the approval…')), wayOut(cancel)))
        if (!replaced) await new Promise(resolve => setTimeout(resolve, MIN_SHOWN_MS))
        await claim.finish({ replace: Boolean(replaced), signal })
      } catch (/** @type {any} */ error) {
        if (error.code === 'signed_in') return wait(claim, null)
        const ended = t('The other device has declined, or the code has expired. Get a new code there.')
        return void askForCode('', error.code === 'unknown_link' ? ended : explain(error, 'link'))
      }
      onDevice.removeItem(SIGN_ON)
      finish(true)
      note(t('You are signed in as {name}.', { name: claim.username }))
    }

    /** @param {LinkClaim} claim @param {string} name @param {boolean} isSignedIn */
    function askToReplace(claim, name, isSignedIn) {
      const warning = !isSignedIn ? warningFor(name) :
        t('{name} is signed in here. Going on signs them out, and deletes their drafts and unsent messages.', { name })
      const form = step([aboutClaim(claim), element('p', { className: 'warning' }, warning)],
        t('Switch accounts'), () => wait(claim, name), 'link')
      form.append(wayOut(cancel, isSignedIn ? t('Stay signed in as {name}', { name }) : t('Cancel')))
      showStep(place, form)
    }
  })
}

/** @param {LinkClaim} claim */
function aboutClaim({ username, digits }) {
  const about = digitsToCompare(t('Approve on your other device if it shows these digits:'), digits)
  about.prepend(element('p', {}, t('You are about to sign in as')), element('bdi', {}, username))
  return about
}

/** @param {string} value */
function codeFields(value) {
  const where = t('On a device where you are signed in, open the settings, then “{section}” and “{button}”.',
    { section: t('Devices'), button: t('Link a device') })
  const input = element('input', {
    name: 'code', value, required: true, autocomplete: 'off', autocapitalize: 'characters', spellcheck: false,
    dir: 'ltr', maxLength: 256,
  })
  input.setAttribute('autocorrect', 'off')
  input.setAttribute('aria-describedby', 'link-help')
  return [element('p', { id: 'link-help' }, where), element('label', {}, t('Code from the other device'), input)]
}

/**
 * The code in what was typed or pasted, which may be the whole link. A Japanese keyboard writes wide letters, and
 * keyboards have other dashes than the hyphen.
 * @param {string} typed
 */
const plainCode = typed => typed.normalize('NFKC').replace(/^.*#link=/, '').replace(/[\s\p{Pd}\p{Cf}ー−]/gu, '')
