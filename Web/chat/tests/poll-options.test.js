import assert from 'node:assert/strict'
import { test } from 'node:test'
import { speak } from '../base/language.js'
import { problemsOf, withSpareField } from '../features/polls/options.js'
import { wordsOf } from './support/languages.js'

speak('en', wordsOf('en'))

test('there are at least two fields, and one spare field up to twelve', () => {
  assert.deepEqual([[], ['a', ''], ['a', 'b'], ['a', '', 'c', '', '']].map(withSpareField),
    [['', ''], ['a', ''], ['a', 'b', ''], ['a', '', 'c', '']])
  assert.equal(withSpareField([...'abcdefghijkl']).length, 12)
})

test('options that look the same are the same', () => {
  const twice = 'The poll has this option already.'
  assert.deepEqual(problemsOf(['Café X', ' Cafe\u0301\u3000 X', 'café x', '', ''], true), ['', twice, '', '', ''])
})

test('too few options are a problem only when the poll is to be sent', () => {
  assert.deepEqual(problemsOf(['a', ' ', ''], false), ['', '', ''])
  assert.deepEqual(problemsOf(['a', ' ', ''], true), ['', 'A poll needs at least two options.', ''])
})

test('the limit of 400 bytes is told in characters', () => {
  assert.deepEqual(problemsOf(['a'.repeat(400), '語'.repeat(136), `${'b'.repeat(396)}👍🏽`], true),
    ['', 'This is 3 characters too long.', 'This is 1 character too long.'])
})
