import { once } from 'node:events'
import { createServer, request as forward } from 'node:http'
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'

/** Serves a node under each of some paths, and strips them. The node knows nothing of them. */
export class Proxy {
  /** The path of each request that has come. */
  asked = []
  /** For which paths it answers 502, as if the node were down. */
  fails = _path => false
  /** For which paths it never answers, as if the node were frozen. */
  hangs = _path => false
  /** `[real, shown]`: it offers the web chat under another version, as a node does after an upgrade. */
  versions = null
  /** Whether it forwards a WebSocket's handshake without the upgrade, as nginx does unless it is told otherwise. */
  dropsUpgrade = false
  /** It may answer a request by itself, with `[status, headers, body]`. A WebSocket's handshake is refused then. */
  answers = _request => undefined
  #sockets = new Set()
  #server = createServer((request, response) => this.#pass(request, response))
    .on('upgrade', (request, socket) => this.#upgrade(request, socket))
    .on('connection', socket => this.#sockets.add(socket))

  /** The first of the paths that fits a request counts. */
  static async start(node, ...paths) {
    const proxy = Object.assign(new Proxy(), { port: new URL(node).port, paths })
    await once(proxy.#server.listen(0, '127.0.0.1'), 'listening')
    proxy.url = `http://127.0.0.1:${proxy.#server.address().port}`
    return proxy
  }

  stop() {
    this.#server.close()
    this.disconnect()
  }

  /** Ends all connections, as a proxy does when it restarts. */
  disconnect() {
    for (const socket of this.#sockets) socket.destroy()
  }

  #stripped({ url }) {
    this.asked.push(url)
    const path = this.paths.find(path => url.startsWith(`${path}/`))
    return path === undefined ? '/nowhere' : url.slice(path.length)
  }

  #pass(request, response) {
    const { method, headers } = request
    if (this.hangs(request.url)) return
    const [status, own, body] = this.answers(request) ?? []
    if (status) return request.resume().on('end', () => response.writeHead(status, own).end(body))
    if (this.fails(request.url)) return response.writeHead(502).end()
    const options = { host: '127.0.0.1', port: this.port, path: this.#stripped(request), method, headers, agent: false }
    const [real, shown] = this.versions ?? []
    if (real && options.path.includes(real)) return response.writeHead(404).end()
    if (real && options.path === '/') {
      return forward({ ...options, headers: {} }, async answer => response
        .writeHead(200, { ...answer.headers, etag: shown }).end((await text(answer)).replaceAll(real, shown))).end()
    }
    if (real) options.path = options.path.replace(shown, real)
    request.pipe(forward(options, answer => answer.pipe(response.writeHead(answer.statusCode, answer.headers))))
      .on('error', () => response.destroy())
  }

  #upgrade(request, socket) {
    if (this.answers(request)) return socket.destroy()
    const node = connect(this.port, '127.0.0.1')
    if (this.dropsUpgrade) {
      delete request.headers.upgrade
      request.headers.connection = 'close'
    }
    const headers = Object.entries(request.headers).map(([name, value]) => `${name}: ${value}\r\n`).join('')
    node.write(`GET ${this.#stripped(request)} HTTP/1.1\r\n${headers}\r\n`)
    for (const [from, to] of [[socket, node], [node, socket]]) from.on('error', () => to.destroy()).pipe(to)
    this.#sockets.add(node)
  }
}
