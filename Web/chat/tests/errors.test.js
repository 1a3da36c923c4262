import assert from 'node:assert/strict'
import { test } from 'node:test'
import { speak } from '../base/language.js'
import { wordsOf } from './support/languages.js'

// The module also shows notes, so it imports the page's helpers.
globalThis.HTMLElement = class {}
const { explain } = await import('../base/errors.js')

speak('en', wordsOf('en'))

const refusal = (code, status, detail) => Object.assign(new Error(detail), { code, status })

test('the words of the API and of the browser are not shown', () => {
  const detail = 'q must have 1 to 64 words'
  for (const [error, sentence] of [
    [refusal('invalid_field', 400, detail), /Check what you entered/],
    [refusal('limit_exceeded', 400, detail), /a limit/],
    [refusal('of_a_later_version', 418, detail), /^That did not work.$/],
    [new TypeError('Failed to fetch'), /^That did not work.$/],
    [new DOMException('The read failed', 'NotReadableError'), /^That did not work.$/],
  ]) assert.match(explain(error), sentence)
})

test('the refusals of a team are explained, also that of an invite without a status', () => {
  for (const [error, doing, sentence] of [
    [refusal('removal_pending', 409), 'team', /still being removed/],
    [refusal('invite_required', 403), undefined, /need an invite/],
    [refusal('limit_exceeded', 400), 'resetLink', /too many reset links/],
    [refusal('limit_exceeded', null), 'join', /is full/],
    [refusal('not_allowed', null), 'join', /banned/],
    [refusal('not_allowed', 403), 'join', /banned/],
    [refusal('forbidden', 403), 'join', /may not do that/],
  ]) assert.match(explain(error, doing), sentence)
})

test("the page's own sentences, and the reason that an application gives its users, are shown", () => {
  assert.equal(explain(new Error('Choose at least one chat.')), 'Choose at least one chat.')
  assert.equal(explain(refusal('rejected', null, 'No card numbers, please'), 'send'), 'No card numbers, please')
})
