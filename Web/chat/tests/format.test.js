import assert from 'node:assert/strict'
import { test } from 'node:test'
import { format } from '../base/text/format.js'
import { parse } from '../base/text/parse.js'
import { summary } from '../base/text/summary.js'

function outline({ kind, text, children, number }) {
  const inside = children?.map(outline).join('') ?? text
  return kind === 'text' || kind === 'lines' ? inside : `${kind}${number || ''}[${inside}]`
}
const formatted = (text, names) => format(parse(text, names)).map(outline).join('')

test('signs around words style them, also within each other', () => {
  assert.equal(formatted('*a b*, _c_ (~d~) **e** ~~f~~!'), 'bold[a b], italic[c] (struck[d]) bold[e] struck[f]!')
  assert.equal(formatted('*a _b ~c~_*'), 'bold[a italic[b struck[c]]]')
  assert.equal(formatted('*a _b* c_'), 'bold[a _b] c_')
  assert.equal(formatted('*note *this*'), '*note bold[this]')
})

test('in every script', () => {
  assert.equal(formatted('これは*大事*です。「_本当_」'), 'これはbold[大事]です。「italic[本当]」')
  assert.equal(formatted('هذا *مهم*، «_جدًا_» ¿*qué*? 🎉*да*🎉'), 'هذا bold[مهم]، «italic[جدًا]» ¿bold[qué]? 🎉bold[да]🎉')
})

test('signs that mean something else stay', () => {
  for (const text of [
    '2*3*4', '2 * 3 * 4', 'snake_case_name', '__init__', '*.txt and *.md', '~/a and ~/b', '~5 or ~6', '¯\\_(ツ)_/¯',
    '^_^ hi ^_^', '(*_*)', '東京~大阪~京都', '안녕~반가워~', '*one\ntwo*', '***', '>_<', '>5', '-5 degrees', '1.5 kg', '- ',
    'a\n\nb\n', 'an \ufffc object',
  ]) assert.equal(formatted(text), text)
})

test('code, links and mentions keep their signs, and may be styled', () => {
  assert.equal(formatted('`*a*` https://x.example/_a_/b \ufffc *@a_b_ and www.x.example*', ['a_b_']),
    'code[*a*] link[https://x.example/_a_/b] \ufffc bold[mention[@a_b_] and link[www.x.example]]')
  assert.equal(formatted('```\n- a\n> b\n```'), 'block[- a\n> b]')
})

test('lines become quotes and lists, which keep their numbers', () => {
  assert.equal(formatted('Ann:\n> one\n>\n> *two*\n- a\r\n* b\n3. c\n7. d\nend'),
    'Ann:quote[one\n\nbold[two]]bullets[item[a]item[b]]numbers[item3[c]item7[d]]end')
})

test('one line of it has the words alone', () => {
  const text = '*Buy*:\n- tea\n2. _milk_\n> soon\nplease'
  assert.equal(summary({ type: 'text', text, attachments: [] }), 'Buy: • tea 2. milk soon please')
})

test('no text nests deeply', () => {
  const depth = ({ children = [] }) => 1 + children.reduce((most, child) => Math.max(most, depth(child)), 0)
  const hostile = '*a _a ~a **a ~~a '.repeat(2000) + 'a~~ a** a~ a_ a* '.repeat(2000)
  assert.equal(depth({ children: format(parse(`> ${hostile}`)) }), 9)
})
