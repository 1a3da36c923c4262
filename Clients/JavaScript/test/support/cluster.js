import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { skipUnless } from './skip.js'

const repository = fileURLToPath(new URL('../../../..', import.meta.url))
const built = join(repository, '.build/release/roost')
export const binary = resolve(process.env.ROOST ?? built)

/** For `test(name, { skip }, …)`: why there can be no cluster here. */
export const skip = skipUnless(existsSync(binary), `no roost at ${binary}: build it, or name one in ROOST`)

/** @type {Map<string, () => string>} functions that return a node's own token, by the origin of its admin port */
const adminTokens = new Map()

/** Sends a request as it is. The global `fetch` gives a request to a node's admin port that node's token. */
export const plainFetch = globalThis.fetch

globalThis.fetch = (resource, options) => {
  const token = adminTokens.get(/^http:\/\/[^/]+/.exec(String(resource))?.[0] ?? '')?.()
  if (!token) return plainFetch(resource, options)
  const headers = new Headers(options?.headers)
  if (!headers.has('authorization')) headers.set('authorization', `Bearer ${token}`)
  return plainFetch(resource, { ...options, headers })
}

/**
 * Real nodes on this machine, in a directory of their own. All tests and benchmarks in JavaScript start their nodes
 * with this class, most of them through `Cluster`. A node of `startNode` stays down when it is killed.
 */
export class LocalCluster {
  /** @type {Record<string, any>[]} the entries of `nodes` in cluster.json */
  nodes = []
  /** @type {import('node:child_process').ChildProcess[]} the latest process of `startNode` for each node */
  processes = []
  /** @type {import('node:child_process').ChildProcess[]} */
  #children = []

  /** @param {string} name becomes a part of the directory's name */
  constructor(name) {
    this.directory = mkdtempSync(join(tmpdir(), `roost-${name}-`))
  }

  /**
   * Writes cluster.json. Anybody may sign up with any password, unless the settings have those keys themselves.
   * @param {Record<string, any>[]} nodes @param {Record<string, any>} settings
   */
  configure(nodes, settings) {
    this.nodes = nodes
    const auth = { registration: 'open', ...settings.auth }
    const limits = { password_min: 1, ...settings.limits }
    const replication = Math.min(3, nodes.length)
    this.write('cluster.json', JSON.stringify({ replication, ...settings, auth, limits, nodes }))
    for (const index of nodes.keys()) adminTokens.set(this.adminURL(index), () => this.adminToken(index))
  }

  /** Writes a file that only its owner may read, as nodes demand of secrets. @param {string} name */
  write(name, text = '') { writeFileSync(join(this.directory, name), text, { mode: 0o600 }) }

  /** @param {number} index */
  url(index) { return `http://127.0.0.1:${this.nodes[index].client_port}` }

  /** @param {number} index */
  adminURL(index) { return `http://127.0.0.1:${this.nodes[index].admin_port}` }

  /** The node's own token for its admin port. It is empty until the node has started. @param {number} index */
  adminToken(index) {
    const file = resolve(this.directory, this.nodes[index].data_dir, 'admin-token')
    return existsSync(file) ? readFileSync(file, 'utf8').trim() : ''
  }

  /** The link that opens a node's dashboard at a page such as `/people`. @param {number} index */
  dashboardURL(index, page = '/') { return `${this.adminURL(index)}/#${page}&token=${this.adminToken(index)}` }

  /**
   * Starts a program in the cluster's directory. It is killed when the cluster stops.
   * @param {string} program @param {string[]} parameters @param {object} [options] those of Node's `spawn`
   */
  startProcess(program, parameters, options) {
    const child = spawn(program, parameters, { cwd: this.directory, ...options })
    this.#children.push(child)
    return child
  }

  /**
   * Runs `roost node`, and does not wait for it.
   * @param {number} index @param {string[]} [parameters] @param {object} [options] those of Node's `spawn`
   */
  startNode(index, parameters = [], options = {}) {
    this.processes[index] = this.startProcess(binary, ['node', '--id', this.nodes[index].id, ...parameters], options)
    return this.processes[index]
  }

  /** @param {number} index */
  isReady(index) { return fetch(`${this.adminURL(index)}/readyz`).then(({ ok }) => ok, () => false) }

  /** Ends a node as a power cut would. @param {number} index */
  async kill(index) { await killAndWait(this.processes[index]) }

  async stop() {
    await Promise.all(this.#children.map(killAndWait))
    this.discard()
  }

  /** Kills all processes and removes the directory without waiting, so that a handler of `exit` can call it. */
  discard() {
    for (const child of this.#children) child.kill('SIGKILL')
    rmSync(this.directory, { recursive: true, force: true, maxRetries: 5 })
  }
}

/** @param {import('node:child_process').ChildProcess} child */
const killAndWait = child => child.kill('SIGKILL') && once(child, 'exit')

/** A cluster of real nodes on this machine, which `roost up` starts, and starts again when they are killed. */
export class Cluster extends LocalCluster {
  /** @param {number} port the first of those that it takes; each node takes three */
  static async start(port, { nodes = 3, config = {}, clientURL = undefined } = {}) {
    const cluster = new Cluster(port, nodes, config, clientURL)
    await cluster.ready
    return cluster
  }

  constructor(port, count, config, clientURL) {
    super('client')
    const nodes = Array.from({ length: count }, (_, index) => ({
      id: `node-${index + 1}`,
      host: '127.0.0.1',
      client_port: port + 3 * index,
      peer_port: port + 3 * index + 1,
      admin_port: port + 3 * index + 2,
      data_dir: join(this.directory, `node-${index + 1}`),
      client_url: clientURL,
    }))
    // Passwords are cheap: many sign up at once.
    this.configure(nodes, { cluster: 'test', security: { scrypt_log_n: 10 }, ...config })
    this.urls = nodes.map((_, index) => this.url(index))
    this.adminURLs = nodes.map((_, index) => this.adminURL(index))
    const file = join(this.directory, 'cluster.json')
    // Only the built-in pages are bundled and have a version, as users get them.
    const pages = process.env.ROOST_WEB_DIR ? ['--web-dir', repository] : []
    const options = ['--config', file, ...pages, '--log-level', 'warning']
    this.process = this.startProcess(binary, ['up', ...options])
    this.ended = new Promise(resolve => this.process.on('exit', resolve))
    this.ready = new Promise((resolve, reject) => {
      let said = ''
      const hear = data => {
        said += data
        if (/^cluster \S+ ready/m.test(said)) resolve()
      }
      this.process.stdout.on('data', hear)
      this.process.stderr.on('data', hear)
      this.ended.then(code => reject(new Error(`roost up ended with ${code}: ${said.slice(-2_000)}`)))
    })
  }

  /** As a power cut would. It comes back by itself. @param {number} index */
  kill(index) {
    process.kill(this.#pid(index), 'SIGKILL')
  }

  #pid(index) {
    return Number(readFileSync(join(this.directory, `node-${index + 1}`, 'roost.lock'), 'utf8'))
  }

  async stop() {
    this.process.kill('SIGTERM')
    await this.ended
    await super.stop()
  }
}
