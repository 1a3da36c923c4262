import { spawn, spawnSync } from 'node:child_process'
import { skipUnless } from '../../../../Clients/JavaScript/test/support/skip.js'
import { Chromium } from './chromium.js'
import { ELEMENT, Firefox } from './firefox.js'
import { WebKit } from './webkit.js'

const { ROOST_BROWSER = 'chromium', ROOST_SCREEN = 'desktop' } = process.env
const ENGINES = { chromium: Chromium, firefox: Firefox, webkit: WebKit }
if (!ENGINES[ROOST_BROWSER]) throw new Error('ROOST_BROWSER must be chromium, firefox or webkit')
if (!['desktop', 'phone'].includes(ROOST_SCREEN)) throw new Error('ROOST_SCREEN must be desktop or phone')

/** For `test(name, { skip }, …)`: why this browser cannot run here. */
export function skipWithout(engine) {
  const { driver } = ENGINES[engine]
  return skipUnless(!spawnSync(driver, ['--version']).error, `no ${driver}: install it`)
}

export const skip = skipWithout(ROOST_BROWSER)

export const PHONE = { width: 390, height: 844 }
/** The screen has a phone's size, and fingers instead of a mouse. */
export const isPhone = ROOST_SCREEN === 'phone'
const SIZE = isPhone ? PHONE : null
const PATIENCE_MS = 90_000

/** What functions in the page can use: `$` and `$$` find elements also inside of `roost-chat`. */
const FINDERS = `
  const roots = () => [document, ...[...document.querySelectorAll('roost-chat')].flatMap(chat => chat.shadowRoot ?? [])]
  const $$ = selector => roots().flatMap(root => [...root.querySelectorAll(selector)])
  const $ = selector => $$(selector)[0]`

/** A browser of its own, driven by WebDriver (https://www.w3.org/TR/webdriver2/). */
export class Browser {
  #driver
  #engine
  #session

  static async open(address, language = 'en-US', engine = ROOST_BROWSER) {
    const browser = new Browser()
    await browser.#start(ENGINES[engine], language)
    await browser.visit(address)
    return browser
  }

