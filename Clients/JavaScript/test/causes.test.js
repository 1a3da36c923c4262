import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import * as http from 'node:http'
import * as https from 'node:https'
import { test } from 'node:test'
import { Roost } from '../client.js'
import { causeOf } from '../client/http/causes.js'
import { environment } from '../client/base/environment.js'
import { NodeWebSocket } from '../client/node-websocket.js'

const world = () => ({ ...environment(), pause: async () => {}, webSocket: async () => NodeWebSocket })

async function listen(t, server) {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.after(() => server.close().closeAllConnections())
  return `127.0.0.1:${server.address().port}`
}

function client(t, options, surroundings = world()) {
  const roost = new Roost({ getToken: () => 'secret', ...options }, surroundings)
  t.after(() => roost.close())
  return roost
}

function selfSigned() {
  const options = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test -keyout - -out -'
  const pem = execFileSync('openssl', options.split(' '), { stdio: 'pipe' })
  return https.createServer({ key: pem, cert: pem })
}

const page = () => http.createServer((_, response) => response.end('<html>'))
const user = async () => Response.json({ user_id: 'ann', username: 'ann' })

test('a URL that cannot be a node is quoted', () => {
  for (const url of ['localhost:8001', '127.0.0.1:8001', 'chat.example', 'ws://localhost:8001', 'http://', '']) {
    const message = `nodes must be URLs that begin with http:// or https://, not ["${url}"]`
    assert.throws(() => new Roost({ nodes: [url] }), { name: 'TypeError', message })
  }
  assert.throws(() => new Roost({ nodes: [] }), /nodes must be URLs/)
})

test('such a URL beside a good one only gives a warning', t => {
  const warn = t.mock.method(console, 'warn', () => {})
  assert.deepEqual(client(t, { nodes: ['localhost:8001', 'http://localhost:8002'] }).nodes, ['http://localhost:8002'])
  assert.match(warn.mock.calls[0].arguments[0], /not \["localhost:8001"\]/)
})

const FAULTS = [
  ['an untrusted certificate', 'https', selfSigned, /certificate is not trusted.*NODE_EXTRA_CA_CERTS/],
  ['https to a plain port', 'https', page, /does not speak TLS/],
  ['http to a port with TLS', 'http', selfSigned, /check http:\/\/ or https:\/\//],
  ['another web server', 'http', page, /is not JSON|status 200 in place of a WebSocket/],
  ['a closed port', 'http', page, /connection was refused/],
]

for (const [name, scheme, makeServer, cause] of FAULTS) {
  test(`requests and sockets name ${name}`, async t => {
    const server = makeServer()
    const nodes = [`${scheme}://${await listen(t, server)}`]
    if (name === 'a closed port') await once(server.close(), 'close')
    await assert.rejects(client(t, { nodes }).connect(), { code: 'unreachable', message: cause })

    const warning = new Promise(resolve => t.mock.method(console, 'warn', resolve))
    client(t, { nodes }, { ...world(), fetch: user }).connect().catch(() => {})
    assert.match(await warning, cause)
  })
}

test('an unknown host, and a certificate for another one, are named', () => {
  const failure = code => new TypeError('fetch failed', { cause: { code } })
  assert.equal(causeOf(failure('ENOTFOUND')), 'its host is unknown')
  assert.equal(causeOf(failure('ERR_TLS_CERT_ALTNAME_INVALID')), 'its certificate is for another host')
  assert.match(causeOf(new TypeError('fetch failed', { cause: new Error('certificate has expired') })), /expired/)
})

test('connect names what is wrong with a token, and does not quote it', async t => {
  const nodes = [`http://${await listen(t, page())}`]
  const faults = [['secret\n', /line break/], ['secret\r\n', /line break/], ['Bearer secret', /without "Bearer"/],
    ['secret…', /outside ASCII/], [{ token: 'secret' }, /must be a string.*object/], [7, /must be a string.*number/]]
  for (const [token, cause] of faults) {
    const error = await client(t, { nodes, getToken: () => token }).connect().catch(error => error)
    assert.equal(error.code, 'invalid_field')
    assert.match(error.message, cause)
    assert.doesNotMatch(error.message, /secret/)
  }
})

test('a request still works with a line break behind its token', async t => {
  const server = http.createServer(({ url }, response) => response.end(url === '/api/me' ? '{"user_id":"ann"}' : '[]'))
  const roost = client(t, { nodes: [`http://${await listen(t, server)}`], getToken: () => 'secret\n' })
  const [[request]] = await Promise.all([once(server, 'request'), roost.devices()])
  assert.equal(request.headers.authorization, 'Bearer secret')
})
