import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ageOf } from '../client/session/connection.js'

const [NOW, HOUR] = [1_800_000_000_000, 3_600_000]

test('an age is corrected only if the time of the choice is impossible', () => {
  const after = NOW - 60_000
  assert.equal(ageOf(NOW - 7_000 + HOUR, NOW, { by: -HOUR, after }), 7_000, 'the clock was set ahead before')
  assert.equal(ageOf(NOW - 7_000 - HOUR, NOW, { by: HOUR, after }), 7_000, 'the clock was set back before')
  assert.equal(ageOf(NOW - 7_000, NOW, { by: HOUR, after }), 7_000, 'the clock was set afterwards')
  assert.equal(ageOf(NOW + 7_000, NOW, { by: 0, after }), 0)
})
