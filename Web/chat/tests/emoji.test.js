import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { TONES, chooseTone, findEmoji, toned } from '../dialogs/emoji.js'
import { LANGUAGES } from '../language.js'
import { isEmoji } from '../text/parse.js'

const groupsOf = language => JSON.parse(readFileSync(new URL(`../emoji/${language}.json`, import.meta.url), 'utf8'))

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

test('a skin tone applies to everybody in an emoji, and to nothing else', () => {
  chooseTone(TONES[3])
  const all = groupsOf('en').flat()
  const shown = ['👍', '☝️', '🧑‍🤝‍🧑', '👨‍🦰', '🐈'].map(wanted => toned(all.find(([emoji]) => emoji === wanted)))
  assert.deepEqual(shown, ['👍🏽', '☝🏽', '🧑🏽‍🤝‍🧑🏽', '👨🏽‍🦰', '🐈'])
  assert.ok(shown.every(isEmoji))
})
