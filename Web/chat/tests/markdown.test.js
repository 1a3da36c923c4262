import assert from 'node:assert/strict'
import { PassThrough } from 'node:stream'
import { after, before, describe, test } from 'node:test'
import { until } from '../../../Clients/JavaScript/test/support/clients.js'
import { ANSWER } from './support/answer.js'
import { barriers, skip as noAxe } from './support/axe.js'
import { Key } from './support/browser.js'
import { Scene, skip } from './support/scene.js'

const ARROW_RIGHT = '\uE014'

describe('Markdown', { skip, timeout: 600_000 }, () => {
  let scene, page
  const type = 'markdown'

  before(async () => ({ page } = scene = await Scene.start(23_140)))
  after(() => scene?.stop())

  test('an answer is drawn by a parser that loads only then, and lists and searches show no signs', async () => {
    const chat = await scene.openGroup('Answers')
    const loaded = await page.run(() => performance.getEntriesByType('resource').map(({ name }) => name))
    assert.deepEqual(loaded.filter(name => /markdown|marked/.test(name)), [])
    const text = `${ANSWER}\n<img src=x> &euro;5 &notes; for @${scene.ann.me.username}`
    await chat.send({ type, text, mentions: [scene.ann.me.id] })
    await page.see('.markdown ol ul ul code', 'apt')
    await page.see('.markdown td', 'many writers')
    await page.see('.markdown p:has(mark)', '<img src=x> €5 &notes; for @')
    await page.seeInList('Choosing a database Both are good')
    await scene.search('matter')
    await page.see('.result', 'things matter. See the manual & run make test.')
    await page.type('#search', Key.Escape)
    await scene.open('Answers')
  })

  test('code is copied by its button, and scrolls sideways by the keyboard', async () => {
    await page.run(() => { navigator.clipboard.writeText = async text => { globalThis.copied = text } })
    await page.click('.markdown .code button')
    assert.match(await page.until(() => globalThis.copied), /^connection = .*timeout=30\)$/)
    await page.type('.markdown pre', ARROW_RIGHT)
    await page.until(() => $('.markdown pre').scrollLeft > 0)
    assert.ok(await page.run(() => $('roost-messages .view').scrollWidth <= $('roost-messages .view').clientWidth))
  })

  test('it has no barriers in either theme', { skip: noAxe }, async () => assert.deepEqual(await barriers(page), []))

  test('a growing answer keeps the selection and the place in its code, also at its end', async () => {
    const [chat, pieces] = [await scene.openGroup('Growing'), new PassThrough({ objectMode: true })]
    const streamed = chat.stream(pieces, { type })
    pieces.write(`Read **this** first\n\n\`\`\`\n${'wide '.repeat(60)}\none`)
    await page.see('.markdown pre', 'one')
    await page.run(() => {
      $('.markdown pre').scrollLeft = 100
      const words = $('.markdown pre code').firstChild
      getSelection().setBaseAndExtent(words, 0, words, 4)
    })
    pieces.write(' two\n```\n\n| Left | Rig')
    await page.see('.markdown th', 'Rig')
    pieces.end('ht |\n|-|-|\n| a | [b][1] |\n\n[1]: https://example.org')
    assert.equal((await streamed).type, type)
    await page.see('roost-message:not([aria-busy]) td a', 'b')
    assert.deepEqual(await page.run(() => [`${getSelection()}`, $('.markdown pre').scrollLeft]), ['wide', 100])
  })

  test('a long one is folded, an edit keeps its type, and a deleted one is gone', async () => {
    const chat = await scene.openGroup('Changing')
    const mine = await scene.ann.open(chat.id)
    await mine.send({ type, text: `${'Some **words**.\n\n'.repeat(200)}# The end` })
    await page.click('.markdown > button', 'Read more')
    await page.see('.markdown h3', 'The end')
    await mine.send({ type, text: '# Short' })
    await page.see('.markdown h3', 'Short')
    await page.press('Short', 'Edit')
    await page.send('er')
    await until(chat, ({ messages }) => messages.at(-1)?.text === '# Shorter' && messages.at(-1).type === type)
    await page.see('.markdown h3', 'Shorter')
    await mine.delete(mine.messages.at(-1))
    await page.seeNo('Short')
  })

  test('a text that the parser takes too long for is shown as written, and the next one is drawn', async () => {
    const chat = await scene.openGroup('Hostile')
    await chat.send({ type, text: `# Slow\n\n${'*a __b '.repeat(8000)}` })
    await chat.send({ type, text: '# Next' })
    await page.see('roost-markdown:not(.markdown)', '# Slow')
    await page.see('.markdown h3', 'Next')
  })

  test('without the parser the text is shown as written', async () => {
    await page.beforeEachPage(() => {
      globalThis.Worker = class extends Worker { constructor() { super('missing.js') } }
    })
    await page.reload()
    await page.see('roost-markdown', '# Next')
  })
})
