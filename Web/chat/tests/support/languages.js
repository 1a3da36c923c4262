import { readFileSync } from 'node:fs'

export const wordsOf = language =>
  JSON.parse(readFileSync(new URL(`../../languages/${language}.json`, import.meta.url), 'utf8'))
