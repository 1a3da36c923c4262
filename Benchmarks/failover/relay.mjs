import { once } from 'node:events'
import { connect, createServer } from 'node:net'

const PACKET_BYTES = 1_400

/** Passes TCP connections on to a port of 127.0.0.1, as a line does that may be silent, late or narrow. */
export class Relay {
  /** It drops everything, without closing a connection. */
  isSilent = false
  /** Milliseconds in each direction. */
  delay = 0
  /** In each direction, for all connections together. */
  bytesPerSecond = Infinity
  /** How many WebSockets were dialled through it. */
  dials = 0
  /** @type {Set<import('node:net').Socket>} */
  #sockets = new Set()
  #freeAt = [0, 0]
  #server = createServer()

  /** @param {string} host @param {number} port @param {number} target */
  async listen(host, port, target) {
    this.#server.on('connection', near => {
      const far = connect(target, '127.0.0.1')
      this.#carry(near, far, 0)
      this.#carry(far, near, 1)
    })
    await once(this.#server.listen(port, host), 'listening')
    return this
  }

  /** Ends all connections, because they have lost bytes. */
  mend() {
    this.isSilent = false
    for (const socket of this.#sockets) socket.destroy()
  }

  stop() {
    this.#server.close()
    this.mend()
  }

  /** @param {import('node:net').Socket} from @param {import('node:net').Socket} to @param {number} direction */
  async #carry(from, to, direction) {
    this.#sockets.add(from.setNoDelay().on('error', () => {}))
    const later = (/** @type {() => void} */ work) => this.isSilent || (this.delay ? setTimeout(work, this.delay) : work())
    try {
      for await (const chunk of from) {
        if (direction === 0 && chunk.includes('GET /api/ws/')) this.dials++
        for (let start = 0; start < chunk.length; start += PACKET_BYTES) {
          const packet = chunk.subarray(start, start + PACKET_BYTES)
          if (this.bytesPerSecond < Infinity) await this.#turn(direction, packet.length)
          later(() => to.write(packet))
        }
      }
    } catch {
      // A reset ends the other side like a close.
    }
    this.#sockets.delete(from)
    later(() => to.end())
  }

  /** @param {number} direction @param {number} bytes */
  #turn(direction, bytes) {
    const now = performance.now()
    this.#freeAt[direction] = Math.max(now, this.#freeAt[direction]) + (1_000 * bytes) / this.bytesPerSecond
    return new Promise(resolve => setTimeout(resolve, this.#freeAt[direction] - now))
  }
}
