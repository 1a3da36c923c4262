import assert from 'node:assert/strict'
import { test } from 'node:test'
import { environment } from '../client/base/environment.js'
import { Http } from '../client/http/http.js'
import { filePath, Nodes } from '../client/http/nodes.js'

const nodes = (...urls) => new Nodes(urls, () => 0)

test('an address keeps its path, and is the same with and without the last slash', () => {
  const known = nodes('https://example.org/chat/', 'https://example.org/chat?a#b', 'http://[::1]:8001/')
  known.learn(['https://example.org/chat', 'https://EXAMPLE.org:443/a/b//'])
  assert.deepEqual(known.all, ['https://example.org/chat', 'http://[::1]:8001', 'https://example.org/a/b'])
})

test('the path of a file is the same at every node', () => {
  for (const node of ['http://a', 'http://a/chat', 'http://a/files', 'http://files/files/chat']) {
    assert.equal(filePath(`${node}/files/1?sig=/files/`), '/files/1?sig=/files/')
  }
})

test('the address of a file gets the path that its node knows nothing of, and no other', () => {
  const known = nodes('https://example.org/chat')
  assert.equal(known.complete('https://example.org/files/1?a'), 'https://example.org/chat/files/1?a')
  for (const url of ['https://example.org/chat/files/1?a', 'https://example.org/2/files/1?a', 'https://b/files/1?a']) {
    assert.equal(known.complete(url), url)
  }
})

test('a client that was given only URLs with TLS uses no other', () => {
  const known = nodes('https://example.org/chat')
  known.learn(['http://10.0.0.1:8001', 'HTTP://example.org/chat', 'https://two.example.org'])
  assert.deepEqual(known.all, ['https://example.org/chat', 'https://two.example.org'])
  assert.equal(known.complete('http://10.0.0.1:8001/files/1?a'), 'https://example.org/chat/files/1?a')
})

test('the 401 of a proxy does not count against the token', async () => {
  const fetch = async () => new Response('<h1>Sign in</h1>', { status: 401, headers: { 'www-authenticate': 'Basic' } })
  const account = { token: async options => (options ? assert.fail('the token was renewed') : 'token') }
  const http = new Http(nodes('https://example.org'), account, { ...environment(), fetch, pause: async () => {} })
  await assert.rejects(http.get('/me'), { code: 'unreachable', retryable: true, message: /a proxy asks for a sign-in/ })
})

test('no request or upload follows a redirect away from TLS', async () => {
  const redirects = []
  const fetch = async (_, { redirect }) => redirects.push(redirect) && Response.json({})
  const http = new Http(nodes('https://example.org'), {}, { ...environment(), fetch, upload: fetch })
  await http.post('/login', { password: 'secret' }, { token: null })
  await http.upload({ url: 'http://10.0.0.1/files/1' }, { signal: new AbortController().signal })
  assert.deepEqual(redirects, ['error', 'error'])
})
