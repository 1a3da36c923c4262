import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseQuery, periodOf, spell } from '../conversation/search/query.js'

const read = text => {
  const { words, operators } = parseQuery(text)
  return [words, ...operators.map(({ name, value }) => `${name}=${value}`)]
}

test('operators are taken out of the words, however a keyboard quotes them', () => {
  assert.deepEqual(read('From:@ann budget in:“Team Lisboa”'), ['budget', 'from=ann', 'in=Team Lisboa'])
  assert.deepEqual(read(`${spell('in', '「運用」 "A"')}has：link`), ['', 'in=「運用」 A', 'has=link'])
  assert.deepEqual(read('"logged in: yes" in:«Sala A»'), ['"logged in: yes"', 'in=Sala A'])
  assert.deepEqual(read('login: https://a.example 10:30'), ['login: https://a.example 10:30'])
})

test('a date is a period of this device, and one that does not exist is none', () => {
  const now = Number(new Date(2026, 2, 1, 0, 30))
  const period = (start, end) => ({ start: Number(new Date(...start)), end: Number(new Date(...end)) })
  assert.deepEqual(['yesterday', '٢٠٢٦-٣', '2025', '2026-02-30', '3/4'].map(text => periodOf(text, now)),
    [period([2026, 1, 28], [2026, 2]), period([2026, 2], [2026, 3]), period([2025, 0], [2026, 0]), null, null])
})
