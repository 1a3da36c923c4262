import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import vm from 'node:vm'
import { GRAMMARS, filesOf, grammarOf } from '../base/code/languages.js'
import { MAX_RUNS, runsOf } from '../base/code/runs.js'
import { parse } from '../base/text/parse.js'

const FOLDER = '/usr/share/nodejs/prismjs/components/'
const read = path => readFileSync(new URL(path, import.meta.url), 'utf8')

/** A new Prism with only what a grammar asks for, in strict mode as in a module. */
function runsIn(text, grammar) {
  const context = vm.createContext()
  vm.runInContext('var global = globalThis', context)
  for (const file of filesOf(grammar)) vm.runInContext(`'use strict';${read(FOLDER + file)}`, context)
  return runsOf(context.Prism.tokenize(text, context.Prism.languages[grammar]))
}

test('each grammar loads by itself, and its runs cover the text with colours that have a style', () => {
  const text = 'FROM x\n# 日本 😀\nif (a) { return "<b>" + 12 } // نص\n<p id="a">\n- old\nkey = 1\n'
  const styles = read('../base/code/code.css')
  for (const grammar of GRAMMARS) {
    const runs = runsIn(text, grammar)
    assert.equal(runs.reduce((sum, { length }) => sum + length, 0), text.length, grammar)
    assert.ok(runs.some(({ color }) => color), grammar)
    for (const { color } of runs) assert.ok(!color || styles.includes(`.code-${color} `), color)
  }
})

test('the number of runs is bounded', () => assert.equal(runsIn('1,'.repeat(MAX_RUNS), 'json').length, MAX_RUNS))

test('the word behind a fence chooses the grammar', () => {
  const words = ['JS', 'c++', 'Python', '', 'text', 'constructor', 'core', '../x']
  assert.deepEqual(words.map(grammarOf), ['javascript', 'cpp', 'python', ...Array(5).fill(undefined)])
  const texts = ['```c++\nf()\n```', '``` py \r\nf()```', '```\nf()\n```', '```js```']
  assert.deepEqual(texts.map(text => parse(text)[0].language), ['c++', 'py', '', ''])
})
