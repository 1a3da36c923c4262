import { parts, write } from './dom.js'
import { explain } from './errors.js'
import { t } from './language.js'
import { showKeptNote } from './notes.js'
import { roost } from './roost.js'

/** The server takes shorter ones unless `password_min` says otherwise, since programs have always set them. */
export const SHORTEST_PASSWORD = 8

const wordsFor = way => way === 'login' ? {
  title: t('Sign in to Roost'), submit: t('Sign in'), question: t('New here?'), other: t('Create an account'), hint: '',
} : {
  title: t('Create your account'), submit: t('Create account'), question: t('Have an account?'), other: t('Sign in'),
  hint: t('At least {count} characters', { count: SHORTEST_PASSWORD }),
}

/** The first page: one form that signs in, or makes an account and signs in. Tells by `signed-in`. */
export class SignIn extends HTMLElement {
  #parts = parts(this)
  #form = this.querySelector('form')
  #way = 'login'

  connectedCallback() {
    this.#form.addEventListener('submit', event => this.#submit(event))
    this.#parts.other.addEventListener('click', () => this.#take(this.#way === 'login' ? 'register' : 'login'))
  }

  async show() {
    const signal = /** @type {any} */ (AbortSignal).timeout(5000)
    const { passwords = true, registration } =
      await fetch('api/auth', { signal }).then(answer => answer.json()).catch(() => ({}))
    this.#parts.other.parentElement.hidden = !passwords || registration === 'closed'
    if (!passwords) write(this.#parts.error, t('This server takes no passwords. Sign in from the app that uses it.'))
    this.hidden = false
    showKeptNote()
    this.querySelector('input').focus()
  }

  #take(way) {
    this.#way = way
    for (const [part, text] of Object.entries(wordsFor(way))) write(this.#parts[part], text)
    write(this.#parts.error, '')
    this.#parts.password.autocomplete = way === 'login' ? 'current-password' : 'new-password'
    this.querySelector('input').focus()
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
    try {
      await roost[this.#way](username.value.trim(), password.value)
      this.#form.reset()
      this.#take('login')
      this.hidden = true
      this.dispatchEvent(new Event('signed-in'))
    } catch (error) {
      write(this.#parts.error, explain(error, this.#way))
    } finally {
      this.#parts.submit.disabled = false
    }
  }
}

customElements.define('sign-in', SignIn)
