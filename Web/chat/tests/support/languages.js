import { readFileSync } from 'node:fs'
import { wordsIn } from '../../base/language.js'

export const fileOf = language =>
  JSON.parse(readFileSync(new URL(`../../languages/${language}.json`, import.meta.url), 'utf8'))

export const wordsOf = language => wordsIn(fileOf(language))
