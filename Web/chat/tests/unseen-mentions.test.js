import assert from 'node:assert/strict'
import { test } from 'node:test'
import { UnseenMentions } from '../features/mentions/unseen.js'

/** The mark is at 10, and an earlier visit has passed the mention at 4. */
function mentions() {
  const unseen = new UnseenMentions(10, [4])
  unseen.replace(unseen.floor, [4, 7, 12, 20])
  return unseen
}

test('a mention counts until it is seen, however far the mark moves here', () => {
  const unseen = mentions()
  assert.deepEqual([unseen.all, unseen.passed], [[4, 12, 20], [4]])
  unseen.see(12)
  unseen.markMoved(30, true)
  assert.deepEqual([unseen.all, unseen.passed], [[4, 20], [4, 20]])
})

test('one that the mark has passed before a node told of it counts too', () => {
  const unseen = new UnseenMentions(10, [])
  unseen.markMoved(30, true)
  unseen.replace(unseen.floor, [12])
  assert.deepEqual(unseen.passed, [12])
})

test('what is read on another device is seen, but not what was passed here before', () => {
  const unseen = mentions()
  unseen.markMoved(15, true)
  unseen.markMoved(30, false)
  assert.deepEqual(unseen.all, [4, 12])
})

test('what another tab has passed or seen is taken over, also before its mark arrives', () => {
  const unseen = mentions()
  unseen.adopt([12])
  assert.deepEqual(unseen.passed, [12])
  unseen.markMoved(30, false)
  assert.deepEqual(unseen.all, [12])
})

test('deleted, edited and dismissed ones go, and later ones count again', () => {
  const unseen = mentions()
  unseen.replace(unseen.floor, [12, 20])
  unseen.learn(12, false)
  assert.deepEqual(unseen.all, [20])
  unseen.dismiss(25)
  unseen.learn(26, true)
  assert.deepEqual(unseen.all, [26])
})
