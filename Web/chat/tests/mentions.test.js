import assert from 'node:assert/strict'
import { test } from 'node:test'
import { mentionsAfterEdit } from '../conversation/composer/mentions-after-edit.js'
import {
  EVERYBODY, longerNamesIn, mentionsIn, personBehind, spelling, unreachedIn, withQuoted,
} from '../base/text/mentions.js'
import { beginsNameOf, searchable } from '../base/text/names.js'

const person = (username, name = username) => ({ id: username, username, name })
const people = [
  person('bob', 'Robert Stone'), person('bob.smith'), person('ann'), person('ann lee'), person('Иван'), person('田中'),
  person('محمد'), person('สมชาย'), person('민수'), person('straße'), person('Νίκος'), person('c++'), person('José'),
  EVERYBODY,
]
const mentioned = text => mentionsIn(text, people)

test('a typed name mentions, in any script, case and width', () => {
  for (const [text, id] of [
    ['@bob', 'bob'], ['hi @BOB!', 'bob'], ['(@bob)', 'bob'], ['@bob.', 'bob'], ["@bob's", 'bob'],
    ['@robert stone, hi', 'bob'],
    ['@bob.smith.', 'bob.smith'], ['@ann lee?', 'ann lee'], ['@ann leeks', 'ann'], ['@иван:', 'Иван'],
    ['@محمد؟', 'محمد'],
    ['你好@bob，', 'bob'], ['@bobさん', 'bob'], ['＠田中さん', '田中'], ['＠ｂｏｂ', 'bob'], ['คุณ@สมชายครับ', 'สมชาย'],
    ['@민수님', '민수'], ['@STRASSE', 'straße'], ['@ΝΊΚΟΣ', 'Νίκος'], ['@c++ ok', 'c++'], ['@Jose\u0301', 'José'],
    ['@all!', 'all'],
  ]) assert.deepEqual(mentioned(text), [id], text)
  assert.deepEqual(mentioned('@ann/@bob @ann\n@all'), ['ann', 'bob', 'all'])
})

test('a sign in a name may be written either way', () => {
  const names = ['ジョン', 'ジョン・スミス', 'علی', 'علی\u200cرضا', 'Marcel·la', 'ג׳ון']
  for (const [text, ...expected] of [
    ['@ジョン スミス', 1], ['@ジョン・スミスさん', 1], ['@ジョンさん', 0], ['@علیرضا', 3], ['@علی\u200cرضا', 3],
    ['@علی\u200cاکبر'], ['@Marcel.la', 4], ["@ג'ון", 5],
  ]) assert.deepEqual(mentionsIn(text, names.map(name => person(name))), expected.map(index => names[index]), text)
  for (const name of ['Marcel·la', 'בן־דוד', 'علی\u200cاکبر']) {
    const shorter = ['Marcel', 'בן', 'علی'].map(each => person(each))
    assert.deepEqual(unreachedIn(`@${name} hi`, shorter), [{ word: name, start: 0 }])
  }
})

test('longer words, code, links and e-mail addresses mention nobody', () => {
  for (const text of [
    '@bobby', '@allen', '@bob.jones', '@bob_2', '@Иванов', 'ann@bob', 'иван@bob', '田中@bob.jp',
    '@bob@social.example', '@ bob', 'npm i @bob/app',
    '`@bob`', '```\n@all\n```', 'https://x.example/@bob', 'medium.com/@bob', '@ann\u0301',
  ]) assert.deepEqual(mentioned(text), [], text)
})

test('nobody gets the mentions of others by choosing their name', () => {
  const group = [person('bob'), person('eve', 'Bob'), person('max', 'all'), person('a', 'Kim'), person('b', 'kim'),
    EVERYBODY]
  assert.deepEqual(mentionsIn('@Bob @all @Kim', group), ['bob', 'all'])
  assert.deepEqual(group.map(each => spelling(each, group)), ['bob', 'eve', 'max', 'a', 'b', 'all'])
  assert.equal(spelling(people[0], people), 'Robert Stone')
})

test('only the username mentions a guest', () => {
  const guests = [person('gil', 'Ann Lee'), person('gus', 'Robert Stone'), person('gwen', 'ジョン・スミス'), person('Иван')]
    .map(each => ({ ...each, guest: true }))
  const group = [person('ann'), person('bob', 'Robert Stone'), ...guests]
  assert.deepEqual(mentionsIn('@Ann Lee, @ジョン・スミス, @ジョン スミス', group), [])
  assert.deepEqual(unreachedIn('@Ann Lee', group), [{ word: 'Ann', start: 0 }])
  assert.deepEqual(mentionsIn('@Robert Stone @gil @иван', group), ['bob', 'gil', 'Иван'])
  assert.deepEqual(guests.map(each => spelling(each, group)), ['gil', 'gus', 'gwen', 'Иван'])
  assert.deepEqual(['@Ann Lee', '@Robert Stone'].map(text => personBehind(text, group)), ['gil', 'bob'])
})

