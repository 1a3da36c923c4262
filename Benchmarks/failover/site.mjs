import { randomUUID } from 'node:crypto'
import { openSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import process from 'node:process'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { LocalCluster } from '../../Clients/JavaScript/test/support/cluster.js'
import { Relay } from './relay.mjs'

export const REPOSITORY = fileURLToPath(new URL('../..', import.meta.url))
export const PASSWORD = 'correct horse battery'
/** The proxy listens here, and the nodes on the ports after it. */
const PORT = 19_600

/**
 * Resolves with the seconds until the condition holds, or with Infinity after `limit`.
 * @param {() => unknown} condition
 */
export async function secondsUntil(condition, limit = 45) {
  for (const start = performance.now(); performance.now() < start + limit * 1_000; await pause(25)) {
    if (await Promise.resolve(condition()).catch(() => false)) return (performance.now() - start) / 1_000
  }
  return Infinity
}

/** Three nodes and what stands before them. The other nodes reach node-3 through a relay. */
export class Site extends LocalCluster {
  peers = new Relay()

  /** @param {string} route `direct`, `nginx` or `caddy` */
  constructor(route) {
    super('failover')
    this.route = route
    this.direct = [1, 4, 7].map(offset => `http://127.0.0.1:${PORT + offset}`)
    /** The addresses that people use. */
    this.urls = route === 'direct' ? this.direct : [`http://127.0.0.1:${PORT}`]
  }

  async start() {
    const nodes = [0, 1, 2].map(index => ({
      id: `node-${index + 1}`, data_dir: `node-${index + 1}`, listen_host: '127.0.0.1',
      host: `127.0.0.${index === 2 ? 2 : 1}`,
      client_port: PORT + 3 * index + 1, peer_port: PORT + 3 * index + 2, admin_port: PORT + 3 * index + 3,
      client_url: this.urls[index] ?? this.urls[0],
    }))
    const security = { scrypt_log_n: 10, peer_tls: 'off', trusted_proxies: ['127.0.0.1'], cluster_secret_file: 'secret' }
    this.write('secret', randomUUID())
    this.configure(nodes, { cluster: 'failover', security })
    await this.peers.listen('127.0.0.2', PORT + 8, PORT + 8)
    for (const index of [0, 1, 2]) this.startNode(index)
    for (const index of [0, 1, 2]) await this.#require(() => this.isReady(index))
    if (this.route === 'nginx') this.#startNginx()
    if (this.route === 'caddy') this.#startCaddy()
    await this.#require(async () => (await fetch(`${this.urls[0]}/api/auth`)).ok)
  }

  async stop() {
    this.peers.stop()
    await super.stop()
  }

  /** @param {number} index */
  startNode(index) {
    return super.startNode(index, [], this.#spawnOptions({}, true))
  }

  /** @param {string} program @param {string[]} parameters */
  spawn(program, parameters, variables = {}, isLogged = false) {
    return this.startProcess(program, parameters, this.#spawnOptions(variables, isLogged))
  }

  /** @param {object} variables @param {boolean} isLogged */
  #spawnOptions(variables, isLogged) {
    const output = isLogged ? openSync(join(this.directory, 'log'), 'a') : 'pipe'
    const env = { ...process.env, no_proxy: '*', XDG_CONFIG_HOME: this.directory, ...variables }
    return { env, stdio: ['pipe', output, output] }
  }

  get log() { return readFileSync(join(this.directory, 'log'), 'utf8') }

  /** @param {string} path @returns {Promise<any>} */
  async admin(path, index = 0) {
    const response = await fetch(this.adminURL(index) + path)
    return response.ok && response.json()
  }

  /** @param {string} path @param {object} body @returns {Promise<any>} */
  async post(path, body, token = '') {
    const headers = { ...(token && { authorization: `Bearer ${token}` }) }
    const response = await fetch(`${this.direct[0]}/api${path}`, { method: 'POST', headers, body: JSON.stringify(body) })
    if (!response.ok) throw new Error(`${path}: ${await response.text()}`)
    return response.json()
  }

  /** @param {() => unknown} condition */
  async #require(condition) {
    if (await secondsUntil(condition) === Infinity) throw new Error(`the site does not start:\n${this.log}`)
  }

  /**
   * A shipped configuration, with these nodes and without TLS.
   * @param {string} name
   */
  #shipped(name) {
    return String(readFileSync(join(REPOSITORY, 'deploy/proxy', name))).replace(/^\s*(ssl_|tls |access_log ).*$/gm, '')
      .replace(/10\.0\.0\.(\d):8001/g, (_, number) => new URL(this.direct[number - 1]).host)
  }

  #startNginx() {
    const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(kind => `${kind}_temp_path ${kind};`)
    const http = `access_log off; ${paths.join('')}\n${this.#shipped('nginx.conf')}`
    const main = `daemon off; master_process off; pid nginx.pid; events {} http { ${http} }`
    this.write('nginx.conf', main.replace(/listen 443[^;]*/, `listen 127.0.0.1:${PORT}`))
    this.spawn('nginx', ['-e', 'stderr', '-p', this.directory, '-c', 'nginx.conf'], {}, true)
  }

  #startCaddy() {
    const server = this.#shipped('Caddyfile').replace('chat.example.com:443 {', `${this.urls[0]} {\nbind 127.0.0.1`)
    this.write('Caddyfile', server.replace(/^\{$/m, '{\nadmin off'))
    this.spawn('caddy', ['run', '--config', 'Caddyfile'], { HOME: this.directory }, true)
  }
}
