import assert from 'node:assert/strict'
import { test } from 'node:test'
import { targetOf } from '../base/text/links.js'
import { beginning, isEmoji, parse, sameEmoji } from '../base/text/parse.js'

const kinds = (text, names) => parse(text, names).map(({ kind, text }) => [kind, text])

test('an address ends before the sentence does', () => {
  assert.deepEqual(kinds('See https://a.example/x_(y). Or (https://b.example/)!'), [
    ['text', 'See '], ['link', 'https://a.example/x_(y)'], ['text', '. Or ('],
    ['link', 'https://b.example/'], ['text', ')!'],
  ])
})

test('only http and https become links', () => {
  const text = 'javascript:alert(1) data:text/html,x file:///etc'
  assert.deepEqual(kinds(text), [['text', text]])
})

test('code is taken as it stands, with what looks like an address or a mention', () => {
  assert.deepEqual(kinds('a `https://x.example @Ann` b\n```\n<b>\n  c\n```\nd', ['Ann']), [
    ['text', 'a '], ['code', 'https://x.example @Ann'], ['text', ' b\n'], ['block', '<b>\n  c'], ['text', 'd'],
  ])
})

test('the longest name is mentioned, and only those who are meant', () => {
  assert.deepEqual(kinds('@Ann Lee, @Ann (x) and @Bob', ['Ann', 'Ann Lee', 'Ann (x)']), [
    ['mention', '@Ann Lee'], ['text', ', '], ['mention', '@Ann (x)'], ['text', ' and @Bob'],
  ])
})

test('nothing is lost, and nobody can make the page hang', () => {
  const hostile = [
    ')'.repeat(60_000), 'https://x.example/' + ')'.repeat(60_000), '`'.repeat(60_000), '```'.repeat(20_000),
    '@Ann'.repeat(15_000), 'http://'.repeat(9_000), '`a\n'.repeat(20_000),
    'www.'.repeat(15_000), 'http://a)'.repeat(7_000), `http://${'a.bc中'.repeat(12_000)}`, ' @Ann'.repeat(12_000),
    `http://a/${'あを'.repeat(8_000)} `.repeat(4), `http://a/${'//'.repeat(8_000)}あ `.repeat(4),
    `http://${'.1'.repeat(2_000)}中. `.repeat(15), `\`\`\`${'\n'.repeat(60_000)}\`\`\``,
  ]
  for (const text of hostile) {
    const begun = performance.now()
    parse(text, ['Ann'])
    isEmoji(text)
    assert.ok(performance.now() - begun < 500, text.slice(0, 20))
  }
  const text = 'x https://a.example, y'
  assert.equal(parse(text).map(piece => piece.text).join(''), text)
})

test('a few emoji alone are large', () => {
  for (const text of ['👍', '👩‍💻 🌻', '🇺🇦❤️👍🏽']) assert.ok(isEmoji(text), text)
  for (const text of ['', '1', '👍 ok', '😀😀😀😀']) assert.ok(!isEmoji(text), text)
})

test('so are flags, keycaps, families and every other emoji', () => {
  const listed = /^\p{RGI_Emoji}$/v
  const singles = Array.from({ length: 0x20000 - 0xe000 }, (_, index) => String.fromCodePoint(0xe000 + index))
  const sequences = ['#️⃣', '🇺🇦', '🏴󠁧󠁢󠁳󠁣󠁴󠁿', '🏳️‍🌈', '👨‍👩‍👧‍👦', '👩🏽‍❤️‍💋‍👨🏿', '🧑🏿‍🦰', '⛹🏽‍♀️', '☝🏽', '©️']
  for (const text of [...singles.filter(one => listed.test(one) && !/\p{EMod}/u.test(one)), ...sequences]) {
    assert.ok(isEmoji(text.repeat(3)) && !isEmoji(text.repeat(4)), text)
  }
})

