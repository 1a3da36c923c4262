import assert from 'node:assert/strict'
import { createDecipheriv, createECDH, createPublicKey, hkdfSync, randomBytes, verify } from 'node:crypto'
import { EventEmitter, once } from 'node:events'
import { createServer } from 'node:http'
import { buffer } from 'node:stream/consumers'

/** A push service with one browser behind it. It also serves as an application's webhook. */
export class PushService extends EventEmitter {
  /** What requests are answered. Those that are refused with 503 are not kept. */
  answer = { status: 201, body: {} }
  #requests = []
  #browser = createECDH('prime256v1')
  #publicKey = this.#browser.generateKeys()
  #secret = randomBytes(16)
  #server = createServer(async (request, response) => {
    const { status, body } = this.answer
    const received = { headers: request.headers, body: await buffer(request) }
    response.writeHead(status).end(JSON.stringify(body))
    if (status !== 503) this.#requests.push(received)
    this.emit('request')
  })

  static async start() {
    const service = new PushService()
    await once(service.#server.listen(0, '127.0.0.1').unref(), 'listening')
    return service
  }

  get url() { return `http://127.0.0.1:${this.#server.address().port}` }

  /** Stands in for `registration.pushManager`. */
  pushManager = {
    subscribe: async ({ applicationServerKey }) => {
      this.serverKey = applicationServerKey
      const keys = { p256dh: this.#publicKey.toString('base64url'), auth: this.#secret.toString('base64url') }
      return { endpoint: `${this.url}/subscription`, expirationTime: null, keys }
    },
  }

  /** The next request with its JSON. One of Web Push is verified and decrypted. */
  async next() {
    while (!this.#requests.length) await once(this, 'request')
    const { headers, body } = this.#requests.shift()
    if (headers['webhook-id']) return { headers, ...JSON.parse(body) }
    this.#verify(headers.authorization)
    return { headers, ...JSON.parse(this.#decrypt(body)) }
  }

  #verify(authorization) {
    const [, header, claims, signature, named] = /^vapid t=(.+)\.(.+)\.(.+), k=(.+)$/.exec(authorization)
    assert.equal(named, this.serverKey)
    const [x, y] = [1, 33].map(start => Buffer.from(named, 'base64url').toString('base64url', start, start + 32))
    const key = createPublicKey({ format: 'jwk', key: { kty: 'EC', crv: 'P-256', x, y } })
    const signed = Buffer.from(`${header}.${claims}`)
    assert.ok(verify('sha256', signed, { key, dsaEncoding: 'ieee-p1363' }, Buffer.from(signature, 'base64url')))
    const { aud, exp } = JSON.parse(Buffer.from(claims, 'base64url'))
    assert.equal(aud, this.url)
    assert.ok(exp > Date.now() / 1_000 && exp < Date.now() / 1_000 + 86_400)
  }

  #decrypt(body) {
    const [salt, sender] = [body.subarray(0, 16), body.subarray(21, 86)]
    const info = Buffer.concat([Buffer.from('WebPush: info\0'), this.#publicKey, sender])
    const material = hkdfSync('sha256', this.#browser.computeSecret(sender), this.#secret, info, 32)
    const derive = (name, size) => Buffer.from(hkdfSync('sha256', material, salt, `Content-Encoding: ${name}\0`, size))
    const cipher = createDecipheriv('aes-128-gcm', derive('aes128gcm', 16), derive('nonce', 12))
    cipher.setAuthTag(body.subarray(-16))
    return Buffer.concat([cipher.update(body.subarray(86, -16)), cipher.final()]).subarray(0, -1)
  }
}
