// "Sign in with…". The node does all of OpenID Connect. This tab holds its ticket while the user is at the provider.
import { element, write } from '../../base/dom.js'
import { explain } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { HERE, own } from '../../base/storage.js'
import { claimStorage } from '../../conversation/forget-account.js'
import { admission, refusedInvites } from '../../conversation/groups/invitation.js'
import { endReason, hasSignedOut } from './thrown-out.js'

/** @typedef {import('../../conversation/groups/invitation.js').Issuer} Issuer */
/** @typedef {{ url: string, ticket: string, issuer: string, label: string, isAutomatic: boolean }} Login */
/** @typedef {Omit<Login, 'url'> & { place: string }} Pending */
/** @typedef {{ code: string, message?: string }} Failure */

const PENDING = own('roost.login')

/** Why the last login has signed nobody in. */
const problem = element('p', { className: 'error', role: 'alert' })
let wasTurnedAway = false
const styled = new Promise(resolve => document.head.append(
  element('link', { rel: 'stylesheet', href: 'shell/styles/provider-login.css', onload: resolve, onerror: resolve })))

/**
 * Puts a button for each provider above the form's fields. Without passwords, the fields are hidden.
 * @param {HTMLFormElement} form @param {Issuer[]} issuers @param {boolean} hasPasswords
 */
export async function offer(form, issuers, hasPasswords) {
  const buttons = await providerButtons(issuers)
  form.querySelector('.providers')?.remove()
  form.querySelector('label')?.before(buttons)
  form.classList.toggle('without-passwords', !hasPasswords)
}

/** @param {Issuer[]} issuers @returns {Promise<HTMLElement>} */
export async function providerButtons(issuers) {
  await styled
  const buttons = issuers.flatMap(({ name, login }) => login ? element('button', {
    type: 'button', className: 'primary', onclick: () => begin(name, login.label),
  }, t('Sign in with {name}', { name: login.label })) : [])
  return element('div', { className: 'providers' }, ...buttons, problem)
}

/** @param {string} issuer @param {string} label */
async function begin(issuer, label) {
  write(problem, '')
  try {
    // The provider would otherwise sign the same person in again without asking.
    const prompt = hasSignedOut() || endReason() || wasTurnedAway ? 'login' : undefined
    leaveFor(await beginLogin(issuer, label, prompt))
  } catch (error) {
    report(/** @type {Failure} */ (error), label)
  }
}

/** Takes the user of a paused device to their provider, whose name begins their username unless it was linked. */
export async function signOnHere() {
  const providers = (await admission()).issuers?.filter(({ login }) => login) ?? []
  const provider = providers.find(({ name }) => roost.me?.username.startsWith(`${name}:`)) ?? providers[0]
  if (!provider?.login) throw Object.assign(new Error(), { code: 'unreachable' })
  leaveFor(await beginLogin(provider.name, provider.login.label))
}

/** @param {string} issuer @param {string} label @param {'login' | 'none'} [prompt] @returns {Promise<Login>} */
export async function beginLogin(issuer, label, prompt) {
  const { url, ticket } = await post('api/login/begin', { issuer, redirect_uri: HERE, prompt })
  return { url, ticket, issuer, label, isAutomatic: prompt === 'none' }
}

/** @param {Login} login */
export function leaveFor({ url, ...login }) {
  hold({ ...login, place: location.hash })
  if (login.isAutomatic) location.replace(url)
  else location.assign(url)
}

/**
 * Signs in with what the provider has put into the address, and goes back to the place that the user came for.
 * @param {import('./sign-in.js').SignIn} signIn @returns {Promise<string | void>} the issuer, if somebody is signed in
 */
export async function finish(signIn) {
  const url = location.href
  const { ticket, issuer, label = '', place = '', isAutomatic } = take()
  history.replaceState(null, '', location.pathname + place)
  // A tab that has begun no login takes none, so nobody can plant theirs by a link.
  if (!ticket) return report({ code: 'wrong_state' }, label)
  // First, because the login may use the invite up.
  const { code: invite } = await signIn.readInvite()
  const onInviteRefused = (/** @type {unknown} */ reason) => refusedInvites.set(invite ?? '', reason)
  try {
    const resetCode = /^#reset=([\w-]+)/.exec(place)?.[1]
    const { id } = await roost.finishLogin({ ticket, url, invite, resetCode, onInviteRefused })
    // After an automatic trip, the place is the former user's chat. A placeholder's link is used up.
    if ((await claimStorage(id) && isAutomatic) || resetCode) history.replaceState(null, '', location.pathname)
    return issuer
  } catch (/** @type {any} */ error) {
    // It is no error if the provider wants to see the user.
    if (!isAutomatic || error.code !== 'login_refused') report(error, label)
  }
}

/** @param {Pending} pending */
function hold(pending) {
  try {
    sessionStorage.setItem(PENDING, JSON.stringify(pending))
  } catch {
    throw Object.assign(new Error(), { code: 'no_storage' })
  }
}

/** @returns {Partial<Pending>} */
function take() {
  try {
    const pending = JSON.parse(sessionStorage.getItem(PENDING) ?? '{}')
    sessionStorage.removeItem(PENDING)
    return pending
  } catch {
    return {}
  }
}

/** @param {string} path @param {object} body */
async function post(path, body) {
  const options = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }
  const answer = await fetch(HERE + path, options).catch(() => null)
  const { code = 'unreachable', detail, ...fields } = await answer?.json().catch(() => null) ?? {}
  if (!fields.ticket) throw Object.assign(new Error(detail), { code })
  return fields
}

/**
 * Says why in the user's language. The node's own words are folded away, for whoever is asked to help.
 * @param {Failure} error @param {string} name the provider's
 */
function report(error, name) {
  wasTurnedAway ||= ['account_disabled', 'account_taken', 'invite_required'].includes(error.code)
  const again = t('This sign-in has expired or was not begun in this tab. Try again.')
  const broken = t('Signing in with {name} does not work. Tell whoever runs this server.', { name })
  const sentence = {
    login_expired: again, wrong_state: again, code_refused: again,
    wrong_return_address: broken, invalid_id_token: broken, provider_misconfigured: broken, unknown_issuer: broken,
    login_refused: t('{name} has not signed you in.', { name }),
    provider_unreachable: t('{name} cannot be reached. Try again in a moment.', { name }),
    account_disabled: t('Your account is disabled.'),
    account_taken: t('This account belongs to somebody else. Ask whoever runs this server.'),
    conflict: t('You have another account here already. Ask whoever runs this server to join the two.'),
    no_storage: t('To sign in, allow this site to save data in your browser.'),
  }[error.code]
  const words = element('small', { lang: 'en', dir: 'ltr' }, error.message)
  const detail = sentence && error.message ? [element('details', {}, element('summary', {}, t('Details')), words)] : []
  problem.replaceChildren(sentence ?? explain(error), ...detail)
}
