import { spawn, spawnSync } from 'node:child_process'
import { skipUnless } from '../../../../Clients/JavaScript/test/support/skip.js'

const driver = process.env.CHROMEDRIVER ?? 'chromedriver'

/** For `test(name, { skip }, …)`: why there can be no browser here. */
export const skip = skipUnless(!spawnSync(driver, ['--version']).error, `no ${driver}: install chromium-driver`)

const ELEMENT = 'element-6066-11e4-a52e-4f735466cecf'
const OPTIONS = [
  '--headless=new', '--no-sandbox', '--disable-gpu', '--remote-debugging-pipe', '--window-size=1200,800',
  '--use-fake-device-for-media-stream', '--use-fake-ui-for-media-stream',
  // A name for this machine at which a page is as insecure as at any plain-HTTP address.
  '--host-resolver-rules=MAP roost.test 127.0.0.1',
]

/** What functions in the page can use: `$` and `$$` find elements also inside of `roost-chat`. */
const FINDERS = `
  const roots = () => [document, ...[...document.querySelectorAll('roost-chat')].flatMap(chat => chat.shadowRoot ?? [])]
  const $$ = selector => roots().flatMap(root => [...root.querySelectorAll(selector)])
  const $ = selector => $$(selector)[0]`

/** A browser of its own, driven by WebDriver (https://www.w3.org/TR/webdriver2/). */
export class Browser {
  #process = spawn(driver, ['--port=0'])
  #session

  static async open(address, language = 'en-US') {
    const browser = new Browser()
    await browser.#start([...OPTIONS, `--accept-lang=${language}`])
    await browser.visit(address)
    return browser
  }

