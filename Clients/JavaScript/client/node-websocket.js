import { createHash, randomBytes } from 'node:crypto'
import * as http from 'node:http'
import * as https from 'node:https'

const [TEXT, CLOSE, PING, PONG] = [1, 8, 9, 10]
/** A node that does not close its side within this time is cut off, or the socket would keep the program alive. */
const CLOSE_WITHIN = 5_000

/** What the client needs of `WebSocket` (RFC 6455), for Node 20, which has none. */
export class NodeWebSocket {
  OPEN = 1
  readyState = 0
  /** @type {(event: { data: string }) => void} */
  onmessage = () => {}
  /** @type {(event: { code: number }) => void} */
  onclose = () => {}
  /** @type {(event: { error: Error }) => void} */
  onerror = () => {}
  /** @type {import('node:stream').Duplex | null} */
  #socket = null
  #received = Buffer.alloc(0)
  /** @type {Buffer[]} */
  #parts = []
  #code = 1006

  /** @param {string} url @param {string[]} protocols */
  constructor(url, protocols) {
    const key = randomBytes(16).toString('base64')
    const headers = {
      connection: 'Upgrade',
      upgrade: 'websocket',
      'sec-websocket-version': '13',
      'sec-websocket-key': key,
      'sec-websocket-protocol': protocols.join(', '),
    }
    const { request } = url.startsWith('wss') ? https : http
    this.request = request(url.replace(/^ws/, 'http'), { headers, agent: false })
      .on('upgrade', (response, socket, head) => this.#opened(response, socket, head, key))
      .on('response', response => {
        // A server that refuses before the upgrade says by the status what others say by a close code.
        this.#code = [401, 403, 429].includes(response.statusCode ?? 0) ? 4_000 + Number(response.statusCode) : 1013
        this.onerror({ error: new Error(`HTTP status ${response.statusCode} in place of a WebSocket`) })
        this.request.destroy()
      })
      .on('error', error => this.onerror({ error }))
      .on('close', () => { if (!this.#socket) this.#closed() })
    this.request.end()
  }

  /** @param {string} text */
  send(text) {
    this.#write(TEXT, Buffer.from(text))
  }

  close(code = 1000) {
    if (!this.#socket) return this.request.destroy()
    this.#write(CLOSE, Buffer.from([code >> 8, code & 0xff]))
    this.#socket.end()
    setTimeout(() => this.#socket?.destroy(), CLOSE_WITHIN).unref()
  }

  /**
   * @param {http.IncomingMessage} response @param {import('node:stream').Duplex} socket @param {Buffer} head
   * @param {string} key
   */
  #opened(response, socket, head, key) {
    const accept = createHash('sha1').update(`${key}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`).digest('base64')
    if (response.headers['sec-websocket-accept'] !== accept) return socket.destroy()
    this.#socket = socket
    this.readyState = this.OPEN
    socket.on('data', data => this.#read(data)).on('error', () => {}).on('close', () => this.#closed())
    if (head.length > 0) this.#read(head)
  }

  #closed() {
    if (this.readyState === 3) return
    this.readyState = 3
    this.onclose({ code: this.#code })
  }

  /** @param {Buffer} data */
  #read(data) {
    this.#received = Buffer.concat([this.#received, data])
    for (;;) {
      const frame = readFrame(this.#received)
      if (!frame) return
      this.#received = this.#received.subarray(frame.length)
      this.#handle(frame)
    }
  }

  /** @param {{ opcode: number, isLast: boolean, payload: Buffer }} frame */
  #handle({ opcode, isLast, payload }) {
    if (opcode === PING) return this.#write(PONG, payload)
    if (opcode === PONG) return
    if (opcode === CLOSE) {
      this.#code = payload.length >= 2 ? payload.readUInt16BE() : 1005
      this.#write(CLOSE, payload)
      this.#socket?.end()
      return
    }
    this.#parts.push(payload)
    if (!isLast) return
    const text = Buffer.concat(this.#parts).toString()
    this.#parts = []
    this.onmessage({ data: text })
  }

  /** @param {number} opcode @param {Buffer} payload */
  #write(opcode, payload) {
    if (!this.#socket?.writable) return
    const mask = randomBytes(4)
    const { length } = payload
    const head = length < 126 ? [length | 0x80] : length < 65_536 ? [126 | 0x80, length >> 8, length & 0xff]
      : [127 | 0x80, 0, 0, 0, 0, length >>> 24, (length >> 16) & 0xff, (length >> 8) & 0xff, length & 0xff]
    const masked = payload.map((byte, index) => byte ^ mask[index & 3])
    this.#socket.write(Buffer.concat([Buffer.from([0x80 | opcode, ...head]), mask, masked]))
  }
}

/**
 * The first frame, if all of it is there: nodes don't mask theirs.
 * @param {Buffer} bytes
 */
function readFrame(bytes) {
  if (bytes.length < 2) return null
  const short = bytes[1] & 0x7f
  const start = short < 126 ? 2 : short === 126 ? 4 : 10
  if (bytes.length < start) return null
  const size = short < 126 ? short : short === 126 ? bytes.readUInt16BE(2) : Number(bytes.readBigUInt64BE(2))
  const length = start + size
  if (bytes.length < length) return null
  return { length, opcode: bytes[0] & 0x0f, isLast: bytes[0] >= 0x80, payload: bytes.subarray(start, length) }
}