  async #start(Engine, language) {
    this.#engine = new Engine((...command) => this.#call(...command))
    const { port } = this.#driver = await (Engine.launch ?? launch)(Engine)
    this.#session = `http://127.0.0.1:${port}/session`
    const alwaysMatch = Engine.capabilities(language, SIZE)
    const { sessionId, capabilities } = await this.#call('POST', '', { capabilities: { alwaysMatch } })
    this.#session += `/${sessionId}`
    await this.#call('POST', '/timeouts', { script: 2 * PATIENCE_MS, pageLoad: 2 * PATIENCE_MS })
    await this.#engine.connect(capabilities)
    await this.#enter(await this.#call('GET', '/window'))
    await this.beforeEachPage(keepNotes)
  }

  async close() {
    await this.#call('DELETE', '')
    this.#driver.stop()
  }

  async #call(method, path, body) {
    const headers = { 'content-type': 'application/json' }
    const response = await fetch(this.#session + path, { method, headers, body: body && JSON.stringify(body) })
    const { value } = await response.json()
    if (!response.ok) throw new Error(value.message.split('\n')[0] || value.error)
    return value
  }

  async #enter(handle) {
    await this.#call('POST', '/window', { handle })
    await this.#engine.enter(handle, SIZE)
  }

  async visit(url) {
    await this.#call('POST', '/url', { url })
    await this.#engine.loaded?.()
  }

  back() {
    return this.#call('POST', '/back', {})
  }

  reload() {
    return this.#engine.reload()
  }

  /** Runs `work` in a new tab, which is closed afterwards. */
  async inAnotherTab(work) {
    const first = await this.#call('GET', '/window')
    await this.#enter((await this.#call('POST', '/window/new', { type: 'tab' })).handle)
    try {
      await work()
    } finally {
      await this.#call('DELETE', '/window')
      await this.#enter(first)
    }
  }

  /** What the page has written to its console since the last time. */
  complaints() {
    return this.#engine.complaints()
  }

  /** Of the page's own files, as they travelled. */
  loadedBytes() {
    return this.run(() => {
      const files = performance.getEntries()
        .filter(({ encodedBodySize, name }) => encodedBodySize && !/\/(api|files)\//.test(name))
      // The sign-in and the element share styles, and the copy for offline use asks for all again. Each travels once.
      const sizes = new Map(files.map(file => [file.name.split('#')[0], file.encodedBodySize]))
      return [...sizes.values()].reduce((sum, size) => sum + size)
    })
  }

  /** Calls a function in the page until it returns something true. */
  until(work, ...args) {
    return this.run(`async (...args) => {
      for (const end = performance.now() + ${PATIENCE_MS}; performance.now() < end;) {
        const found = await (${work})(...args)
        if (found) return found
        await new Promise(resolve => setTimeout(resolve, 20))
      }
      throw new Error('not in time')
    }`, ...args)
  }

  /** Calls a function in the page. */
  run(work, ...args) {
    // The built-in page has its modules in the folder of its version.
    const files = `const FILES = document.querySelector('[src$="app.js"]')?.src.slice(0, -'app.js'.length) ?? '/'`
    const source = String(work).replaceAll(`import('/`, `import(FILES + '`)
    return this.#engine.run(`${FINDERS}; ${files}; return (${source})(...arguments)`, args)
  }

  /** The first visible element with a text, as soon as there is one. */
  async see(selector, text = '') {
    const find = (selector, text) => $$(selector)
      .find(element => element.checkVisibility() && element.innerText.includes(text))
    try {
      return await this.until(find, selector, text)
    } catch (error) {
      const shown = await this.run(() => $$('body, #frame').map(root => root.innerText).join(' ')).catch(() => '')
      const beginning = JSON.stringify(shown.slice(0, 500))
      throw new Error(`there is no ${selector} with "${text}": ${error.message}. The page shows ${beginning}`)
    }
  }

  /** As `see`, for a page that is loaded again or leads to another, which ends a script that waits in it. */
  async reach(selector, text = '') {
    for (const end = Date.now() + PATIENCE_MS; Date.now() < end;) {
      const found = await this.see(selector, text).catch(() => null)
      if (found) return found
    }
    return this.see(selector, text)
  }

  /** Waits until the list of chats has a text, also where the open chat covers it. */
  async seeInList(text, part = '') {
    if (!isPhone) return this.see(`roost-conversation${part}`, text)
    return await this.until((text, part) => $$(`roost-conversation${part}`)
      .find(({ textContent }) => textContent.includes(text)), text, part)
  }

  /** Waits for a note with a text. It counts although it may have gone by itself before a busy machine looks. */
  async seeNote(text) {
    await this.until(text => notes.splice(0).some(note => note.includes(text)), text).catch(async error => {
      const alerts = await this.run(() => $$('[role=alert]').map(({ textContent }) => textContent).filter(Boolean))
      throw new Error(`there was no note with "${text}", and the page's alerts are [${alerts}]: ${error.message}`)
    })
  }

  /** Waits until a text is nowhere in the page, shown or hidden. */
  async seeNo(text) {
    await this.until(text => !$$('body, #frame').some(root => root.textContent.includes(text)), text)
      .catch(error => { throw new Error(`"${text}" is still there: ${error.message}`) })
  }

  async click(selector, text) {
    await this.#clickOn(await this.see(selector, text))
  }

  async #clickOn(element) {
    await this.#call('POST', `/element/${element[ELEMENT]}/click`, {}).catch(async error => {
      // WebKit's driver takes the icon of a button for something that covers it.
      if (!(this.#engine instanceof WebKit) || !error.message.includes('intercepted')) throw error
      await this.pressAt(await this.middleOf(element))
    })
  }

  middleOf(element) {
    return this.run(element => {
      const { x, y, width, height } = element.getBoundingClientRect()
      return { x: x + width / 2, y: y + height / 2 }
    }, element)
  }

  /** Presses and lets go at a point of the screen: with a finger on a phone, else with this button of the mouse. */
  pressAt({ x, y }, button = 0) {
    const pointerType = isPhone && !button ? 'touch' : 'mouse'
    const actions = [
      { type: 'pointerMove', x: Math.round(x), y: Math.round(y) },
      { type: 'pointerDown', button }, { type: 'pointerUp', button },
    ]
    const pointer = { type: 'pointer', id: pointerType, parameters: { pointerType }, actions }
    return this.#call('POST', '/actions', { actions: [pointer] })
  }

  /** Chooses an entry of the open menu, and then a file on the disk. The system's own picker does not open. */
  async pickFile(entry, path) {
    await this.run(() => { HTMLInputElement.prototype.click = () => {} })
    await this.click('.menu button', entry)
    const input = await this.until(() => $('input[type=file]'))
    await this.#call('POST', `/element/${input[ELEMENT]}/value`, { text: path })
  }

  /** Types a message, sends it, and types on. On a phone, Enter would begin a new line. */
  async send(text, next = '') {
    if (!isPhone) return this.type('textarea', text + Key.Enter + next)
    if (text) await this.type('textarea', text)
    await this.click('[data-part=send]')
    if (next) await this.type('textarea', next)
  }

  /** Where the open chat covers the list of chats, goes back to that. */
  async showList() {
    if (isPhone && await this.run(() => $('#app[open]') !== undefined)) await this.click('roost-view .back')
  }

  /** Chooses something from the menu of a message. */
  async press(text, entry) {
    await this.openMenu(text)
    await this.click('.menu button', entry)
  }

  /** On a phone, by a tap on the message's time. */
  async openMenu(text) {
    const item = await this.see('roost-message', text)
    if (!isPhone) return this.run(item => item.querySelector('[data-do=menu]').click(), item)
    await this.#clickOn(await this.run(item => item.querySelector('.meta'), item))
  }

  async type(selector, text) {
    const element = await this.see(selector)
    await this.#call('POST', `/element/${element[ELEMENT]}/value`, { text })
  }

  /** Types wherever the focus is. */
  typeBlindly(text) {
    const actions = [...text].flatMap(value => [{ type: 'keyDown', value }, { type: 'keyUp', value }])
    return this.#call('POST', '/actions', { actions: [{ type: 'key', id: 'keyboard', actions }] })
  }

  async hover(selector) {
    const origin = await this.see(selector)
    await this.run(origin => origin.scrollIntoView({ block: 'center' }), origin)
    const actions = [{ type: 'pointerMove', origin, x: 0, y: 0 }]
    await this.#call('POST', '/actions', { actions: [{ type: 'pointer', id: 'mouse', actions }] })
  }

  async allowNotifications() {
    const origin = await this.run(() => navigator.serviceWorker.ready.then(() => location.origin))
    await this.#engine.allowNotifications(origin)
    return origin
  }

  /** Waits until a conversation's notifications say this. Looking must wait for its turn: see `notifications.js`. */
  async seeNotifications(tag, ...texts) {
    const areShown = (tag, texts) => navigator.locks.request('roost.notifications', async () => {
      const shown = await (await navigator.serviceWorker.ready).getNotifications({ tag })
      globalThis.lastShown = shown.map(({ title, body }) => `${title}: ${body}`).join()
      return lastShown === texts.join()
    })
    await this.until(areShown, tag, texts).catch(async ({ message }) => {
      throw new Error(`the notifications are "${await this.run(() => self.lastShown)}", not "${texts}": ${message}`)
    })
  }

  /** Calls a function in each page that this tab loads from now on. Resolves to a function that ends this. */
  beforeEachPage(work) { return this.#engine.beforeEachPage(work) }

  /** Lets requests for an address fail. Resolves to a function that ends this. */
  block(url) { return this.#engine.block(url) }

  /** Gives the page's worker what a push service would. */
  push(origin, data) { return this.#engine.push(origin, JSON.stringify(data)) }

  /** Without a size, the screen gets its own again. */
  resize(size = SIZE) { return this.#engine.resize(size) }

  /** `light` or `dark`, as the system's setting, and without animations. */
  async useTheme(theme) {
    await this.#engine.useTheme(theme)
    await this.until(theme => matchMedia(`(prefers-color-scheme: ${theme})`).matches, theme)
  }

  /** A PNG of what is on screen, in base64. */
  screenshot() { return this.#call('GET', '/screenshot') }

  /** Only in Chromium. */
  devTools(command, params) { return this.#engine.devTools(command, params) }
}

/** Starts a driver that announces its port. */
function launch(Engine, retries = 3) {
  const env = { ...process.env, ...Engine.environment }
  const driver = spawn(Engine.driver, Engine.options, { env, stdio: ['ignore', 'pipe', 'ignore'] })
  return new Promise((resolve, reject) => {
    let said = ''
    // ChromeDriver picks a port that is free in IPv6, and gives up if it is taken in IPv4.
    driver.on('close', () => retries && said.includes('port not available') ? resolve(launch(Engine, retries - 1))
      : reject(new Error(`${Engine.driver} ended: ${said}`)))
    driver.stdout.on('data', data => {
      said += data
      const [, port] = Engine.announcement.exec(said) ?? []
      if (port) resolve({ port, stop: () => driver.kill() })
    })
  })
}

/** In the page: collects the text of each note. */
function keepNotes() {
  const notes = globalThis.notes = []
  const observer = new MutationObserver(changes => {
    const added = changes.flatMap(({ addedNodes }) => [...addedNodes])
    notes.push(...added.filter(node => node.className === 'notice').map(node => node.textContent))
  })
  const observe = root => {
    observer.observe(root, { subtree: true, childList: true })
    return root
  }
  const { attachShadow } = Element.prototype
  Element.prototype.attachShadow = function (options) { return observe(attachShadow.call(this, options)) }
  for (const root of [document, document.querySelector('roost-chat')?.shadowRoot]) if (root) observe(root)
}

/** Keys as WebDriver names them. */
export const Key = {
  Enter: '\uE007', ArrowUp: '\uE013', ArrowDown: '\uE015', ArrowLeft: '\uE012', Escape: '\uE00C', Control: '\uE009',
  Release: '\uE000', Tab: '\uE004', PageUp: '\uE00E', End: '\uE010',
}
