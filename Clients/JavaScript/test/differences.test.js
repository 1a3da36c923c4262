import assert from 'node:assert/strict'
import { test } from 'node:test'
import { differences } from '../../../Tests/Agreement/differences.mjs'

test('the agreement fails if a driver leaves out a field that its SDK has', () => {
  const chats = message => ({ c: { summary: {}, messages: [message] } })
  const expected = { conversations: [], chats: chats({ seq: 1, state: 'read' }) }
  const shown = { list: [], chats: chats({ seq: 1 }) }
  assert.deepEqual(differences(expected, shown, true, 'python'), [])
  assert.match(differences(expected, shown, true, 'swift').join(), /state is undefined/)
})
