import { element, parts, write } from '../../base/dom.js'
import { explain } from '../../base/errors.js'
import { locale, t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { inTab } from '../../base/storage.js'
import { SETTING_UP, currentTeam } from '../../base/team.js'
import { browserName } from '../../base/text/browser-name.js'
import { showKeptNote } from '../../base/ui/notes.js'
import { admission, faceOf, invitationTo, inviteIn, refusedInvites } from '../../conversation/groups/invitation.js'
import { reloadOnceServed } from '../recover.js'
import { warningFor, whoWouldLose } from '../unsent/former-user.js'
import { endReason, wasThrownOut } from './thrown-out.js'

/**
 * The link in the address, and where it leads or why that is not known. The group of a sign-up link is null.
 * @typedef {Partial<import('/client.js').InviteDetails> & { code?: string, error?: any }} Invite
 */

/** The server takes shorter ones unless `password_min` says otherwise, since programs have always set them. */
export const SHORTEST_PASSWORD = 8
const RETRY_MS = 1000

const wordsFor = way => way === 'login' ? {
  title: currentTeam() ? t('Sign in to {team}', { team: currentTeam().name }) : t('Sign in to Roost'),
  submit: t('Sign in'), question: t('New here?'), other: t('Create an account'), hint: '',
} : {
  title: t('Create your account'), submit: t('Create account'), question: t('Have an account?'), other: t('Sign in'),
  hint: t('At least {count} characters', { count: SHORTEST_PASSWORD }),
}

/** A node does not tell why a token was revoked. In a team, people choose their new password themselves. */
const afterReset = () => currentTeam() ? ''
  : t('If your password was reset, sign in with the one you were given. Then choose your own in the settings.')

/** The first page: one form that signs in, or makes an account and signs in. Tells by `signed-in`. */
export class SignIn extends HTMLElement {
  #parts = parts(this)
  #form = this.querySelector('form')
  #way = 'login'
  /** @type {Invite} */
  #invite = {}
  /** The last attempt got no answer, so it may have made the account. */
  #wasCutOff = false
  #hasRegistered = false
  #takesPasswords = true
  #canLink = true
  #isSuggested = false
  #hasExpired = false

  connectedCallback() {
    this.#form.addEventListener('submit', event => this.#submit(event))
    this.#parts.other.addEventListener('click', () => this.#take(this.#way === 'login' ? 'register' : 'login'))
    this.#parts.reveal.addEventListener('change', () => this.#reveal(this.#parts.reveal.checked))
    this.#parts.link.addEventListener('click', () => this.#link())
    addEventListener('hashchange', () => this.hidden || this.show())
    // An automatic update would empty the form, perhaps while the user looks up their password.
    addEventListener('roost-update', event => {
      if (!this.hidden && ['name', 'username', 'password'].some(part => this.#parts[part].value)) event.preventDefault()
    })
  }

  async show(hasExpired = this.#hasExpired) {
    this.#hasExpired = hasExpired
    const [ways, invite, former] = await Promise.all([admission(), this.readInvite(), whoWouldLose()])
    // Nobody knows yet whom an identity provider will sign in, so this is the only warning on that way.
    write(this.#parts.unsent, former ? warningFor(former) : '')
    this.#parts.unsent.hidden = !former
    const { passwords = true, registration, issuers } = ways
    const { code, group, error } = invite
    const hasProvider = issuers?.some(({ login }) => login)
    if (hasProvider) await (await import('./provider-login.js')).offer(this.#form, issuers, passwords)
    const mayRegister = passwords && (registration !== 'closed' || group === null || Boolean(error?.retryable))
    this.#parts.other.parentElement.hidden = !mayRegister
    const needsSetup = Boolean(ways.needs_setup) && (passwords || hasProvider) && group !== null
    this.#parts.setup.hidden = !needsSetup
    this.#parts.command.textContent = 'roost team setup --name NAME'
    this.#parts.closed.hidden =
      mayRegister || !passwords || hasProvider || Boolean(group) || needsSetup || this.#isSuggested
    this.#parts.invitation.replaceChildren(...aboutInvite(invite, mayRegister || hasProvider))
    this.#takesPasswords = passwords
    this.#canLink = passwords || Boolean(hasProvider)
    if (currentTeam()) this.#speakOfTeam()
    this.#take(mayRegister && code && !error ? 'register' : 'login')
    if (!passwords) write(this.#parts.error, t('This server takes no passwords. Sign in from the app that uses it.'))
    this.hidden = false
    showKeptNote()
    this.#focus(this.#isSuggested ? this.#parts.password : this.querySelector('.providers button'))
  }

  #speakOfTeam() {
    this.classList.add('team')
    write(this.#parts.forgot.firstChild, t('Forgot your password? Ask an admin of your team for a reset link.'))
    write(this.#parts.closed, t('New here? Ask an admin of your team for an invite.'))
  }

  /** @param {string} username */
  suggest(username) {
    this.#parts.username.value = username
    this.#isSuggested = true
  }

  /**
   * What this device calls itself in a link. The module for links must not import `browserName`: nodes would serve that
   * as a part of `page.js`, which shows the chats as soon as it loads.
   */
  get deviceName() { return browserName(navigator) ?? t('A browser') }

  async readInvite() { return this.#invite = await inviteInAddress() }

  /**
   * Once signed in, joins the group that the form has shown. After a refusal the link stays, and the chat says why.
   * A new account is in the groups of its sign-up link already. The first of them is opened, or the user's only group.
   */
  async followInvite() {
    const { code, group, groups, guest, setup } = this.#invite
    if (group === undefined || refusedInvites.has(code)) return
    if (setup) inTab.setItem(SETTING_UP, 'true')
    const isMember = ({ id }) => roost.conversations().get(id)?.role
    const isOutside = !this.#hasRegistered && !groups.every(isMember)
    if (isOutside && guest) return
    try {
      if (setup && !this.#hasRegistered) await roost.team.becomeAdmin(code)
      if (group || isOutside) (await roost.acceptInvite(code, { history: 0 })).close()
      const target = group ?? groups.find(isMember) ?? onlyGroup()
      history.replaceState(null, '', target ? `#${target.id}` : location.pathname + location.search)
    } catch (error) {
      if (error.retryable) await new Promise(resolve => setTimeout(resolve, RETRY_MS)).then(() => this.followInvite())
      else refusedInvites.set(code, error)
    }
  }

  #take(way) {
    this.#way = way
    for (const [part, text] of Object.entries(wordsFor(way))) write(this.#parts[part], text)
    write(this.#parts.error, '')
    this.#parts.password.autocomplete = way === 'login' ? 'current-password' : 'new-password'
    this.#parts.name.parentElement.hidden = way === 'login'
    this.#parts.forgot.hidden = way !== 'login' || !this.#takesPasswords
    this.#parts.link.hidden = way !== 'login' || !this.#canLink
    this.#parts.ended.hidden = way !== 'login' || !wasThrownOut()
    write(this.#parts.ended, this.#whyEnded())
    this.#focus()
  }

  #whyEnded() {
    if (this.#hasExpired) return t('Your sign-in has expired.')
    const detail = {
      removed: t('This device was removed from your account, and its copy of your chats is deleted.'),
      disabled: t('Your account is disabled.'), deleted: '',
    }[endReason()] ?? (this.#takesPasswords ? afterReset() : '')
    return `${t('You have been signed out.')} ${detail}`
  }

  #focus(preferred = null) {
    const first = preferred ?? this.#parts[this.#way === 'login' ? 'username' : 'name']
    first.focus()
  }

  /** @param {boolean} isShown */
  #reveal(isShown) {
    this.#parts.reveal.checked = isShown
    this.#parts.password.type = isShown ? 'text' : 'password'
  }

  async #submit(event) {
    event.preventDefault()
    const { username, password } = this.#parts
    if (this.#way === 'register' && [...password.value].length < SHORTEST_PASSWORD) {
      write(this.#parts.error, t('Choose a password of at least {count} characters.', { count: SHORTEST_PASSWORD }))
      return password.focus()
    }
    write(this.#parts.error, '')
    this.#parts.submit.disabled = true
    // Password managers offer to save only what is in a password field.
    this.#reveal(false)
    try {
      if (!await this.#maySwitchTo(username.value.trim())) return this.#focus()
      if (!await this.#enter(username.value.trim(), password.value)) return this.#take('login')
      this.#finish()
    } catch (error) {
      this.#wasCutOff ||= error.retryable
      write(this.#parts.error, explain(error, this.#way))
    } finally {
      this.#parts.submit.disabled = false
    }
  }

  /** @param {string} username */
  async #maySwitchTo(username) {
    const former = await whoWouldLose(username)
    if (!former) return true
    const { askToSwitch } = await import('../unsent/switch-accounts.js')
      .catch(() => Promise.reject({ code: 'unreachable' }))
    return askToSwitch(this, former)
  }

  #finish() {
    this.#form.reset()
    this.#take('login')
    this.hidden = true
    this.dispatchEvent(new Event('signed-in'))
  }

  async #link() {
    this.#parts.link.disabled = true
    const linking = await import('../devices/claim.js').catch(reloadOnceServed)
    if (!linking) return write(this.#parts.error, explain({ code: 'unreachable' }))
    const isLinked = await linking.linkThisDevice(this)
    this.#parts.link.disabled = false
    if (isLinked) this.#finish()
    else this.#parts.link.focus()
  }

  /** Resolves to false if the user gives up at the second factor. */
  async #enter(username, password) {
    const complete = entering => entering.then(() => true, error => this.#passSecondFactor(error, username, password))
    if (this.#way === 'login') return complete(roost.login(username, password))
    const earlier = this.#wasCutOff ? await complete(roost.login(username, password)).catch(() => null) : null
    const invite = this.#invite.code
    const onInviteRefused = reason => refusedInvites.set(invite, reason)
    const isSignedIn = earlier ?? await complete(roost.register(username, password, { invite, onInviteRefused }))
    this.#hasRegistered = true
    const name = this.#parts.name.value.trim()
    if (!isSignedIn || !name) return isSignedIn
    // The account exists now. If the name cannot be sent, the form keeps it, and the next attempt only signs in.
    this.#wasCutOff = true
    await roost.updateProfile({ name })
    return true
  }

  async #passSecondFactor(error, username, password) {
    if (!['code_required', 'totp_required'].includes(error.code)) throw error
    const { askForCode, enrolFirst } = await import('../second-factor/sign-in.js')
      .catch(() => Promise.reject({ code: 'unreachable', retryable: true }))
    return error.code === 'code_required' ? askForCode(this, username, password) : enrolFirst(this, password)
  }
}

function onlyGroup() {
  const groups = roost.conversations().items.filter(({ type }) => type === 'group' || type === 'channel')
  return groups.length === 1 ? groups[0] : null
}

/** @returns {Promise<Invite>} */
async function inviteInAddress() {
  const code = inviteIn(location.hash.slice(1))
  return code ? roost.describeInvite(code).then(told => ({ code, ...told }), error => ({ code, error })) : {}
}

/** @param {Invite} invite @param {boolean} mayRegister */
function aboutInvite(invite, mayRegister) {
  const [{ code, group, error }, team] = [invite, currentTeam()?.name]
  if (error) return [element('p', { className: 'error', role: 'alert' }, explain(error, 'join'))]
  if (code && !group && team) return aboutTeamInvite(invite, team)
  if (!group) return code ? [element('p', {}, t('You are invited to create an account.'))] : []
  const closed = team ? t('New here? Ask an admin of your team for an invite.')
    : t('This link cannot create an account. Sign in, or ask whoever runs this server for a sign-up link.')
  const greeting = team && t('{team} invites you to', { team })
  // Photos are only for those who are signed in.
  return [invitationTo({ ...group, avatar: null }, greeting), ...(mayRegister ? [] : [element('p', {}, closed)])]
}

/** @param {Invite} invite @param {string} team */
function aboutTeamInvite({ groups, guest, setup }, team) {
  const names = new Intl.ListFormat(locale).format(groups.map(group => faceOf(group).name))
  return [element('div', { className: 'invitation' },
    element('small', { hidden: setup },
      guest ? t('You are invited as a guest to') : t('You are invited to the team')),
    element('strong', { dir: 'auto' }, team),
    element('p', {}, setup ? t('You will be the admin of this team.') : names && t('Groups: {names}', { names })))]
}

customElements.define('sign-in', SignIn)
