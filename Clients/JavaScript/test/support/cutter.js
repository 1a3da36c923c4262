import { environment } from '../../client/base/environment.js'

/** Breaks a client's socket when `left` more frames have gone through it, in either direction. */
export class Cutter {
  left = Infinity

  /** What the client lives in. */
  world() {
    const world = environment()
    const cutter = this
    return {
      ...world,
      webSocket: async () => {
        const Socket = await world.webSocket()
        return class {
          OPEN = 1
          #socket

          constructor(url, protocols) {
            this.#socket = new Socket(url, protocols)
            this.#socket.onmessage = event => this.#pass(() => this.onmessage(event))
            this.#socket.onclose = ({ code }) => this.#closed(code)
          }

          get readyState() { return this.#socket.readyState }
          send(text) { this.#pass(() => this.#socket.send(text)) }
          close(code) { this.#socket.close(code) }

          #pass(frame) {
            if (cutter.left-- > 0) return frame()
            cutter.left = Infinity
            this.#socket.close()
            this.#closed(1006)
          }

          #closed(code) {
            this.onclose({ code })
            this.onclose = () => {}
          }
        }
      },
    }
  }
}
