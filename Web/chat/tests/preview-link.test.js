import assert from 'node:assert/strict'
import { test } from 'node:test'
import { firstLink, webAddress } from '../features/previews/link.js'

test('the first link outside code is previewed, unless it has a password', () => {
  const texts = ['`http://a.test` www.b.test/x, http://c.test', 'https://ann:secret@a.test', 'http://[', 'no link']
  assert.deepEqual(texts.map(firstLink), ['https://www.b.test/x', null, null, null])
})

test('a card leads only to the web, and names the host that a browser would open', () => {
  const addresses = ['javascript:alert(1)', 'data:text/html,x', '/api', 'https://a.test@b.test', 'https://аpple.test']
  assert.deepEqual(addresses.map(address => webAddress(address)?.host),
    [undefined, undefined, undefined, 'b.test', 'xn--pple-43d.test'])
})