test('an emoji is the same with and without its variation selector', () => {
  assert.ok(sameEmoji('❤', '❤️') && sameEmoji('👍\uFE0F', '👍') && !sameEmoji('👍', '👍🏽'))
  for (const text of ['❤', '👍\uFE0F']) assert.ok(isEmoji(text), text)
})

const links = text => parse(text).filter(({ kind }) => kind === 'link').map(({ text }) => text)

test('an address ends at the punctuation of every script', () => {
  for (const mark of '，。、；：！？」』）】》〉〕”’»›…—（「“«،؛؟۔।॥։።။។～｜．｡｣→😀\u3000\u200f\u200b') {
    for (const rest of ['', '谢谢', ' thanks']) {
      const text = `请看https://example.com/a${mark}${rest}`
      assert.deepEqual(kinds(text), [['text', '请看'], ['link', 'https://example.com/a'], ['text', mark + rest]], text)
    }
  }
})

test('an address ends where a sentence goes on without a space', () => {
  assert.deepEqual(links('https://example.comを見て www.example.org에서 http://localhost:8080ครับ'),
    ['https://example.com', 'www.example.org', 'http://localhost:8080'])
  assert.deepEqual(links('(https://a.example/x)和https://b.example/y,还有https://c.example、www.d.example。'),
    ['https://a.example/x', 'https://b.example/y', 'https://c.example', 'www.d.example'])
})

test('so it does behind a path', () => {
  const sentences = [
    'をご覧ください', 'です', 'で確認できます', 'の件', 'からどうぞ', 'は10/3まで', '参照', 'ｗｗｗ', '(公式)', '.次に', '了解详情', '查看，谢谢',
    '에서 확인하세요', '를', '입니다.', '로', 'ครับ', 'ได้เลย', 'ដើម្បី',
  ]
  for (const address of [
    'https://example.com/a', 'www.example.com/a/123', 'https://example.com/a.pdf', 'https://youtu.be/x?t=1s',
    'https://example.com/a#b', 'https://en.wikipedia.org/wiki/Tokyo', 'https://ja.wikipedia.org/wiki/%E6%9D%B1',
  ]) for (const rest of sentences) assert.deepEqual(links(`詳細は${address}${rest}`), [address], rest)
  for (const [address, ...rests] of [
    ['https://example.com', '입니다.', 'で10/3に'],
    ['https://example.com/', 'をご覧ください', 'です', 'から申し込み', 'はこちら', '에서', 'ครับ'],
    ['https://github.com/a/b/wiki', '里面有说明'],
    ['https://youtu.be/abcdefghij_', 'を見た', 'が好き'],
    ['https://ja.wikipedia.org/wiki/Python', 'を読んだ', 'はどう', 'にあります'],
    ['https://ja.wikipedia.org/wiki/東京', 'をご覧ください', 'を参照', 'を読んでください', 'です'],
    ['https://ko.wikipedia.org/wiki/서울', '에서', '입니다'],
    ['https://th.wikipedia.org/wiki/กรุงเทพ', 'นะครับ'],
  ]) for (const rest of rests) assert.deepEqual(links(address + rest), [address], rest)
  assert.deepEqual(links('https://a.example/xとhttps://b.example/東京やhttps://c.example/z'),
    ['https://a.example/x', 'https://b.example/東京', 'https://c.example/z'])
})

test('paths that mix scripts, or hold what looks like a particle, stay whole', () => {
  const titles = [
    '東京', 'JR東日本', 'Tシャツ', 'AKB48のオールナイトニッポン', '2020年東京オリンピック', '時をかける少女', '翼をください', 'はやぶさ', 'を',
    'Re:ゼロから始める異世界生活', 'Go_(プログラミング言語)', '東京#歴史',
  ]
  for (const address of [
    ...titles.map(title => `https://ja.wikipedia.org/wiki/${title}`),
    'https://www.amazon.co.jp/s?k=USB充電器', 'https://www.youtube.com/results?search_query=BTS노래',
    'https://www.google.com/maps/place/JR東京駅',
    'https://zh.wikipedia.org/zh-cn/T恤', 'https://namu.wiki/w/SK텔레콤', 'https://ko.wikipedia.org/wiki/가을',
    'https://www.google.com/search?q=iPhone修理', 'https://x.com/hashtag/AKB48総選挙', 'https://example.com/?name=東京',
    'https://example.com/お知らせ', 'https://example.com/はじめに', 'https://example.com/iPhoneケース',
    'https://example.com/2024年', 'https://example.com/Q3の報告.pdf', 'https://example.com/A型/b',
    'https://example.com/blog/1-東京', 'https://example.com/商品/USB充電器', 'https://はじめよう.みんな/a',
  ]) assert.deepEqual(links(`見て${address}。`), [address])
})

