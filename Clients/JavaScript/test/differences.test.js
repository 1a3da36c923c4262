import assert from 'node:assert/strict'
import { test } from 'node:test'
import { differences } from '../../../Tests/System/Agreement/differences.mjs'
import { isOfOpenAnswer } from '../../../Tests/System/Agreement/exceptions.mjs'
import { snapshotDifferences } from '../../../Tests/System/Agreement/snapshots.mjs'

test('the agreement fails if a driver leaves out a field that its SDK has', () => {
  const chats = message => ({ c: { summary: {}, messages: [message] } })
  const expected = { conversations: [], chats: chats({ seq: 1, state: 'read' }) }
  const shown = { list: [], chats: chats({ seq: 1 }) }
  assert.deepEqual(differences(expected, shown, true, 'python'), [])
  assert.match(differences(expected, shown, true, 'swift').join(), /state is undefined/)
})

const streamedMessages = {
  javascript: (text, isOpen) => ({ id: 'm', text, streaming: isOpen }),
  swift: (content, isOpen) => ({ id: { sender: 's', message: 'm' }, content, stream: isOpen ? 'open' : 'interrupted' }),
}

for (const [sdk, message] of Object.entries(streamedMessages)) {
  test(`a new ${sdk} device may lack the text of a streamed answer only until that ends`, () => {
    const excepted = (text, isOpen) => {
      const [kept, fresh] = ['tea', text].map(each => ({ chats: { c: { messages: [message(each, isOpen)] } } }))
      return snapshotDifferences(sdk, kept, fresh).map(difference => isOfOpenAnswer(difference, fresh))
    }
    assert.deepEqual(excepted('', true), [true])
    assert.deepEqual(excepted('', false), [false])
    assert.deepEqual(excepted('coffee', true), [false])
  })
}

test('a former member may lack messages only in a group that they can browse, and may have no others', () => {
  const messages = seqs => seqs.map(seq => ({ seq }))
  const compare = (isBrowsable, seqs) => differences(
    { conversations: [], followed: [], chats: { tea: { left: true, isBrowsable, messages: messages([1, 2]) } } },
    { chats: { tea: { messages: messages(seqs) } } }, true, 'swift').filter(found => found.startsWith('tea'))
  assert.deepEqual(compare(true, [1]), [])
  assert.match(compare(true, [1, 3]).join(), /has the message 3/)
  assert.match(compare(false, [1]).join(), /has the messages/)
})
