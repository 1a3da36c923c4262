import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Refusal } from '../model/admin.js'
import { readOverview } from '../model/overview.js'

test('a wrong token that is entered during a look without one is refused, and the look arrives', async () => {
  let toEnter = 'wrong'
  /** @type {any} */
  const admin = {
    token: '',
    async get() {
      if (this.token) throw new Refusal(401, 'unknown token')
      this.token = toEnter
      toEnter = ''
      return { node_id: 'node-1', members: [] }
    },
  }
  const overview = await readOverview(admin)
  assert.equal(overview.isLimited, true)
  assert.equal(admin.isTokenRefused, true)
})
