import { once } from 'node:events'
import { userInfo } from 'node:os'
import { NodeWebSocket } from '../../../../Clients/JavaScript/client/node-websocket.js'

export const ELEMENT = 'element-6066-11e4-a52e-4f735466cecf'

const WINDOW = { width: 1200, height: 720 }
/** Bits of Firefox's `ui.…PointerCapabilities`. */
const [FINGER, MOUSE] = [1, 6]
const PREFERENCES = {
  'media.navigator.streams.fake': true,
  'media.navigator.permission.disabled': true,
  'media.peerconnection.ice.loopback': true,
  'network.dns.localDomains': 'roost.test',
  'alerts.useSystemBackend': false,
  'dom.push.connection.enabled': false,
  'ui.prefersReducedMotion': 1,
}

/**
 * What WebDriver cannot do, by https://www.w3.org/TR/webdriver-bidi/. Scripts go that way too, since WebDriver runs
 * them beside the page, with other globals and modules. `Browser` describes the methods.
 */
export class Firefox {
  static driver = process.env.GECKODRIVER ?? 'geckodriver'
  static options = ['--port=0', '--websocket-port=0', '--allow-system-access']
  static announcement = /Listening on [\d.]+:(\d+)/
  /** Firefox refuses to run as root if one of these paths belongs to another user, as in a container on GitHub. */
  static environment = { HOME: userInfo().homedir, XDG_RUNTIME_DIR: undefined, XAUTHORITY: undefined }

  #call
  #socket
  #tab
  #lastId = 0
  #waiting = new Map()
  #complaints = []

  /** @param {(method: string, path: string, body?: object) => Promise<any>} call a command of the session */
  constructor(call) { this.#call = call }

  /** @param {string} language @param {{ width: number, height: number } | null} phone */
  static capabilities(language, phone) {
    const pointer = phone ? FINGER : MOUSE
    const prefs = {
      ...PREFERENCES, 'intl.accept_languages': language, 'dom.w3c_touch_events.enabled': phone ? 1 : 0,
      'ui.primaryPointerCapabilities': pointer, 'ui.allPointerCapabilities': pointer,
    }
    return { webSocketUrl: true, 'moz:firefoxOptions': { args: ['-headless'], prefs } }
  }

  /** @param {{ webSocketUrl: string }} capabilities */
  async connect({ webSocketUrl }) {
    this.#socket = new NodeWebSocket(webSocketUrl, [])
    this.#socket.onmessage = ({ data }) => this.#receive(JSON.parse(data))
    await once(this.#socket.request, 'upgrade')
    await this.#send('session.subscribe', { events: ['log.entryAdded'] })
  }

  /** @param {string} tab @param {{ width: number, height: number } | null} phone */
  enter(tab, phone) {
    this.#tab = tab
    return this.resize(phone)
  }

  /** @param {string} script the body of a function @param {unknown[]} args */
  async run(script, args) {
    const { result, exceptionDetails } = await this.#send('script.callFunction', {
      // All but elements travels as JSON.
      functionDeclaration: `async (...args) => {
        const values = args.map(each => each instanceof Node ? each : JSON.parse(each))
        const result = await (function () { ${script} })(...values)
        return result instanceof Node ? result : JSON.stringify(result) ?? 'null'
      }`,
      arguments: args.map(each =>
        each?.[ELEMENT] ? { sharedId: each[ELEMENT] } : { type: 'string', value: JSON.stringify(each ?? null) }),
      target: { context: this.#tab }, awaitPromise: true,
    })
    if (exceptionDetails) throw new Error(exceptionDetails.text)
    return result.sharedId ? { [ELEMENT]: result.sharedId } : JSON.parse(result.value)
  }

  /** WebDriver's own command is a hard reload here, which passes over the service worker. */
  reload() { return this.#send('browsingContext.reload', { context: this.#tab, wait: 'complete' }) }

  complaints() { return Promise.resolve(this.#complaints.splice(0)) }

  /** @param {{ width: number, height: number } | null} size */
  resize(size) { return this.#send('browsingContext.setViewport', { context: this.#tab, viewport: size ?? WINDOW }) }

  /** @param {string} theme */
  useTheme(theme) {
    const script = 'Services.prefs.setIntPref("layout.css.prefers-color-scheme.content-override", arguments[0])'
    return this.#inBrowser(script, theme === 'dark' ? 0 : 1)
  }

  /** @param {string} origin */
  allowNotifications(origin) {
    return this.#send('permissions.setPermission', { origin, descriptor: { name: 'notifications' }, state: 'granted' })
  }

  /** @param {string} origin @param {string} data */
  push(origin, data) {
    return this.#inBrowser(`const [origin, data] = arguments
      const owner = Services.scriptSecurityManager.createContentPrincipalFromOrigin(origin)
      Cc['@mozilla.org/push/Notifier;1'].getService(Ci.nsIPushNotifier)
        .notifyPushWithData(origin + '/', owner, '', [...new TextEncoder().encode(data)])`, origin, data)
  }

  /** @param {string} pattern */
  async block(pattern) {
    await this.#send('session.subscribe', { events: ['network.beforeRequestSent'] })
    const urlPatterns = [{ type: 'string', pattern }]
    const intercept = await this.#send('network.addIntercept', { phases: ['beforeRequestSent'], urlPatterns })
    return () => this.#send('network.removeIntercept', intercept)
  }

  /** @param {Function} work */
  async beforeEachPage(work) {
    const params = { functionDeclaration: String(work), contexts: [this.#tab] }
    const script = await this.#send('script.addPreloadScript', params)
    return () => this.#send('script.removePreloadScript', script)
  }

  /** Runs a script in Firefox's own window. */
  async #inBrowser(script, ...args) {
    await this.#call('POST', '/moz/context', { context: 'chrome' })
    try {
      await this.#call('POST', '/execute/sync', { script, args })
    } finally {
      await this.#call('POST', '/moz/context', { context: 'content' })
    }
  }

  #send(method, params) {
    this.#socket.send(JSON.stringify({ id: ++this.#lastId, method, params }))
    return new Promise((resolve, reject) => this.#waiting.set(this.#lastId, { resolve, reject }))
  }

  #receive({ type, id, result, message, method, params }) {
    if (method === 'log.entryAdded') this.#complaints.push(params.text)
    if (params?.isBlocked) this.#send('network.failRequest', { request: params.request.request })
    if (type === 'success') this.#waiting.get(id).resolve(result)
    if (type === 'error') this.#waiting.get(id).reject(new Error(message))
    this.#waiting.delete(id)
  }
}
