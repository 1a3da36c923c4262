import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { skipUnless } from '../../../../Clients/JavaScript/test/support/skip.js'
import { untilListening } from './listening.js'

export const skip = skipUnless(!spawnSync('turnserver', ['--version']).error, 'no turnserver: run tools/install servers')

const EXAMPLE = new URL('../../../../deploy/coturn/turnserver.conf', import.meta.url)

/**
 * Starts coturn with the settings of deploy/, moved to loopback. It takes `port` and the 39 ports after it.
 * @param {number} port @param {string} secret @returns {Promise<() => Promise<void>>} what stops it
 */
export async function startCoturn(port, secret) {
  const directory = mkdtempSync(join(tmpdir(), 'roost-coturn-'))
  const file = join(directory, 'turnserver.conf')
  const settings = [
    readFileSync(EXAMPLE, 'utf8').replace(/^(listening-port|min-port|max-port|syslog).*/gm, ''),
    `static-auth-secret=${secret}`, `listening-port=${port}`, `min-port=${port + 1}`, `max-port=${port + 39}`,
    'listening-ip=127.0.0.1', 'relay-ip=127.0.0.1', 'allow-loopback-peers', 'allowed-peer-ip=127.0.0.1',
    'relay-threads=1', 'log-file=stdout', `pidfile=${directory}/pid`, `userdb=${directory}/users`,
  ]
  writeFileSync(file, settings.join('\n') + '\n')
  const server = spawn('turnserver', ['-c', file], { stdio: 'ignore' })
  const ended = once(server, 'exit')
  await untilListening(server, port)
  return async () => {
    server.kill('SIGKILL')
    await ended
    rmSync(directory, { recursive: true })
  }
}
