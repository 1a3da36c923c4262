import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import process from 'node:process'
import { promisify } from 'node:util'
import { LocalCluster, binary } from '../../../Clients/JavaScript/test/support/cluster.js'
import { until } from './patience.mjs'

export const ISSUER = { name: 'acme', issuer: 'acme', audience: 'roost', secret: 'a secret of the identity provider' }

const SETTINGS = {
  cluster: 'agreement',
  partitions: 6,
  security: { scrypt_log_n: 10, peer_tls: 'off', cluster_secret_file: 'secret' },
  auth: { issuers: [ISSUER] },
  // The comparison asks more often than any app, and a slow reader is sent megabytes at once.
  limits: { calls_per_second_user: 0, bytes_per_second_user: 0, deliveries_per_second_user: 0 },
  // No periodic check and no time-out may repair what a fault has broken.
  timing: {
    heartbeat_seconds: 3_600, presence_recheck_seconds: 86_400, write_timeout_ms: 600_000, presence_debounce_ms: 500,
  },
  files: { min_free_bytes: 0 },
}

/** The ports lie between the fixed ones of other tests and those that the system gives to connections. */
const PORTS = { first: 24_000, count: 8_000 }
let nextPort = Math.floor(Math.random() * PORTS.count)

async function freePort() {
  for (;;) {
    const port = PORTS.first + (nextPort++ % PORTS.count)
    const server = createServer().listen(port, '127.0.0.1')
    if (!await once(server, 'listening').catch(() => false)) continue
    await once(server.close(), 'close')
    return port
  }
}

const running = new Set()
process.on('exit', () => running.forEach(cluster => cluster.discard()))

/** The nodes that the comparison runs on. Unlike under `roost up`, a killed node stays down until it is started. */
export class Cluster extends LocalCluster {
  static async start(count) {
    const cluster = new Cluster('agreement')
    running.add(cluster)
    const nodes = []
    for (let index = 0; index < count; index++) {
      const ports = { client_port: await freePort(), peer_port: await freePort(), admin_port: await freePort() }
      nodes.push({ id: `node-${index}`, host: '127.0.0.1', data_dir: `data/${index}`, ...ports })
    }
    cluster.configure(nodes, SETTINGS)
    cluster.write('secret', 'a secret of the nodes')
    await cluster.#startAll()
    return cluster
  }

  /** Runs a command of `roost` in the cluster's directory, and resolves with its output. */
  async run(...words) {
    return (await promisify(execFile)(binary, words, { cwd: this.directory, maxBuffer: Infinity })).stdout
  }

  async start(index) {
    const stdio = ['pipe', 'ignore', 'pipe']
    const child = this.startNode(index, ['--log-level', 'error', '--exit-with-parent'], { stdio })
    let log = ''
    child.stderr.on('data', data => (log += data))
    child.on('close', (code, signal) => {
      if (signal !== 'SIGKILL') console.error(`a node has ended with ${code ?? signal}:\n${log.slice(-2_000)}`)
    })
    await until(async () => (await this.isReady(index) ? [] : ['a node is not ready']))
  }

  signal(index, name) { this.processes[index].kill(name) }

  /** Replaces all data with the backup in `folder`. The nodes keep their addresses. */
  async restore(folder) {
    await this.#killAll()
    rmSync(join(this.directory, 'data'), { recursive: true })
    await this.run('restore', '--take-over', '--from', folder, '--id', this.nodes[0].id)
    await this.#startAll()
  }

  discard() {
    running.delete(this)
    super.discard()
  }

  #killAll() { return Promise.all(this.nodes.map((_, index) => this.kill(index))) }

  #startAll() { return Promise.all(this.nodes.map((_, index) => this.start(index))) }
}
