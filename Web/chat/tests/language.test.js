import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { test } from 'node:test'
import { LANGUAGES, chooseLocale, speak, t } from '../base/language.js'
import { duration, howMany, origin } from '../base/text/summary.js'
import { isOfDeletedFeature } from './support/imports.js'
import { fileOf, wordsOf } from './support/languages.js'

const folder = new URL('..', import.meta.url)
const sources = ending => readdirSync(folder, { recursive: true })
  .filter(name => name.endsWith(ending) && !name.startsWith('tests'))
  .map(name => readFileSync(new URL(name, folder), 'utf8').replace(/<(title|noscript)>.*<\/\1>/g, ''))
const found = (ending, pattern) => sources(ending).flatMap(text => [...text.matchAll(pattern)].map(match => match[1]))

/** Every text of the code and the markup. */
const english = [...new Set([
  ...found('.js', /\bt\('([^']+)'/g),
  ...found('.html', />\s*([^<>\s][^<>]*?)\s*</g),
  ...found('.html', / (?:aria-label|placeholder|title)="([^"]+)"/g),
])].sort()

/** The translations of a language, without those that a deleted feature has left behind. */
function wordsInUse(language) {
  const left = Object.entries(fileOf(language))
    .flatMap(([key, group]) => isOfDeletedFeature(key) ? Object.keys(group) : [])
  return Object.entries(wordsOf(language)).filter(([text]) => english.includes(text) || !left.includes(text))
}

const placeholders = text => [...new Set(text.match(/\{(?!count)\w+\}/g))].sort()

for (const language of LANGUAGES.filter(name => name !== 'en')) {
  test(`${language} has every text and no other, each with its placeholders`, () => {
    assert.deepEqual(wordsInUse(language).map(([text]) => text).sort(), english)
    for (const [text, translation] of wordsInUse(language)) {
      for (const form of typeof translation === 'string' ? [translation] : Object.values(translation)) {
        assert.deepEqual(placeholders(form), placeholders(text), text)
      }
    }
  })
}

test("the service worker's texts are in no feature's group, where it would not find them", () => {
  const worker = readFileSync(new URL('worker.js', folder), 'utf8')
  const texts = [...worker.matchAll(/\bt\('([^']+)'/g)].map(([, text]) => text)
  for (const language of LANGUAGES.filter(name => name !== 'en')) {
    const file = fileOf(language)
    assert.deepEqual(texts.filter(text => !file[text]), [], language)
  }
})

test('plural forms are those of their language', () => {
  for (const language of LANGUAGES) {
    const { pluralCategories } = new Intl.PluralRules(language).resolvedOptions()
    for (const [text, forms] of wordsInUse(language).filter(([, forms]) => typeof forms !== 'string')) {
      assert.ok(english.includes(text) && forms.other, text)
      assert.deepEqual(Object.keys(forms).filter(form => !pluralCategories.includes(form)), [], text)
    }
  }
})

test('the first language that there is a file for is chosen, with its region', () => {
  const choices = [['fr-FR', 'de-CH', 'en'], ['', 'ES_mx'], ['en-US@posix'], ['ar-Arab-EG'], ['arn', 'zh'], []]
  assert.deepEqual(choices.map(chooseLocale), ['de-CH', 'es-MX', 'en-US', 'ar', 'en', 'en'])
})

test('counts and durations follow the language', () => {
  speak('ar-MA', wordsOf('ar'))
  assert.deepEqual([1, 2, 3, 11, 100].map(howMany), ['عضو واحد', 'عضوان', '3 أعضاء', '11 عضوًا', '100 عضو'])
  speak('de', wordsOf('de'))
  assert.deepEqual([howMany(1), howMany(1200), duration(172_800)], ['1 Mitglied', '1.200 Mitglieder', '2 Tage'])
})

test('a name is taken as it is, and keeps its direction to itself', () => {
  speak('en', wordsOf('en'))
  assert.equal(t('{name} in {chat}', { name: '{chat} $&', chat: 'Tea' }), '{chat} $& in Tea')
  assert.equal(origin({ sender: { name: 'نور' } }, { title: '1 May' }), '\u2068نور\u2069 in 1 May')
})