test('hosts and paths in other scripts stay whole', () => {
  for (const address of [
    'https://例子.中国/路径?词=值', 'https://www.abc中文.com/a', 'https://пример.рф/Москва,_Россия', 'https://x.example/กรุงเทพ',
    'https://ja.wikipedia.org/wiki/レオナルド・ダ・ヴィンチ', 'https://en.wikipedia.org/wiki/Michelson–Morley_experiment',
    'https://fa.wikipedia.org/wiki/کتاب\u200cخانه', 'https://he.wikipedia.org/wiki/צה״ל',
    'https://x.example/L’Étranger',
    'https://x.example/हिन्दी', 'http://[::1]:8001/a?b[]=1&c=%20#d', `https://x.example/?${'a'.repeat(9000)}`,
  ]) assert.deepEqual(links(`${address}。`), [address])
})

test('www. begins an address, but not within a word or an e-mail address', () => {
  assert.deepEqual(links('www.example.org, (WWW.Example.org/a) 见www.例子.中国。'),
    ['www.example.org', 'WWW.Example.org/a', 'www.例子.中国'])
  assert.deepEqual(links('awww.so.cute ann@www.example.org /var/www.old.d www. www... www.hello'), [])
  assert.deepEqual(['www.example.org', 'http://a.example'].map(targetOf),
    ['https://www.example.org', 'http://a.example'])
})

test('the language of a fenced block is not code', () => {
  for (const language of ['js', 'c++', 'C#', 'objective-c ', ' python3', 'sh\r', '']) {
    assert.deepEqual(kinds(`\`\`\`${language}\nf()\n\`\`\``), [['block', 'f()']], language)
  }
  for (const code of ['ls', 'ls\n', 'let a\nlet b', '{\n}']) {
    assert.deepEqual(kinds(`\`\`\`${code}\`\`\``), [['block', code.trim()]])
  }
})

test('the beginning of a long text has no half of an emoji or an address', () => {
  const begin = (text, length) => beginning(parse(text), length).map(piece => piece.text)
  assert.deepEqual(begin('ab👩‍💻cd', 5), ['ab'])
  assert.deepEqual(begin('a https://example.com/long b', 12), ['a ', 'https://example.com/long'])
})

test('an address keeps the brackets that it opens, a last underscore, and degrees', () => {
  for (const address of [
    'http://[::1]', 'https://a.example/?f=[1,2]', 'https://a.example/?q={a}', 'https://youtu.be/abcdefghij_',
    "https://maps.example/place/48°51'N",
  ]) assert.deepEqual(links(`${address}.`), [address])
  assert.deepEqual(links('[https://a.example/x](https://b.example/y)'), ['https://a.example/x', 'https://b.example/y'])
})

test('code between two backticks may hold one', () => {
  assert.deepEqual(kinds('``a ` @all`` b', ['all']), [['code', 'a ` @all'], ['text', ' b']])
})

test('the bracket ends the address of a link with words', () => {
  const links = [['Node.js docs', 'https://a.example/Inc.'], ['[BUG] t', 'https://a.example/2024資料_(b)']]
  for (const [label, text] of links) assert.deepEqual(parse(`[${label}](${text})`), [{ kind: 'link', text, label }])
  assert.ok(parse('[bank.example](https://a.example)').every(({ label }) => !label))
})
