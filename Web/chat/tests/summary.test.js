import assert from 'node:assert/strict'
import { test } from 'node:test'
import { speak } from '../base/language.js'
import { nearMatch, withoutSigns } from '../base/text/excerpt.js'
import { duration, speaker, summary } from '../base/text/summary.js'
import { wordsOf } from './support/languages.js'

speak('en', wordsOf('en'))

test('a message in one line has no fence and no half of an emoji', () => {
  const line = text => summary({ type: 'text', text, attachments: [] })
  assert.equal(line('try\n```js\nf()\n```\nthen'), 'try f() then')
  assert.equal(line(`${'a'.repeat(199)}😀`), 'a'.repeat(199))
})

test('a mention does not decide the direction of a line', () => {
  const mentioned = [{ name: 'ليلى حسن', username: 'layla' }]
  const line = text => summary({ type: 'text', text, attachments: [], mentioned })
  assert.equal(line('@ليلى حسن tea?'), '\u200e\u2068@ليلى حسن\u2069 tea?')
  assert.equal(line('@layla @all شاي؟'), '\u200f\u2068@layla\u2069 \u2068@all\u2069 شاي؟')
  for (const text of ['@layla tea?', '@ليلى حسن', 'شاي tea']) assert.equal(line(text), text)
})

test('a duration is exact', () => {
  assert.deepEqual([5, 60, 5400, 86_400, 1_209_600].map(duration),
    ['5 seconds', '1 minute', '90 minutes', '1 day', '2 weeks'])
})

test('an excerpt loses the signs of its formatting, and keeps its matches', () => {
  assert.deepEqual(withoutSigns(['an ~old ', 'appl', 'e~ and *', 'appl', '* `x`']), ['an old ', 'appl', 'e and ', 'appl', ' x'])
  assert.deepEqual(withoutSigns(['これは*', '上海', '*です']), ['これは', '上海', 'です'])
  assert.deepEqual(withoutSigns(['3~5 \uffffsnake_', 'case', '_name']), ['3~5 snake_', 'case', '_name'])
})

test('an excerpt begins shortly before its match', () => {
  assert.deepEqual(nearMatch(['…and then we all went to buy an ', 'appl', 'e\ntoo']), ['…and then we all went to buy an ', 'appl', 'e too'])
  assert.deepEqual(nearMatch(['😀'.repeat(30), '上海', '']), [`…${'😀'.repeat(22)}`, '上海', ''])
  assert.deepEqual(nearMatch(['an ', 'appl', 'e']), ['an ', 'appl', 'e'])
})

test("the link to a group call gets its words in the reader's language", context => {
  context.after(() => speak('en', wordsOf('en')))
  speak('de', wordsOf('de'))
  const link = { type: 'text', text: '📹 https://meet.example/a', attachments: [] }
  assert.equal(summary({ ...link, meta: { group_call: true } }), '📹 Am Anruf teilnehmen: https://meet.example/a')
  assert.equal(summary(link), link.text)
})

test("a revoked hook's last message is shown in the reader's language, but its meta hides no other text", context => {
  context.after(() => speak('en', wordsOf('en')))
  speak('de', wordsOf('de'))
  const last = { type: 'text', attachments: [], meta: { hook_revoked: { creator_id: 'dan' } } }
  const text = 'This hook was revoked, because its creator was removed from the team.'
  assert.match(summary({ ...last, text }), /^Dieser Webhook wurde widerrufen/)
  assert.equal(summary({ ...last, text: 'Something else' }), 'Something else')
})

test('the note about a reset link is not shown as written by its reader', () => {
  assert.equal(speaker('self', { mine: true, meta: { reset_link: {} } }), '')
  assert.equal(speaker('self', { mine: true }), 'You')
})
