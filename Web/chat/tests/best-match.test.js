import assert from 'node:assert/strict'
import { test } from 'node:test'
import { bestMatches } from '../conversation/search/best-match.js'

const find = (typed, ...titles) => bestMatches(titles.map(title => ({ title })), typed).map(({ title }) => title)

test('the whole title comes before its beginning, a later word and the middle of a word', () => {
  const best = ['Design', 'design-review', 'designers', 'web design', 'website-redesign']
  for (const typed of ['design', '#design']) assert.deepEqual(find(typed, 'sales', ...[...best].reverse()), best)
})

test('separators, accents and the order of words make no difference', () => {
  for (const typed of ['offsite lisbon', 'lís off', 'offsite_lisbon']) {
    assert.deepEqual(find(typed, 'offsite-rome', 'offsite-lisbon'), ['offsite-lisbon'])
  }
  assert.deepEqual(find('#', 'C#', 'Go'), ['C#'])
  assert.deepEqual(find('', 'C#', 'Go'), ['C#', 'Go'])
})

test('a sign chooses between a group and a person, and an archived chat comes after its namesake', () => {
  const [old, group, person] = [{ title: 'May', archived: true }, { title: 'May' }, { title: 'May', peer: {} }]
  assert.deepEqual(bestMatches([person, old, group], '#may'), [group, old, person])
  assert.deepEqual(bestMatches([old, group, person], '@may'), [person, group, old])
})
