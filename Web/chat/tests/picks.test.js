import assert from 'node:assert/strict'
import { test } from 'node:test'
import { MAX_PICKS, Picks } from '../features/selecting/picks.js'
import { transcript } from '../features/selecting/transcript.js'

// The module explains errors, and so imports the page's helpers.
globalThis.HTMLElement = class {}
const { allAtOnce, oneByOne, report } = await import('../conversation/batch.js')

const messages = Array.from({ length: 150 }, (_, index) => ({ seq: index + 1, deleted: index === 3 }))
const seqs = list => list.map(each => (each.message ?? each).seq)

test('messages keep the order of the chat, and a range skips what is deleted or unsent', () => {
  const picks = new Picks()
  for (const message of [messages[9], messages[5], { seq: null }]) picks.toggle(message)
  picks.extendTo(messages[1], messages)
  picks.toggle(messages[2])
  assert.deepEqual(seqs(picks.messages), [2, 5, 6, 10])
})

test('a range that is too long keeps the part where it began', () => {
  const picks = new Picks()
  picks.add(messages[149])
  assert.equal(picks.extendTo(messages[0], messages), false)
  assert.deepEqual([picks.size, picks.messages[0].seq], [MAX_PICKS, 51])
  assert.deepEqual([0, 60, 0].map(index => picks.toggle(messages[index])), [false, true, true])
})

test('what is gone is dropped, what is edited follows, and what is not loaded stays', () => {
  const picks = new Picks()
  for (const message of messages.slice(0, 3)) picks.add(message)
  picks.refresh(({ seq }) => [null, { seq, text: 'new' }, undefined][seq - 1])
  assert.deepEqual(picks.messages, [{ seq: 2, text: 'new' }, messages[2]])
})

test('one failure neither stops nor hides the others', async () => {
  for (const run of [allAtOnce, oneByOne]) {
    const started = []
    const failures = await run(messages.slice(0, 3), ({ seq }) => {
      started.push(seq)
      return seq === 2 ? Promise.reject({ code: 'not_allowed' }) : Promise.resolve()
    })
    assert.deepEqual([started, seqs(failures)], [[1, 2, 3], [2]])
    assert.equal(report('delete', failures, 3), 'Not deleted: 1 of 3. You may not do that here.')
  }
})

test('requests are repeated after a rate limit, and end with the connection', async () => {
  const errors = [{ code: 'rate_limited', retryAfter: 1 }, null, { code: 'unreachable', retryable: true }]
  const asked = []
  const failures = await oneByOne(messages.slice(0, 3), ({ seq }) => {
    const error = errors[asked.push(seq) - 1]
    return error ? Promise.reject(error) : Promise.resolve()
  })
  assert.deepEqual([asked, seqs(failures)], [[1, 1, 2], [2, 3]])
})

test('a copy names senders and files, and keeps the lines of a text', () => {
  const first = { type: 'text', text: 'a\nب', sender: { name: 'Ann' }, sentAt: 0, attachments: [] }
  const second = { ...first, text: '', sender: { name: '花子' }, attachments: [{ name: 'plan.pdf' }] }
  assert.equal(transcript([first]), 'a\nب')
  assert.match(transcript([first, second]), /^\[.+\] Ann: a\nب\n\[.+\] 花子: 📎 plan\.pdf$/)
})
