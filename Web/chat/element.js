import { element, listen, write } from './base/dom.js'
import { explain } from './base/errors.js'
import { direction, locale, t } from './base/language.js'
import { grant, hasAccess, roost, share } from './base/roost.js'
import { Route } from './base/route.js'
import { onDevice } from './base/storage.js'
import { CHOSEN_THEME, sheetOf } from './base/styles.js'
import { loadFirstScreen } from './shell/first-screen.js'

/**
 * @typedef {import('/client.js').Roost} Roost
 * @typedef {import('/client.js').RoostOptions['getToken']} GetToken
 */

const PROPERTIES = ['getToken', 'client', 'conversation', 'with']
const RETRY_MS = 2000

/** Holds the element's place in the page while the other styles load. */
const BOX = new CSSStyleSheet()
BOX.replaceSync(':host { display: block; block-size: 560px; overflow: clip } :host([hidden]) { display: none }')

/**
 * `<roost-chat>`: a whole chat for any page. docs/guide/element.md describes its interface.
 *
 * The chat is in a shadow root. An iframe would isolate it too, but browsers partition or block an iframe's storage,
 * and would clip its menus and dialogs. All elements of a page share one client, because a device has one session.
 * Styles and markup are loaded as data, so the page's Content Security Policy needs no exception for styles or Trusted
 * Types. Names of custom elements are global, so ours begin with `roost-`.
 */
export class RoostChat extends HTMLElement {
  static observedAttributes = ['conversation', 'with', 'theme']
  /** @type {Set<RoostChat>} Those in the page. */
  static #all = new Set()

  route = new Route()
  /** It applies unless the attribute or the user names another. */
  defaultTheme = 'light'
  #root = this.attachShadow({ mode: 'open' })
  /** @type {GetToken} */
  #getToken
  /** @type {Roost | undefined} The one that the page has given. */
  #client
  /** @type {AbortController | null} Ends all that the element does for as long as it is in a page and signed in. */
  #showing = null
  #isReady = false

  constructor() {
    super()
    this.#root.adoptedStyleSheets = [BOX]
  }

  connectedCallback() {
    // What a page has set before this script came hides the accessors.
    for (const name of PROPERTIES.filter(name => Object.hasOwn(this, name))) {
      const value = Reflect.get(this, name)
      Reflect.deleteProperty(this, name)
      Reflect.set(this, name, value)
    }
    RoostChat.#all.add(this)
    this.#startAll()
  }

  disconnectedCallback() {
    RoostChat.#all.delete(this)
    this.#stop()
  }

  /** @param {string} name @param {string | null} old @param {string | null} value */
  attributeChangedCallback(name, old, value) {
    if (old === value) return
    if (name !== 'theme') this.route.fix(this.conversation || (this.with && `@${encodeURIComponent(this.with)}`))
    else if (this.#root.firstChild) this.#dress()
  }

  get conversation() { return this.getAttribute('conversation') }
  set conversation(id) { this.setAttribute('conversation', id ?? '') }

  get with() { return this.getAttribute('with') }
  set with(user) { this.setAttribute('with', user ?? '') }

  get getToken() { return this.#getToken }
  set getToken(getToken) {
    this.#getToken = getToken
    this.#startAll()
  }

  /** @returns {Roost | undefined} */
  get client() { return this.#client ?? (this.#isReady ? roost : undefined) }
  set client(client) {
    this.#client = client
    this.#startAll()
  }

  /** @param {string | null} conversationId null shows the list alone */
  open(conversationId) {
    if (!this.route.isFixed) this.route.go(conversationId)
  }

  /** @override */
  focus() {
    const { open, thread } = this.route
    /** @type {HTMLElement | null} */
    const field = this.#root.querySelector(thread ? 'roost-thread textarea' : open ? 'textarea' : 'input')
    field?.focus()
  }

  /** What one element is given serves all. */
  #startAll() {
    if (!RoostChat.#all.has(this)) return
    for (const each of [...RoostChat.#all, this]) grant(each.#getToken, each.#client)
    for (const each of RoostChat.#all) each.#start()
  }

  async #start() {
    if (this.#showing) return
    const { signal } = this.#showing = new AbortController()
    try {
      await this.#load(signal)
      signal.throwIfAborted()
      this.#dress()
      listen(window, 'storage', () => this.#dress(), { signal })
      const status = this.#say(t('Connecting…'))
      if (!hasAccess()) return this.#fail({ code: 'unauthorized' })
      const [{ showMessenger }] = await Promise.all([import('./shell/messenger.js'), this.#connect(status, signal)])
      signal.throwIfAborted()
      showMessenger(this.#newFrame(), this.route, signal)
      this.#isReady = true
      this.dispatchEvent(new Event('ready'))
    } catch (/** @type {any} */ error) {
      // The element shows a sentence for users, but a developer needs to know what is wrong with a token or a URL.
      if (error.code === 'invalid_field' || error instanceof TypeError) console.warn('Roost:', error.message)
      if (!signal.aborted) this.#fail(error)
    }
  }

  /**
   * Loads the markup and the styles, and tries again until they come.
   * @param {AbortSignal} signal
   */
  async #load(signal) {
    let status
    while (!await loadFirstScreen(this.lang).catch(() => null)) {
      signal.throwIfAborted()
      status ??= this.#say(explain({ code: 'unreachable' }))
      await new Promise(resolve => setTimeout(resolve, RETRY_MS))
    }
  }

  /** @param {HTMLElement} status @param {AbortSignal} signal */
  async #connect(status, signal) {
    const client = await share(this.getAttribute('nodes')?.match(/[^\s,]+/g), signal)
    signal.throwIfAborted()
    for (const stop of [
      client.on('signedOut', reason => {
        this.#fail({ code: 'unauthorized' })
        if (reason) {
          import('./conversation/forget-account.js').then(module => module.forgetAccount(reason)).catch(() => {})
        }
      }),
      client.subscribe(({ storageError }) => storageError && write(status, explain(storageError))),
    ]) signal.addEventListener('abort', stop)
    await client.connect()
  }

  #stop() {
    this.#showing?.abort()
    this.#showing = null
    this.#isReady = false
    this.#root.replaceChildren()
  }

  /** @param {any} error */
  #fail(error) {
    const wasAsked = hasAccess()
    this.#stop()
    if (error.code !== 'unauthorized') {
      const retry = element('button', { type: 'button', onclick: () => this.#startAll() }, t('Try again'))
      return this.#say(explain(error)).after(retry)
    }
    this.#say(t('Sign in to chat.'))
    if (wasAsked) this.dispatchEvent(new Event('signedout'))
  }

  #dress() {
    const sheet = sheetOf(this.getAttribute('theme') ?? onDevice.getItem(CHOSEN_THEME) ?? this.defaultTheme)
    if (this.#root.adoptedStyleSheets[1] !== sheet) this.#root.adoptedStyleSheets = [BOX, sheet]
  }

  /** @param {string} text @returns {HTMLElement} */
  #say(text) {
    const status = element('p', { role: 'status' }, text)
    this.#newFrame().append(element('div', { id: 'waiting' }, status))
    return status
  }

  /** @returns {HTMLElement} */
  #newFrame() {
    const frame = element('div', { id: 'frame', lang: locale, dir: direction() })
    this.#root.replaceChildren(frame)
    return frame
  }
}

// A page may load this script from several nodes, so that one of them can be down.
if (!customElements.get('roost-chat')) customElements.define('roost-chat', RoostChat)