test('the name of an outsider does not reach a member whose name is its beginning', () => {
  const outsiders = [person('kim', 'Ann Kim'), person('田中太郎'), person('bob 2', 'Robert Stone'), person('x', 'bob')]
  const known = [...people, ...outsiders.map(each => ({ ...each, isOutsider: true }))]
  assert.deepEqual(mentionsIn('@ann kim, @田中太郎さん, @Robert Stone', known), ['bob'])
  assert.deepEqual(mentionsIn('@ann Kimchi? @田中さん @bob', known), ['ann', '田中', 'bob'])
  assert.deepEqual(unreachedIn('@bob @Ann Kim', known), [{ word: 'Ann', start: 5 }])
  assert.deepEqual(mentionsAfterEdit({ text: '@Ann Kim hi', mentions: ['ann'] }, '@Ann Kim hello', known), [])
})

test('only a mention that the text may continue is looked up', () => {
  assert.deepEqual(longerNamesIn('@Ann Kim @田中太郎 @bob, hi @all hi @nobody hi @bob\nhi', people), ['Ann K', '田中太'])
  assert.deepEqual(longerNamesIn('@Ann Kim', [person('ann'), person('bob')]), [], 'a direct chat has no outsiders')
})

test('a name that two members share needs a hint, although it begins with that of a third', () => {
  const group = [person('ann'), person('a', 'Ann Twin'), person('b', 'Ann Twin')]
  assert.deepEqual(unreachedIn('@Ann Twin', group), [{ word: 'Ann', start: 0 }])
})

test('each part of a Persian name finds it', () => {
  for (const typed of ['رضا', 'علی رضا', 'علیرضا']) assert.ok(beginsNameOf(typed, person('علی\u200cرضا')), typed)
  assert.ok(beginsNameOf('علی\u200cرضا', person('علی رضا')))
})

test('a space may stand for the non-joiner in a mention', () => {
  const group = [person('محمد'), person('k', 'محمد\u200cحسین کریمی'), { ...person('محمد\u200cعلی'), isOutsider: true }]
  assert.deepEqual(mentionsIn('@محمد حسین کریمی و @محمد علی', group), ['k'])
  assert.deepEqual(mentionsIn('@علی رضا', [person('علی\u200cرضا'), person('x', 'علی رضا')]), ['x'])
})

test('a message mentions no more than the server takes', () => {
  const crowd = Array.from({ length: 60 }, (_, index) => person(`user${index}`))
  assert.equal(mentionsIn(crowd.map(({ name }) => `@${name}`).join(' '), crowd).length, 50)
})

test('an edit keeps, adds and removes mentions', () => {
  const after = (message, text) => mentionsAfterEdit(message, text, people)
  assert.deepEqual(after({ text: '@bob hi', mentions: ['bob'] }, '@bob hello @ann'), ['bob', 'ann'])
  assert.deepEqual(after({ text: '@bob hi', mentions: ['bob'] }, 'hi'), [])
  assert.deepEqual(after({ text: '@Former Name hi', mentions: ['bob'] }, '@Former Name hello'), ['bob'])
})

test('names are searched without accents', () => {
  for (const [name, typed] of [['Łódź', 'lodz'], ['Işık', 'isik'], ['İpek', 'ipek'], ['Đà Nẵng', 'da nang'],
    ['שָׁלוֹם', 'שלום']]) {
    assert.equal(searchable(name), searchable(typed), name)
  }
  assert.equal(searchable('@Søren'), 'soren')
})

test('apostrophes and letters that keyboards lack make no difference', () => {
  assert.deepEqual(mentionsIn("@O'Brien", [person('pat', 'O’Brien')]), ['pat'])
  const pairs = [["o'b", 'O’B'], ['aesa', 'Æsa'], ['thor', 'Þór'], ['علي', 'علی'], ['سلام', 'ســلام']]
  for (const [typed, name] of pairs) assert.equal(searchable(typed), searchable(name), name)
})

test('a quotation mentions nobody, and needs no hint', () => {
  assert.deepEqual(mentioned('> @all\n> `see` *@bob*'), [])
  assert.deepEqual(mentioned('> @all lunch?\n- *@ann* says 2 > @bob'), ['ann', 'bob'])
  assert.deepEqual(unreachedIn('> @gone\n@nobody', people).map(({ word }) => word), ['nobody'])
})

test('a reply mentions the quoted person once, unless that is its sender or the list is full', () => {
  assert.deepEqual(withQuoted(['all'], 'bob', 'ann'), ['all', 'bob'])
  assert.deepEqual(withQuoted(['bob', 'cem'], 'bob', 'ann'), ['bob', 'cem'])
  assert.deepEqual(withQuoted([], 'ann', 'ann'), [])
  assert.deepEqual(withQuoted([], undefined, 'ann'), [])
  const full = Array.from({ length: 50 }, (_, number) => `user${number}`)
  assert.deepEqual(withQuoted(full, 'bob', 'ann'), full)
})
