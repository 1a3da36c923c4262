import { once } from 'node:events'
import { connect, createServer } from 'node:net'

/** Passes TCP connections on to a port of 127.0.0.1, as a line does that may be silent or late. */
export class Relay {
  /** It drops everything, without closing a connection. */
  isSilent = false
  /** Milliseconds in each direction. */
  delay = 0
  /** @type {Set<import('node:net').Socket>} */
  #sockets = new Set()
  #server = createServer()

  /** @param {string} host @param {number} port @param {number} target */
  async listen(host, port, target) {
    this.#server.on('connection', near => {
      const far = connect(target, '127.0.0.1')
      this.#carry(near, far)
      this.#carry(far, near)
    })
    await once(this.#server.listen(port, host), 'listening')
    return this
  }

  stop() {
    this.#server.close()
    for (const socket of this.#sockets) socket.destroy()
  }

  /** @param {import('node:net').Socket} from @param {import('node:net').Socket} to */
  async #carry(from, to) {
    this.#sockets.add(from.setNoDelay().on('error', () => {}))
    const later = (/** @type {() => void} */ work) => this.isSilent || (this.delay ? setTimeout(work, this.delay) : work())
    try {
      for await (const chunk of from) later(() => to.write(chunk))
    } catch {
      // A reset ends the other side like a close.
    }
    this.#sockets.delete(from)
    later(() => to.end())
  }
}
