import { once } from 'node:events'
import { join } from 'node:path'
import process from 'node:process'
import { binary } from '../../Clients/JavaScript/test/support/cluster.js'
import { PASSWORD, REPOSITORY, secondsUntil } from './site.mjs'

const HERE = join(REPOSITORY, 'Benchmarks/failover')

/** Somebody whose SDK runs in a process of its own. The Swift SDK runs in the terminal client. */
export class Person {
  /** All that the process has printed. */
  shown = ''
  /** @type {import('node:child_process').ChildProcess | undefined} */
  #process

  /** @param {import('./site.mjs').Site} site @param {string} sdk @param {string} name */
  constructor(site, sdk, name) {
    this.site = site
    this.sdk = sdk
    this.name = name
  }

  /** @param {string} line */
  type(line) { this.#process?.stdin?.write(`${line}\n`) }

  /** @param {string} text @param {number} [limit] */
  sees(text, limit) { return secondsUntil(() => this.shown.includes(text), limit) }

  /**
   * Starts the client again and again, until it has chosen this node.
   * @param {string} node @param {string} group
   */
  async sitAt(node, group, urls = this.site.urls) {
    const { user_id: id } = await this.site.post('/login', { username: this.name, password: PASSWORD })
    for (let attempt = 0; attempt < 40; attempt++) {
      await this.start(group, attempt % 2 ? urls : [...urls].reverse())
      if (await this.sees('connected to') + await this.sees(this.sdk === 'swift' ? '' : 'has loaded') === Infinity) break
      const { devices } = await this.site.admin(`/admin/users/${id}`, Number(node.at(-1)) - 1)
      if (devices.some((/** @type {{ node_id: string }} */ device) => device.node_id === node)) return
      // A proxy takes the nodes in turn, and each attempt may have a multiple of three requests.
      if (attempt % 2) await fetch(`${urls[0]}/api/auth`)
    }
    throw new Error(`${this.name} does not get to ${node}: ${this.shown}`)
  }

  /** @param {string} group @param {string[]} urls */
  async start(group, urls) {
    if (this.#process?.kill('SIGKILL')) await once(this.#process, 'close')
    this.shown = ''
    this.#process = await this.#spawn(group, urls)
    for (const stream of [this.#process.stdout, this.#process.stderr]) stream?.on('data', text => (this.shown += text))
  }

  /** @param {string} group @param {string[]} urls */
  async #spawn(group, urls) {
    const [{ site, name }, given] = [this, [this.name, PASSWORD, group, ...urls]]
    if (this.sdk === 'javascript') return site.spawn(process.execPath, [join(HERE, 'person.mjs'), ...given])
    const PYTHONPATH = join(REPOSITORY, 'Clients/Python')
    if (this.sdk === 'python') return site.spawn('python3', [join(HERE, 'person.py'), ...given], { PYTHONPATH })
    const servers = urls.flatMap(url => ['--server', url])
    await once(site.spawn(binary, ['login', '--username', name, '--password', PASSWORD, ...servers]), 'exit')
    return site.spawn(binary, ['ws', '--user', name, '--conversation', group, ...servers])
  }
}

/**
 * Puts a writer with each SDK and a reader at node-3, into one group with a colleague at node-1.
 * @param {import('./site.mjs').Site} site
 */
export async function gather(site) {
  const writers = ['javascript', 'python', 'swift'].map(sdk => new Person(site, sdk, sdk))
  const [reader, colleague] = ['reader', 'colleague'].map(name => new Person(site, 'javascript', name))
  const everybody = [...writers, reader]
  for (const { name } of [...everybody, colleague]) await site.post('/register', { username: name, password: PASSWORD })
  const { access_token: token } = await site.post('/login', { username: colleague.name, password: PASSWORD })
  const { id: group } = await site.post('/conversations', { type: 'group', user_ids: everybody.map(({ name }) => name) }, token)
  await colleague.sitAt('node-1', group, site.direct.slice(0, 1))
  for (const person of everybody) await person.sitAt('node-3', group)
  colleague.type('needle')
  for (const person of everybody) {
    await person.sees('needle')
    person.shown = ''
  }
  return { site, writers, reader, colleague }
}
