import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import process from 'node:process'
import { signUp, until } from '../../../../Clients/JavaScript/test/support/clients.js'
import { Cluster, skip as noCluster } from '../../../../Clients/JavaScript/test/support/cluster.js'
import { Browser, Key, skip as noBrowser } from './browser.js'

export const skip = noBrowser || noCluster

/** One node, Ann in a browser, and Bob and Cem as programs. `ann` is a program too: another device of hers. */
export class Scene {
  /** `servers` can start another kind of cluster. */
  static async start(port, language, settings = {}, servers = Cluster) {
    const scene = new Scene()
    const limits = { messages_per_second_user: 0, bytes_per_second_user: 0, calls_per_second_user: 0 }
    const config = { partitions: 2, limits, ...settings }
    const cluster = scene.cluster = await servers.start(port, { nodes: 1, config })
    for (const name of ['ann', 'bob', 'cem']) scene[name] = await scene.join(name)
    scene.page = await Browser.open(cluster.urls[0], language)
    await scene.signIn()
    return scene
  }

  #clients = []

  async join(name) {
    const client = await signUp(this.cluster.urls, name)
    this.#clients.push(client)
    await client.connect()
    return client
  }

  async signIn({ me } = this.ann) {
    await this.page.type('[name=username]', me.username)
    await this.page.type('[name=password]', 'correct horse battery' + Key.Enter)
    await this.page.see('#app')
  }

  async stop() {
    await Promise.all([this.page?.close(), ...this.#clients.map(client => client.close())])
    await this.cluster.stop()
  }

  /** A new group of the three, as Bob sees it. */
  group(name) {
    return this.bob.createGroup({ name, people: [this.ann.me.id, this.cem.me.id] })
  }

  /** The same, and the page has it open. */
  async openGroup(name) {
    const chat = await this.group(name)
    await this.open(name)
    return chat
  }

  async open(title) {
    await this.page.showList()
    await this.page.click('roost-conversation [data-part=title]', title)
    await this.page.see('roost-view header', title)
  }

  /** Types into the search above the list. */
  async search(text) {
    await this.page.showList()
    await this.page.type('#search', text)
  }

  /** Ann writes, and Bob's view of the message comes back. */
  async say(chat, text) {
    const before = chat.messages.at(-1)?.seq ?? 0
    await this.page.send(text)
    await until(chat, () => chat.messages.at(-1)?.seq > before)
    await this.page.see('roost-messages:not(:has([data-state=sending]))')
    return chat.messages.at(-1)
  }

  /** Chooses something from the menu of the open chat. */
  async choose(entry) {
    await this.page.click('[data-part=more]')
    await this.page.click('.menu button', entry)
  }

  /** Closes all dialogs. */
  async closeDialogs() {
    await this.page.run(() => $$('dialog').forEach(dialog => dialog.close()))
    await this.page.until(() => !$('dialog') && history.state.depth === (location.hash ? 1 : 0))
  }

  press(text, entry) { return this.page.press(text, entry) }

  /** Drops a file on the chat. */
  drop(name, type, bytes) {
    return this.page.run((name, type, base64) => {
      const dataTransfer = new DataTransfer()
      dataTransfer.items.add(new File([Uint8Array.from(atob(base64), letter => letter.charCodeAt(0))], name, { type }))
      $('textarea').dispatchEvent(new DragEvent('drop', { bubbles: true, dataTransfer }))
    }, name, type, bytes.toString('base64'))
  }

  /** Calls a method of the page's client. */
  client(method) {
    return this.page.run(async method => (await import('/base/roost.js')).roost[method](), method)
  }

  /** Leaves the open chat, and waits until the page has closed every chat as often as it has opened it. */
  async seeAllChatsClosed() {
    await this.page.run(async () => (await import('/base/route.js')).routeOf($('#app')).go(null))
    await this.page.until(async () => {
      const { roost } = await import('/base/roost.js')
      for (const { id } of roost.conversations().items) {
        // Only a chat that somebody else holds is the same object after a close.
        const first = await roost.open(id, { history: 0 })
        first.close()
        const second = await roost.open(id, { history: 0 })
        second.close()
        if (first === second) return false
      }
      return true
    })
  }

  field() { return this.page.run(() => $('textarea').value) }

  /** Lets the page draw twice, so that whatever it would do by itself is done. */
  settle() {
    return this.page.run(() => new Promise(resolve => requestAnimationFrame(() => requestAnimationFrame(resolve))))
  }

  /** While `work` runs, the node accepts connections and answers nothing. */
  async whileNodeHangs(work) {
    const pid = Number(readFileSync(`${this.cluster.directory}/node-1/roost.lock`, 'utf8'))
    assert.ok(pid > 1)
    process.kill(pid, 'SIGSTOP')
    try {
      await work()
    } finally {
      process.kill(pid, 'SIGCONT')
    }
  }
}
