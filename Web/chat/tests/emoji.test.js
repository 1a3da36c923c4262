import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { completions, isNamed } from '../conversation/composer/emoji-completion.js'
import { TONES, chooseTone, findEmoji, toned } from '../conversation/dialogs/emoji.js'
import { LANGUAGES } from '../base/language.js'
import { isEmoji, lastShortcode } from '../base/text/parse.js'

const groupsOf = language =>
  JSON.parse(readFileSync(new URL(`../conversation/emoji/${language}.json`, import.meta.url), 'utf8'))

test('each language has the same emoji', () => {
  const [english, ...others] = LANGUAGES.map(language => groupsOf(language).map(group => group.map(([emoji]) => emoji)))
  assert.ok(english.length === 9 && english.flat().length > 1900)
  for (const other of others) assert.deepEqual(other, english)
})

test('they are found by what people type', () => {
  for (const [language, text, emoji] of [
    ['en', 'thumbs up', '👍'], ['en', ':thumbs_up:', '👍'], ['en', 'CAT', '🐈'], ['en', '🌻', '🌻'], ['de', 'kase', '🧀'],
    ['en', 'heart', '❤️'], ['en', 'tea', '🧋'], ['en', 'sunfl', '🌻'],
    ['es', 'corazon rojo', '❤️'], ['ja', 'ぴざ', '🍕'], ['ar', 'قلب احمر', '❤️'],
  ]) assert.equal(findEmoji(groupsOf(language), text)[0]?.[0], emoji, text)
  assert.deepEqual(findEmoji(groupsOf('en'), 'qqq'), [])
})

test('a colon begins the name of an emoji only at the start of a word', () => {
  for (const [text, word] of [
    [':smile', 'smile'], ['so :thumbs_up:', 'thumbs_up'], ['👍:+1', '+1'], ['はい。：猫', '猫'], ['`a` :قلب', 'قلب'],
  ]) assert.equal(lastShortcode(text)?.word, word, text)
  for (const text of [
    'at 12:30', 'at :30', 'https://example.org/a:smile', 'mailto:ann', 'Note:this', 'std::map', '時間：あした',
    'ha :D', ':-)', '`a :smile', '```\n:smile', ':smile ',
  ]) assert.equal(lastShortcode(text), null, text)
})

test("it is completed by the codes of other chats, and by the names in the user's language", () => {
  for (const [language, word, emoji] of [
    ['en', 'smile', '😄'], ['ar', 'smile', '😄'], ['es', '+1', '👍'], ['de', 'käse', '🧀'], ['ja', 'ぴざ', '🍕'],
    ['en', 'DD', undefined],
  ]) assert.equal(completions(groupsOf(language), word)[0]?.[0], emoji, word)
})

test('a skin tone applies to everybody in an emoji, and to nothing else', () => {
  chooseTone(TONES[3])
  const all = groupsOf('en').flat()
  const shown = ['👍', '☝️', '🧑‍🤝‍🧑', '👨‍🦰', '🐈'].map(wanted => toned(all.find(([emoji]) => emoji === wanted)))
  assert.deepEqual(shown, ['👍🏽', '☝🏽', '🧑🏽‍🤝‍🧑🏽', '👨🏽‍🦰', '🐈'])
  assert.ok(shown.every(isEmoji))
})

test('only a whole code or name is exact', () => {
  const groups = groupsOf('en')
  for (const [word, emoji] of [['smile', '😄'], ['+1', '👍'], ['Thumbs_up', '👍'], ['sunfl', undefined]]) {
    assert.equal(completions(groups, word).find(entry => isNamed(entry, word))?.[0], emoji, word)
  }
})
