import { spawn } from 'node:child_process'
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

/** A cluster of real nodes on this machine, which `roost up` starts, and starts again when they are killed. */
export class Cluster {
  /** @param {number} port the first of those that it takes; each node takes three */
  static async start(port, { nodes = 3, config = {} } = {}) {
    const cluster = new Cluster(port, nodes, config)
    await cluster.ready
    return cluster
  }

  constructor(port, count, config) {
    this.directory = mkdtempSync(join(tmpdir(), 'roost-client-'))
    const nodes = Array.from({ length: count }, (_, index) => ({
      id: `node-${index + 1}`,
      host: '127.0.0.1',
      client_port: port + 3 * index,
      peer_port: port + 3 * index + 1,
      admin_port: port + 3 * index + 2,
      data_dir: join(this.directory, `node-${index + 1}`),
    }))
    this.urls = nodes.map(node => `http://127.0.0.1:${node.client_port}`)
    this.adminURLs = nodes.map(node => `http://127.0.0.1:${node.admin_port}`)
    const file = join(this.directory, 'cluster.json')
    // Passwords are cheap: many sign up at once.
    const settings = { cluster: 'test', replication: Math.min(3, count), security: { scrypt_log_n: 10 }, ...config }
    writeFileSync(file, JSON.stringify({ ...settings, nodes }))
    // Only the built-in pages are joined and have a version, as users get them.
    const pages = process.env.ROOST_WEB_DIR ? ['--web-dir', repository] : []
    const options = ['--config', file, ...pages, '--log-level', 'warning']
    this.process = spawn(binary, ['up', ...options], { cwd: this.directory })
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
    rmSync(this.directory, { recursive: true, force: true })
  }
}
