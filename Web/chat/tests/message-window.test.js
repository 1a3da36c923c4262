import assert from 'node:assert/strict'
import { test } from 'node:test'
import { MessageWindow } from '../conversation/list/message-window.js'

const messages = (from, to) => Array.from({ length: to - from }, (_, index) => ({ id: `m${from + index}` }))
const shown = (window, list, atEnd) => {
  const { start, end } = window.of(list, atEnd)
  return [list[start]?.id, list[end - 1]?.id, end - start]
}

test('it begins with the newest and follows them', () => {
  const window = new MessageWindow()
  assert.deepEqual(shown(window, messages(0, 1000)), ['m960', 'm999', 40])
  assert.deepEqual(shown(window, messages(0, 1001)), ['m960', 'm1000', 41])
})

test('what is loaded before the others moves nothing', () => {
  const window = new MessageWindow()
  window.of(messages(500, 1000))
  assert.deepEqual(shown(window, messages(0, 1000)), ['m960', 'm999', 40])
})

test('it grows upwards to its limit, then lets go of the end, and comes back', () => {
  const window = new MessageWindow()
  const list = messages(0, 1000)
  for (let step = 0; step < 10; step++) window.older(list)
  assert.deepEqual(shown(window, list), ['m760', 'm919', 160])
  assert.deepEqual(shown(window, [...list, { id: 'new' }]), ['m760', 'm919', 160])
  for (let step = 0; step < 10; step++) window.newer(list)
  assert.deepEqual(shown(window, list), ['m840', 'm999', 160])
})

test('many new ones push out what the user does not look at', () => {
  const following = new MessageWindow()
  following.of(messages(0, 100))
  assert.deepEqual(shown(following, messages(0, 300), true), ['m140', 'm299', 160])
  const reading = new MessageWindow()
  reading.of(messages(0, 100))
  assert.deepEqual(shown(reading, messages(0, 300), false), ['m60', 'm219', 160])
})

test('it can show the middle, and nothing at all', () => {
  const window = new MessageWindow()
  window.around(messages(0, 1000), 'm500')
  assert.deepEqual(shown(window, messages(0, 1000)), ['m480', 'm519', 40])
  assert.deepEqual(shown(new MessageWindow(), []), [undefined, undefined, 0])
  assert.deepEqual(shown(window, messages(2000, 2010)), ['m2000', 'm2009', 10])
})
