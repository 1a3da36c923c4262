import { HEADLESS } from '../../../../Clients/JavaScript/test/support/headless.js'

const ARGUMENTS = [
  ...HEADLESS, '--remote-debugging-pipe',
  '--use-fake-device-for-media-stream', '--use-fake-ui-for-media-stream', '--allow-loopback-in-peer-connection',
  // A name for this machine at which a page is as insecure as at any plain-HTTP address.
  '--host-resolver-rules=MAP roost.test 127.0.0.1',
]
/** Without a screen, Chromium tells pages that nothing can hover. */
const WITH_MOUSE = '--blink-settings=primaryHoverType=2,availableHoverTypes=2'

/** What WebDriver cannot do, by https://chromedevtools.github.io/devtools-protocol. `Browser` describes the methods. */
export class Chromium {
  static driver = process.env.CHROMEDRIVER ?? 'chromedriver'
  static options = ['--port=0']
  static announcement = /successfully on port (\d+)/

  #call

  /** @param {(method: string, path: string, body?: object) => Promise<any>} call a command of the session */
  constructor(call) { this.#call = call }

  /** @param {string} language @param {{ width: number, height: number } | null} phone */
  static capabilities(language, phone) {
    const deviceMetrics = { ...phone, pixelRatio: 1, touch: true, mobile: true }
    const mobileEmulation = phone ? { deviceMetrics } : undefined
    const args = [...ARGUMENTS, `--accept-lang=${language}`, ...phone ? [] : [WITH_MOUSE]]
    return { 'goog:chromeOptions': { args, mobileEmulation }, 'goog:loggingPrefs': { browser: 'ALL' } }
  }

  connect() {}

  enter() {}

  /** @param {string} script the body of a function @param {unknown[]} args */
  run(script, args) { return this.#call('POST', '/execute/sync', { script, args }) }

  reload() { return this.#call('POST', '/refresh', {}) }

  complaints() { return this.#call('POST', '/se/log', { type: 'browser' }) }

  /** @param {{ width: number, height: number } | null} size */
  resize(size) {
    if (!size) return this.devTools('Emulation.clearDeviceMetricsOverride')
    return this.devTools('Emulation.setDeviceMetricsOverride', { ...size, deviceScaleFactor: 1, mobile: true })
  }

  /** @param {string} value */
  useTheme(value) {
    const features = [{ name: 'prefers-color-scheme', value }, { name: 'prefers-reduced-motion', value: 'reduce' }]
    return this.devTools('Emulation.setEmulatedMedia', { features })
  }

  /** @param {string} origin */
  allowNotifications(origin) {
    return this.devTools('Browser.grantPermissions', { origin, permissions: ['notifications'] })
  }

  /** @param {string} origin @param {string} data */
  async push(origin, data) {
    await this.devTools('ServiceWorker.enable')
    await this.devTools('ServiceWorker.deliverPushMessage', { origin, registrationId: '0', data })
  }

  /** @param {string} url */
  async block(url) {
    await this.devTools('Network.enable')
    await this.devTools('Network.setBlockedURLs', { urls: [url] })
    return () => this.devTools('Network.setBlockedURLs', { urls: [] })
  }

  /** @param {Function} work */
  async beforeEachPage(work) {
    const script = await this.devTools('Page.addScriptToEvaluateOnNewDocument', { source: `(${work})()` })
    return () => this.devTools('Page.removeScriptToEvaluateOnNewDocument', script)
  }

  /** @param {string} cmd @param {object} params */
  devTools(cmd, params = {}) { return this.#call('POST', '/goog/cdp/execute', { cmd, params }) }
}
