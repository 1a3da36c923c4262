import assert from 'node:assert/strict'
import { test } from 'node:test'
import { groupNews } from '../text/summary.js'

const group = (title, names, memberCount = names.length) =>
  ({ conversation: { type: 'group', title, memberCount }, members: names.map(name => ({ id: name, name })) })

test('changes of a group are put in words', () => {
  const [one, two] = [group('Tea', ['Ann']), group('Tea', ['Ann', 'Bob'])]
  assert.equal(groupNews(one, one), '')
  assert.equal(groupNews(one, two), 'Bob joined')
  assert.equal(groupNews(two, one), 'Bob left')
  assert.equal(groupNews(one, group('Trip', ['Ann'])), 'The group is now called Trip')
  assert.equal(groupNews(group('Tea', ['Ann'], 2), two), '', 'more members were loaded')
})
