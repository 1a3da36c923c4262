import assert from 'node:assert/strict'
import { createRequire } from 'node:module'
import { test } from 'node:test'
import { vectors } from '../../../Clients/JavaScript/test/support/vectors.js'
import { lexerOf } from '../base/markdown/lexer.js'
import { read } from '../base/markdown/read.js'
import { markdownWords } from '../base/text/markdown-words.js'
import { ANSWER } from './support/answer.js'

const lex = lexerOf(createRequire(import.meta.url)('/usr/share/javascript/marked/marked.min.js'))
const answerTo = (text, more) => read(lex, { text, names: [], entities: {}, goesOn: false, limit: Infinity, ...more })

/** The parts in short, such as `link=https://a.example(label)`. Paragraphs are only their brackets. */
const sketch = parts => parts.map(part => typeof part === 'string' ? part
  : `${part.kind.replace('paragraph', '')}${part.value ? `=${part.value}` : ''}(${sketch(part.children)})`).join('')
const drawn = (text, more) => sketch(answerTo(text, more).parts)
const wordsIn = parts => parts.map(part => typeof part === 'string' ? part : wordsIn(part.children)).join('')

function assertDrawn(cases, more) {
  for (const [text, expected] of Object.entries(cases)) assert.equal(drawn(text, more), expected, text)
}

for (const { name, text, words } of vectors('markdown')) {
  test(`without signs: ${name}`, () => assert.equal(markdownWords(text), words))
}

test('the words of a growing text have no sign that waits for its partner', () => {
  assert.equal(markdownWords('**Sure', true), 'Sure')
  assert.equal(markdownWords('**kwargs\nand `co', true), '**kwargs\nand co')
})

test('blocks', () => assertDrawn({
  '## A\nb\n  c\n\n---\n> d': 'heading=2(A)(b\nc)rule()quote((d))',
  '3. a\n   - b\n     - c\n4. d': 'numbers=3(item((a)bullets(item((b)bullets(item((c))))))item((d)))',
  '- [ ] a\n- [x] b': 'bullets(task((a))done((b)))',
  'a | b\n:-|-:\n`x\\|y` | **z**': 'table(row(header=left(a)header=right(b))row(cell=left(code(x|y))cell=right(bold(z))))',
  'Run:\n```yaml\na: 1\n---\n```': '(Run:)block=yaml(a: 1\n---)',
  'A\n===': 'heading=1(A)',
}))

test('code keeps its tabs and entities, and needs no closing fence', () => assertDrawn({
  '```make\nall:\n\tcc &amp; <a>\n```': 'block=make(all:\n\tcc &amp; <a>)',
  '1. a\n   ```go\n   {\n   \tb': 'numbers=1(item((a)block=go({\n\tb)))',
  '> ```\n> a': 'quote(block(a))',
  '- ```\n  a\n- b': 'bullets(item(block(a))item((b)))',
  '```\na\r\nb': 'block(a\nb)',
  '`&amp; <a> "b"`': '(code(&amp; <a> "b"))',
}))

test('HTML stays text, and entities are decoded once', () => assertDrawn({
  '<script>\nalert(1)\n</script> *a*': '(<script>\nalert(1)\n</script> italic(a))',
  '<img src=x onerror=alert(1)> <!-- a -->': '(<img src=x onerror=alert(1)> <!-- a -->)',
  '&amp;lt; \\&lt; &#x1F600; &copy; &nope; &constructor; "a" & b': '(&lt; &lt; 😀 © &nope; &constructor; "a" & b)',
}, { entities: { '&copy;': '©' } }))

test('only web and mail addresses become links, and an image is one', () => assertDrawn({
  '[a](https://a.example/?b=1&amp;c=2 "d")': '(link=https://a.example/?b=1&c=2(a))',
  '![](https://a.example/b.png)': '(link=https://a.example/b.png(https://a.example/b.png))',
  '[![b](https://b.example)](https://a.example)': '(link=https://a.example(b))',
  '<ann@a.example> [b][1]\n\n[1]: http://b.example':
    '(link=mailto:ann@a.example(ann@a.example) link=http://b.example(b))',
  'ann@a.example, `b@a.example`, +49 30 1234567':
    '(link=mailto:ann@a.example(ann@a.example), code(b@a.example), link=tel:+49301234567(+49 30 1234567))',
  '[a](javascript:x) [b](JaVa&#x53;cript:x) ![c](data:text/html,x) [d](//x) [e](#x) <vbscript:x>': '(a b c d e vbscript:x)',
  'https://a.example/_b_をご覧ください。 www.b.example, awww.c.example':
    '(link=https://a.example/_b_(https://a.example/_b_)をご覧ください。 link=https://www.b.example(www.b.example), awww.c.example)',
}))

test('emphasis works in Japanese, and one tilde strikes nothing', () => assertDrawn({
  '**重要：**これは「**東京**」で、3~5日か7~9日、~~昨日~~': '(bold(重要：)これは「bold(東京)」で、3~5日か7~9日、struck(昨日))',
}))

test('mentions are marked outside code and links', () => assertDrawn({
  '**@ann_lee**, `@ann_lee` [@ann_lee](https://a.example) @bob':
    '(bold(mention(@ann_lee)), code(@ann_lee) link=https://a.example(@ann_lee) @bob)',
}, { names: ['ann_lee'] }))

test('a half-written text is drawn as it will go on', () => assertDrawn({
  'a **b *c': '(a bold(b italic(c)))',
  'a **b*': '(a bold(b))',
  'a `b*': '(a code(b*))',
  'a [b](https://c': '(a b)',
  'a\n-': '(a)',
  '| a | b': 'table(row(header(a)header(b)))',
  '| a | b |\n|--': 'table(row(header(a)header(b)))',
  '| | |\n|-': 'table(row(header()header()))',
  '```js\na\n``': 'block=js(a)',
}, { goesOn: true }))

test('no sign shows while an answer grows letter by letter, and only its last blocks are read again', () => {
  let [settled, offset, longest] = [[], 0, 0]
  for (let end = 0; end <= ANSWER.length; end++) {
    const answer = answerTo(ANSWER.slice(offset, end), { goesOn: true })
    const parts = [...settled, ...answer.parts]
    assert.doesNotMatch(wordsIn(parts), /[*#`|[\]~]|--|&\w/, ANSWER.slice(0, end))
    if (end === ANSWER.length) assert.equal(sketch(parts), drawn(ANSWER))
    longest = Math.max(longest, end - offset)
    settled = parts.slice(0, settled.length + answer.settled.count)
    offset += answer.settled.length
  }
  assert.ok(longest < ANSWER.length / 2, `${longest}`)
})

test('a long text is folded, but a folded block still has all its code', () => {
  const { parts, isCut } = answerTo('**abc**\n\n```\n0123456789\n```\n\nmore', { limit: 10 })
  assert.deepEqual([sketch(parts), parts[1].code, isCut], ['(bold(abc))block(0123)', '0123456789', true])
  assert.equal(answerTo('**abc**', { limit: 10 }).isCut, false)
})

test('a text that would swamp the page is refused', () => {
  const table = (columns, rows) => `${'|a'.repeat(columns)}\n${'|-'.repeat(columns)}\n${'a\n'.repeat(rows)}`
  for (const text of [table(5000, 10_000), table(200, 200), `${'>'.repeat(100)} a`]) {
    assert.throws(() => answerTo(text), RangeError)
  }
})
