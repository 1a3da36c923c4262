import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { HEADLESS } from './headless.js'
import { skipUnless } from './skip.js'

const driver = process.env.CHROMEDRIVER ?? '/usr/bin/chromedriver'

/** For `test(name, { skip }, …)`: why there can be no browser here. */
export const skip = skipUnless(
  existsSync(driver), `no chromedriver at ${driver}: install chromium-driver, or name one in CHROMEDRIVER`)

/** Chromium without a window, driven over WebDriver (https://www.w3.org/TR/webdriver2/). */
export class Browser {
  /** @param {number} port @param {string[]} more arguments for Chromium */
  static async start(port, more = []) {
    const browser = new Browser(port)
    for (;;) {
      const { ready } = await browser.#call('GET', '/status').catch(() => ({}))
      if (ready) break
      await new Promise(resolve => setTimeout(resolve, 50))
    }
    const args = [...HEADLESS, ...more]
    const { sessionId } = await browser.#call('POST', '/session', {
      capabilities: { alwaysMatch: { browserName: 'chrome', 'goog:chromeOptions': { args } } },
    })
    browser.session = `/session/${sessionId}`
    await browser.#call('POST', `${browser.session}/timeouts`, { script: 30_000 })
    return browser
  }

  constructor(port) {
    this.url = `http://127.0.0.1:${port}`
    this.process = spawn(driver, [`--port=${port}`], { stdio: 'ignore' })
  }

  /** Opens an address in a new tab. @param {string} url @returns {Promise<string>} the tab */
  async open(url) {
    this.empty ??= await this.#call('GET', `${this.session}/window`)
    await this.#call('POST', `${this.session}/window`, { handle: this.empty })
    const { handle } = await this.#call('POST', `${this.session}/window/new`, { type: 'tab' })
    await this.#call('POST', `${this.session}/window`, { handle })
    await this.#call('POST', `${this.session}/url`, { url })
    return handle
  }

  /** Runs a function in a tab, and gives what it returns. Its arguments travel as JSON. */
  async run(tab, work, ...args) {
    await this.#call('POST', `${this.session}/window`, { handle: tab })
    const script = `
      const values = [...arguments], done = values.pop();
      (${work})(...values).then(value => done({ value }), error => done({ error: error.stack }))`
    const { value, error } = await this.#call('POST', `${this.session}/execute/async`, { script, args })
    if (error) throw new Error(error)
    return value
  }

  async reload(tab) {
    await this.#call('POST', `${this.session}/window`, { handle: tab })
    await this.#call('POST', `${this.session}/refresh`, {})
  }

  async close(tab) {
    await this.#call('POST', `${this.session}/window`, { handle: tab })
    await this.#call('DELETE', `${this.session}/window`)
  }

  async stop() {
    await this.#call('DELETE', this.session).catch(() => {})
    this.process.kill()
  }

  async #call(method, path, body) {
    const response = await fetch(this.url + path, { method, body: body && JSON.stringify(body) })
    const { value } = await response.json()
    if (value?.error) throw new Error(`${value.error}: ${value.message}`)
    return value
  }
}
