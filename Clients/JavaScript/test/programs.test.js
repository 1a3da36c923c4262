import assert from 'node:assert/strict'
import { test } from 'node:test'
import { RoostError } from '../client/base/errors.js'
import { agentTokensOf, hooksOf } from '../client/api/programs.js'

/** A node that fails with the given errors in turn, and then succeeds. */
function scene(...errors) {
  const ids = []
  const http = {
    async post(_, { request_id: id }) {
      ids.push(id)
      if (errors.length) throw errors.shift()
      return { id: 'made' }
    },
  }
  return { core: { http }, ids }
}

const lost = () => new RoostError('unreachable', 'no response')
const kinds = {
  webhook: (core, name) => hooksOf(core, 'group').create(name),
  token: (core, name) => agentTokensOf(core).create({ name }),
}

for (const [kind, create] of Object.entries(kinds)) {
  test(`only the repeat of a failed ${kind} has the same id`, async () => {
    const { core, ids } = scene(lost(), lost(), lost())
    for (const name of ['a', 'b', 'b']) await assert.rejects(create(core, name))
    await create(core, 'b')
    await create(core, 'b')
    assert.deepEqual(ids.map(id => ids.indexOf(id)), [0, 1, 1, 1, 4])
  })

  test(`a ${kind} is created anew if the lost one was revoked`, async () => {
    const { core, ids } = scene(lost(), new RoostError('id_reused', 'revoked'))
    await assert.rejects(create(core, 'a'))
    await create(core, 'a')
    assert.deepEqual(ids.map(id => ids.indexOf(id)), [0, 0, 2])
  })

  test(`a node of 1.5 creates a ${kind} without the id`, async () => {
    const { core, ids } = scene(new RoostError('invalid_field', 'there is no field request_id'))
    await create(core, 'a')
    assert.equal(ids[1], undefined)
  })
}
