import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Account } from '../client/core/account.js'

test('tokens of identity providers keep the store of the same user, and clear that of another', async () => {
  const stored = new Map()
  const buffer = {
    get: async (_, key) => stored.get(key),
    put: (_, key, value) => stored.set(key, value),
    clear: async () => stored.clear(),
    flush: async () => {},
  }
  const account = new Account(buffer, {})
  const keepsStore = async (claims, user_id) => {
    stored.set('draft', 'hello')
    const token = `x.${Buffer.from(JSON.stringify(claims)).toString('base64url')}.x`
    assert.equal((await account.recognise({ get: async () => ({ user_id }) }, token)).user_id, user_id)
    return stored.has('draft')
  }
  await keepsStore({ iss: 'shop', uid: 1, exp: 1 }, 'ann')
  assert.equal(await keepsStore({ iss: 'shop', uid: 1, exp: 2 }, 'ann'), true)
  assert.equal(await keepsStore({ iss: 'forum', sub: '1' }, 'bob'), false)
  assert.equal(await keepsStore({ iss: 'staff', sub: '1' }, 'cay'), false)
})
