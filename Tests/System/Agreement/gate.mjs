import { once } from 'node:events'
import { connect, createServer } from 'node:net'

/** A slow reader takes one buffer this often. That is a sign of life for its SDK, but makes no room at the node. */
const TRICKLE = 1_500

/** The TCP proxy between one device and its node. It keeps the device at that node, and can keep it in its session. */
export class Gate {
  #server = createServer({ noDelay: true }, device => this.#accept(device))
  #sockets = new Set()
  /** The sockets to the node that carry a WebSocket. */
  #webSockets = new Set()
  #port
  /** The WebSocket that the node has welcomed last. */
  #session
  #refusesSessions = false
  #trickle

  static async open(nodeURL) {
    const gate = new Gate()
    gate.#port = Number(new URL(nodeURL).port)
    await once(gate.#server.listen(0, '127.0.0.1'), 'listening')
    return gate
  }

  get url() { return `http://127.0.0.1:${this.#server.address().port}` }

  get hasSession() { return this.#webSockets.has(this.#session) }

  /**
   * Lets no other session through, because it would repair the device. Returns false, and does nothing, while the
   * device has no session or is dialling another.
   */
  keepSession() { return (this.#refusesSessions ||= this.hasSession && this.#webSockets.size === 1) }

  allowSessions() { this.#refusesSessions = false }

  /** Makes frames pile up at the node. HTTP requests go on. */
  readSlowly() {
    this.#session.pause()
    this.#trickle = setInterval(() => this.#session.read(), TRICKLE)
  }

  readAll() {
    clearInterval(this.#trickle)
    this.#session.resume()
  }

  close() {
    clearInterval(this.#trickle)
    this.#server.close()
    for (const socket of this.#sockets) socket.destroy()
  }

  #accept(device) {
    const node = connect({ port: this.#port, host: '127.0.0.1', noDelay: true })
    for (const [socket, other] of [[device, node], [node, device]]) {
      this.#sockets.add(socket)
      socket.on('error', () => other.destroy()).on('close', () => {
        this.#sockets.delete(socket)
        this.#webSockets.delete(socket)
        other.end()
      })
    }
    let awaitsWelcome = false
    device.on('data', bytes => {
      if (bytes.toString('latin1', 0, 12) === 'GET /api/ws/') {
        if (this.#refusesSessions) return device.destroy()
        awaitsWelcome = true
        this.#webSockets.add(node)
      }
      node.write(bytes)
    })
    node.on('data', bytes => {
      if (awaitsWelcome && hideNodes(bytes)) {
        awaitsWelcome = false
        this.#session = node
      }
      device.write(bytes)
    })
  }
}

/** Overwrites the list of nodes in a `welcome` with spaces. Returns whether the bytes contain one. */
function hideNodes(bytes) {
  const key = '"nodes":['
  const start = bytes.indexOf(key)
  if (start >= 0) bytes.fill(' ', start + key.length, bytes.indexOf(']', start))
  return start >= 0
}
