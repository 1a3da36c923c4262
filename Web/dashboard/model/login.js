import { Refusal } from './admin.js'

/** @typedef {{ name: string, login?: { label: string } }} Issuer */

/** "Sign in with…". The node does all of OpenID Connect. This tab holds its ticket while the user is at the provider. */
export class Login {
  /** @type {{ name: string, label: string }[]} */
  providers = []
  /** Why the last login has signed nobody in. */
  problem = ''

  #hasAsked = false

  /** @param {import('./admin.js').Admin} admin @param {() => void} onchange */
  constructor(admin, onchange) {
    this.admin = admin
    this.onchange = onchange
  }

  /** A dashboard under another path of this origin has its own. */
  static get #place() {
    return new URL('roost-admin-login', location.href).pathname.slice(1)
  }

  /** Finishes a login if the browser has just come back from a provider. */
  async resume() {
    if (/[?&](code|error)=/.test(location.search)) await this.#finish().catch((error) => this.#fail(error))
  }

  /** Asks the node, unless it has answered before. */
  async learnProviders() {
    if (this.#hasAsked) return
    this.#hasAsked = true
    /** @type {{ issuers: Issuer[] } | null} */
    const auth = await this.admin.getIfThere('/admin/auth')
    this.#hasAsked = auth !== null
    if (!auth) return
    this.providers = auth.issuers.flatMap(({ name, login }) => (login ? { name, label: login.label } : []))
    this.onchange()
  }

  /** @param {string} issuer */
  async begin(issuer) {
    try {
      const address = location.origin + location.pathname
      const { url, ticket } = await this.admin.post('/admin/login/begin', { issuer, redirect_uri: address })
      sessionStorage.setItem(Login.#place, JSON.stringify({ ticket, page: location.hash }))
      location.assign(url)
    } catch (error) {
      this.#fail(error)
      this.onchange()
    }
  }

  async #finish() {
    const url = location.href
    const { ticket, page = '' } = JSON.parse(sessionStorage.getItem(Login.#place) ?? '{}')
    sessionStorage.removeItem(Login.#place)
    history.replaceState(null, '', location.pathname + page)
    // A tab that has begun no login takes none, so nobody can plant theirs by a link.
    if (!ticket) throw new Refusal(0, 'the login was not begun in this tab')
    this.admin.token = (await this.admin.post('/admin/login/finish', { ticket, url })).access_token
  }

  /** @param {unknown} error */
  #fail(error) {
    this.problem = error instanceof Refusal ? error.message : 'this browser does not let the page save data'
  }
}
