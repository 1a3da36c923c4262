import assert from 'node:assert/strict'
import { PassThrough } from 'node:stream'
import { after, before, describe, test } from 'node:test'
import { until } from '../../../Clients/JavaScript/test/support/clients.js'
import { barriers, skip as noAxe } from './support/axe.js'
import { Key } from './support/browser.js'
import { Scene, skip } from './support/scene.js'

const [SHIFT, DELETE] = ['\uE008', '\uE017']

describe('selecting messages, and the colours of code', { skip, timeout: 600_000 }, () => {
  let scene, page, chat, target

  before(async () => {
    scene = await Scene.start(21_460)
    page = scene.page
    target = await scene.group('Target')
    chat = await scene.openGroup('Source')
    for (const text of ['first', 'second', 'third', 'fourth']) await chat.send(text)
    await page.see('roost-message', 'fourth')
  })
  after(() => scene?.stop())

  const pick = async text => {
    const item = await page.see('.selecting roost-message', text)
    await page.pressAt(await page.middleOf(item))
  }
  const seeCount = count => page.see('.selection-bar', `${count} selected`)
  const seeEnd = () => page.until(() => !$('.selection-bar') && !$('.pick') && history.state.depth === 1)

  test('messages are forwarded in the order of the chat, and another try sends only what has failed', async () => {
    await page.press('third', 'Select')
    await pick('first')
    await pick('fourth')
    await seeCount(3)
    await page.run(async () => {
      const { roost } = await import('/base/roost.js')
      const forward = roost.forward.bind(roost)
      roost.forward = (message, id) => {
        if (message.text !== 'fourth') return forward(message, id)
        delete roost.forward
        return Promise.reject({ code: 'unknown_file' })
      }
    })
    await page.click('.selection-bar [title=Forward]')
    await page.type('dialog input', 'Target')
    await page.until(() => $$('dialog li').length === 1)
    await page.click('dialog li > button', 'Send')
    await page.seeNote('Not forwarded: 1 of 3. That file is not there any more.')
    await page.click('dialog li > button', 'Send again')
    await until(target, () => target.messages.at(-1)?.text === 'fourth')
    assert.deepEqual(target.messages.map(({ text }) => text), ['first', 'third', 'fourth'])
    await page.click('dialog header button')
    await seeEnd()
  })

  test('a refused copy leaves its chat while the dialog offers another try', async () => {
    const strict = await scene.group('Strict')
    await page.press('first', 'Forward')
    await page.type('dialog input', 'Strict')
    await page.until(() => $$('dialog li').length === 1)
    await page.run(async () => {
      const { roost } = await import('/base/roost.js')
      const forward = roost.forward.bind(roost)
      roost.forward = (message, id) => {
        delete roost.forward
        return forward({ ...message, content: 'long '.repeat(100_000) }, id)
      }
    })
    await page.click('dialog li > button', 'Send')
    await page.seeNote('That is too long')
    await page.click('dialog li > button', 'Send')
    await until(strict, () => strict.messages.at(-1)?.text === 'first')
    const texts = await page.run(async id => {
      const opened = await (await import('/base/roost.js')).roost.open(id)
      const { messages } = opened
      opened.close()
      return messages.map(({ text }) => text.slice(0, 10))
    }, strict.id)
    assert.deepEqual(texts, ['first'])
    await scene.closeDialogs()
  })

  test('the keyboard selects a range and copies it, and Back ends a selection but not the chat', async () => {
    await page.run(() => { navigator.clipboard.writeText = async text => { globalThis.copied = text } })
    await page.type('roost-message:last-child', Key.ArrowUp)
    await page.typeBlindly(' ')
    await seeCount(1)
    await page.type('roost-message:focus', SHIFT + Key.ArrowUp + Key.Release)
    await seeCount(2)
    await page.type('roost-message:focus', `${Key.Control}c${Key.Release}`)
    assert.match(await page.until(() => globalThis.copied), /^\[.+\] bob.*: second\n\[.+\] bob.*: third$/)
    await seeEnd()
    await page.press('first', 'Select')
    await page.until(() => history.state.depth === 2)
    await page.back()
    await seeEnd()
  })

  test('what somebody deletes leaves the selection, and what cannot be deleted stays in it', async () => {
    await page.press('first', 'Select')
    await pick('second')
    await pick('third')
    await seeCount(3)
    await chat.delete(chat.messages.find(({ text }) => text === 'third'))
    await seeCount(2)
    await page.run(() => {
      const { chat } = $('roost-messages')
      const remove = chat.delete.bind(chat)
      chat.delete = (message, options) => {
        if (message.text !== 'second') return remove(message, options)
        delete chat.delete
        return Promise.reject({ code: 'not_allowed' })
      }
    })
    await page.typeBlindly(DELETE)
    await page.see('.ask', 'Delete 2 messages?')
    assert.deepEqual(await page.run(() => $$('.ask .danger').map(({ value }) => value)), ['Delete for me'])
    await page.click('.ask button', 'Delete for me')
    await page.seeNote('Not deleted: 1 of 2.')
    await seeCount(1)
    await page.until(() => !$$('roost-message').some(({ message }) => message.text === 'first'))
    await page.typeBlindly(Key.Escape)
    await seeEnd()
  })

  test('own replies in a thread are deleted for everyone, and the thread stays open', async () => {
    const root = chat.messages.find(({ text }) => text === 'fourth')
    const thread = await (await scene.ann.open(chat.id)).thread(root.seq)
    for (const text of ['reply A', 'reply B']) await thread.send(text)
    await page.press('fourth', 'Reply in thread')
    await page.see('roost-thread roost-message', 'reply B')
    await page.press('reply A', 'Select')
    await pick('reply B')
    await page.see('roost-thread .selection-bar', '2 selected')
    await page.click('.selection-bar [title=Delete]')
    await page.click('.ask button', 'Delete for everyone')
    await until(thread, () => !thread.messages.some(({ text }) => text.startsWith('reply')))
    await page.until(() => !$('.selection-bar') && history.state.depth === 2)
    await page.see('roost-thread textarea')
    await page.back()
  })

  test('code stays plain while Prism cannot be loaded, and only a named language asks for it', async () => {
    chat = await scene.openGroup('Code')
    await chat.send('```\nplain()\n```')
    await page.see('pre', 'plain()')
    const loaded = await page.run(() => performance.getEntriesByType('resource').map(({ name }) => name))
    assert.deepEqual(loaded.filter(name => /prism|\/code\//.test(name)), [])
    await page.run(() => {
      const post = Worker.prototype.postMessage
      Worker.prototype.postMessage = function () {
        Worker.prototype.postMessage = post
        post.call(this, { grammar: 'missing' })
        globalThis.hasFailed = true
      }
    })
    await chat.send('```py\nreturn 1\n```')
    await page.until(() => globalThis.hasFailed)
    await chat.send('```py\nreturn 2\n```')
    await page.see('.code-value', '2')
    assert.equal(await page.run(() => $$('pre code')[1].childElementCount), 0)
  })

  test('code is coloured in plain messages and as Markdown grows, stays text, and uses the width', async () => {
    const code = `const a = f("<img src=x onerror=alert(1)>", 12) // ${'wide '.repeat(50)}`
    await chat.send(`\`\`\`js\n${code}\n\`\`\``)
    await page.see('.code-keyword', 'const')
    const [text, share] = await page.run(() => {
      const block = $$('pre').at(-1)
      return [block.textContent, block.closest('.bubble').offsetWidth / block.closest('roost-message').offsetWidth]
    })
    assert.equal(text, code)
    assert.ok(share > 0.75, `the bubble has ${share} of the width`)
    const pieces = new PassThrough({ objectMode: true })
    const streamed = chat.stream(pieces, { type: 'markdown' })
    pieces.write('```diff\n- old\n')
    await page.see('.markdown .code-removed', 'old')
    pieces.end('+ new\n```')
    await streamed
    await page.see('.markdown .code-string', 'new')
    assert.equal(await page.run(() => $('.markdown pre').textContent), '- old\n+ new')
  })

  test('in a wide window, a long line of code reaches beyond the column of messages', async context => {
    context.after(() => page.resize())
    await page.resize({ width: 1920, height: 900 })
    await page.until(() => {
      const bubble = $$('.bubble').find(({ textContent }) => textContent.includes('wide wide'))
      return bubble.getBoundingClientRect().right > $('[data-part=record]').getBoundingClientRect().right + 100
    })
  })

  test('a block that Prism does not finish holds up no other', async () => {
    await page.run(() => {
      const post = Worker.prototype.postMessage
      Worker.prototype.postMessage = function (request) { if (request.text !== 'endless') post.call(this, request) }
    })
    await chat.send('```js\nendless\n```\n```sql\nSELECT 1\n```')
    await page.see('.code-keyword', 'SELECT')
  })

  test('colours and a selection have no barriers in either theme', { skip: noAxe }, async () => {
    await page.press('SELECT 1', 'Select')
    await seeCount(1)
    assert.deepEqual(await barriers(page), [])
  })

  test('the page has closed every chat that it has opened', () => scene.seeAllChatsClosed())
})