  async #start(args) {
    const port = await new Promise((resolve, reject) => {
      let said = ''
      this.#process.on('exit', () => reject(new Error(`${driver} ended: ${said}`)))
      this.#process.stdout.on('data', data => {
        said += data
        const [, port] = /successfully on port (\d+)/.exec(said) ?? []
        if (port) resolve(port)
      })
    })
    this.#session = `http://127.0.0.1:${port}/session`
    const alwaysMatch = { 'goog:chromeOptions': { args }, 'goog:loggingPrefs': { browser: 'ALL' } }
    const { sessionId } = await this.#call('POST', '', { capabilities: { alwaysMatch } })
    this.#session += `/${sessionId}`
    await this.#call('POST', '/timeouts', { script: 90_000 })
    await this.beforeEachPage(keepNotes)
  }

  async close() {
    await this.#call('DELETE', '')
    this.#process.kill()
  }

  async #call(method, path, body) {
    const response = await fetch(this.#session + path, { method, body: body && JSON.stringify(body) })
    const { value } = await response.json()
    if (!response.ok) throw new Error(value.message.split('\n')[0])
    return value
  }

  visit(url) {
    return this.#call('POST', '/url', { url })
  }

  back() {
    return this.#call('POST', '/back', {})
  }

  reload() {
    return this.#call('POST', '/refresh', {})
  }

  /** Runs `work` in a new tab, which is closed afterwards. */
  async inAnotherTab(work) {
    const first = await this.#call('GET', '/window')
    await this.#call('POST', '/window', await this.#call('POST', '/window/new', { type: 'tab' }))
    try {
      await work()
    } finally {
      await this.#call('DELETE', '/window')
      await this.#call('POST', '/window', { handle: first })
    }
  }

  /** What the page has written to its console since the last time. */
  complaints() {
    return this.#call('POST', '/se/log', { type: 'browser' })
  }

  /** Of the page's own files, as they travelled. */
  loadedBytes() {
    return this.run(() => {
      const files = performance.getEntries()
        .filter(({ encodedBodySize, name }) => encodedBodySize && !/\/(api|files)\//.test(name))
      // The sign-in and the element share styles, which travel once.
      const sizes = new Map(files.map(file => [file.name, file.encodedBodySize]))
      return [...sizes.values()].reduce((sum, size) => sum + size)
    })
  }

  /** Calls a function in the page until it returns something true. */
  until(work, ...args) {
    return this.run(`async (...args) => {
      for (;;) {
        const found = await (${work})(...args)
        if (found) return found
        await new Promise(resolve => setTimeout(resolve, 20))
      }
    }`, ...args)
  }

  /** Calls a function in the page. */
  run(work, ...args) {
    return this.#call('POST', '/execute/sync', { script: `${FINDERS}; return (${work})(...arguments)`, args })
  }

  /** The first visible element with a text, as soon as there is one. */
  async see(selector, text = '') {
    const find = (selector, text) => $$(selector)
      .find(element => element.checkVisibility() && element.innerText.includes(text))
    try {
      return await this.until(find, selector, text)
    } catch (error) {
      throw new Error(`there is no ${selector} with "${text}": ${error.message}`)
    }
  }

  /** Waits for a note with a text. It counts although it may have gone by itself before a busy machine looks. */
  async seeNote(text) {
    await this.until(text => notes.splice(0).some(note => note.includes(text)), text)
      .catch(error => { throw new Error(`there was no note with "${text}": ${error.message}`) })
  }

  /** Waits until a text is nowhere in the page, shown or hidden. */
  async seeNo(text) {
    await this.until(text => !$$('body, #frame').some(root => root.textContent.includes(text)), text)
      .catch(error => { throw new Error(`"${text}" is still there: ${error.message}`) })
  }

  async click(selector, text) {
    const element = await this.see(selector, text)
    await this.#call('POST', `/element/${element[ELEMENT]}/click`, {})
  }

  async type(selector, text) {
    const element = await this.see(selector)
    await this.#call('POST', `/element/${element[ELEMENT]}/value`, { text })
  }

  async allowNotifications() {
    const origin = await this.run(() => navigator.serviceWorker.ready.then(() => location.origin))
    await this.devTools('Browser.grantPermissions', { origin, permissions: ['notifications'] })
    return origin
  }

  /** Waits until a conversation's notifications say this. Looking must wait for its turn: see `notifications.js`. */
  async seeNotifications(tag, ...texts) {
    const areShown = (tag, texts) => navigator.locks.request('roost.notifications', async () => {
      const shown = await (await navigator.serviceWorker.ready).getNotifications({ tag })
      return shown.map(({ title, body }) => `${title}: ${body}`).join() === texts.join()
    })
    await this.until(areShown, tag, texts)
      .catch(error => { throw new Error(`the notifications are not "${texts}": ${error.message}`) })
  }

  /** Calls a function in each page that this tab loads from now on. Resolves to a function that ends this. */
  async beforeEachPage(work) {
    const script = await this.devTools('Page.addScriptToEvaluateOnNewDocument', { source: `(${work})()` })
    return () => this.devTools('Page.removeScriptToEvaluateOnNewDocument', script)
  }

  /** A command of https://chromedevtools.github.io/devtools-protocol, for what WebDriver can't do. */
  devTools(cmd, params = {}) {
    return this.#call('POST', '/goog/cdp/execute', { cmd, params })
  }
}

/** In the page: collects the text of each note. */
function keepNotes() {
  const notes = globalThis.notes = []
  const observer = new MutationObserver(changes => {
    const added = changes.flatMap(({ addedNodes }) => [...addedNodes])
    notes.push(...added.filter(node => node.className === 'notice').map(node => node.textContent))
  })
  const observe = root => observer.observe(root, { subtree: true, childList: true }) ?? root
  const { attachShadow } = Element.prototype
  Element.prototype.attachShadow = function (options) { return observe(attachShadow.call(this, options)) }
  observe(document)
}

/** Keys as WebDriver names them. */
export const Key = {
  Enter: '\uE007', ArrowUp: '\uE013', ArrowDown: '\uE015', ArrowLeft: '\uE012', Escape: '\uE00C', Control: '\uE009',
}
