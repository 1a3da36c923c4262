import { once } from 'node:events'
import { connect, createServer } from 'node:net'

/** The TCP proxy between one device and its node. It keeps the device at that node, and counts its sessions. */
export class Gate {
  /** How many sessions the node has welcomed. */
  sessions = 0
  /** While this is set, no new session gets through, so a spare connection cannot replace a silent one. */
  refusesSessions = false
  #server = createServer({ noDelay: true }, device => this.#accept(device))
  #sockets = new Set()
  /** The sockets to the node that carry a WebSocket. */
  #webSockets = new Set()
  #port

  static async open(nodeURL) {
    const gate = new Gate()
    gate.#port = Number(new URL(nodeURL).port)
    await once(gate.#server.listen(0, '127.0.0.1'), 'listening')
    return gate
  }

  get url() { return `http://127.0.0.1:${this.#server.address().port}` }

  /** Stops reading the WebSockets, so that frames pile up at the node. HTTP requests go on. */
  stopReading() { for (const node of this.#webSockets) node.pause() }

  resumeReading() { for (const node of this.#webSockets) node.resume() }

  close() {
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
        if (this.refusesSessions) return device.destroy()
        awaitsWelcome = true
        this.#webSockets.add(node)
      }
      node.write(bytes)
    })
    node.on('data', bytes => {
      if (awaitsWelcome && hideNodes(bytes)) {
        awaitsWelcome = false
        this.sessions++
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
