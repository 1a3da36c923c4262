import { once } from 'node:events'
import { connect } from 'node:net'
import { setTimeout as pause } from 'node:timers/promises'

/**
 * Resolves when a server accepts connections on loopback, and rejects if its process ends before that.
 * @param {import('node:child_process').ChildProcess} server @param {number} port
 */
export async function untilListening(server, port) {
  while (!await isListening(port)) {
    const end = server.exitCode ?? server.signalCode
    if (end !== null) throw new Error(`${server.spawnargs.join(' ')} ended with ${end}`)
    await pause(20)
  }
}

function isListening(port) {
  const socket = connect(port, '127.0.0.1')
  return once(socket, 'connect').then(() => true, () => false).finally(() => socket.destroy())
}
