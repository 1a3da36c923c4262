import assert from 'node:assert/strict'
import { Buffer, File } from 'node:buffer'
import { after, before, describe, test } from 'node:test'
import { until } from '../../../Clients/JavaScript/test/support/clients.js'
import { barriers, skip as noAxe } from './support/axe.js'
import { Browser, Key, PHONE } from './support/browser.js'
import { wordsOf } from './support/languages.js'
import { film, gif } from './support/pictures.js'
import { Scene, skip } from './support/scene.js'

describe('the first day', { skip, timeout: 600_000 }, () => {
  let scene, page, ann, bob, cem

  before(async () => ({ page, ann, bob, cem } = scene = await Scene.start(22_960)))
  after(() => scene?.stop())

  test('the first screen leads to a chat, and notifications are offered once, after a message', async () => {
    await page.click('.welcome button', 'New chat')
    await page.type('roost-people input', bob.me.username)
    await page.click('roost-people button', 'Write')
    await page.see('roost-view header', bob.me.name)
    await page.seeNo('Get notified')
    await page.send('hello')
    await page.click('.offer button', 'Not now')
    await scene.say(await bob.openDirect(ann.me.id), 'again')
    await page.seeNo('Get notified')
  })

  test('formatted text is made of elements, and what is inside stays text', async () => {
    const chat = await scene.openGroup('Format')
    await chat.send('*<i>a</i>* ~b~\n> _c_\n- d\n5. e')
    const html = await page.run(text => text.innerHTML, await page.see('[data-part=text]', '<i>'))
    assert.equal(html.replaceAll(' dir="auto"', ''), '<b>&lt;i&gt;a&lt;/i&gt;</b> <s>b</s>' +
      '<blockquote><i>c</i></blockquote><ul><li>d</li></ul><ol><li value="5">e</li></ol>')
  })

  test('emoji are loaded when they are wanted, searched, and given a skin tone', async () => {
    const chat = await scene.openGroup('Emoji')
    assert.ok(await page.run(() => performance.getEntries().every(({ name }) => !name.includes('/emoji/'))))
    await page.click('[data-part=emoji]')
    await page.see('.picker .list button')
    await page.type('.picker select', Key.ArrowDown.repeat(4))
    await page.type('.picker input', `thumbs up${Key.Enter}`)
    assert.equal((await scene.say(chat, '')).text, '👍🏾')
    await scene.press('👍🏾', '+')
    await page.see('.picker section', 'Recent')
    await page.type('.picker input', 'sunflower')
    await page.click('.picker .list button', '🌻')
    await until(chat, () => chat.messages[0].reactions[0]?.emoji === '🌻')
  })

  test('who has reacted is listed, and each sender has a colour', async () => {
    const chat = await scene.openGroup('Reactions')
    const message = await chat.send('lunch?')
    const other = await cem.open(chat.id)
    await other.send('yes')
    await other.react(message, '🍕')
    await page.see('.reactions', '🍕')
    await scene.press('lunch?', 'Reactions')
    assert.match(await page.run(row => row.innerText, await page.see('dialog .person', cem.me.name)), /🍕/)
    await page.click('dialog :has(> [aria-label=Close])')
    const hues = await page.run(() => $$('roost-message').map(message =>
      ['.sender', 'roost-avatar'].map(part => message.querySelector(part).style.getPropertyValue('--hue'))))
    assert.ok(hues.length === 2 && hues.every(([name, face]) => name && name === face))
  })

  test('a reaction can be clicked although its message has changed under the pointer', async () => {
    const chat = await scene.openGroup('Chips')
    const message = await chat.send('tea?')
    await chat.react(message, '🍵')
    const chip = await page.see('.reactions button', '🍵')
    await chat.edit(message, 'green tea?')
    await page.see('roost-message', 'green tea?')
    await page.run(chip => chip.click(), chip)
    await page.see('.reactions [aria-pressed=true]', '🍵 2')
  })

  test('the viewer goes through photos and videos, and passes over other files', async () => {
    const chat = await scene.openGroup('Album')
    const photo = name => new File([gif(false)], name, { type: 'image/gif' })
    const video = new File([Buffer.from(await page.run(film), 'base64')], 'clip.webm', { type: 'video/webm' })
    await chat.send({ files: [photo('one.gif'), new File(['%PDF'], 'plan.pdf', { type: 'application/pdf' })] })
    const last = await chat.send({ files: [video, photo('two.gif')] })
    await page.see('roost-file .file', 'PDF')
    await page.see('roost-file.loaded video')
    await page.click('roost-file:has([alt="two.gif"]) button')
    await page.see('.viewer:has(.next[hidden]) [alt="two.gif"]')
    await page.type('.viewer', Key.ArrowLeft)
    await page.see('.viewer video')
    await page.click('.viewer .back')
    await page.see('.viewer:has(.back[hidden]) [alt="one.gif"]')
    await chat.delete(last)
    await page.see('roost-message', 'Message deleted')
    await page.click('.viewer :has(> [aria-label=Close])')
  })

  test('removing somebody is confirmed', async () => {
    const chat = await ann.createGroup({ name: 'Mine', people: [bob.me.id] })
    await scene.open('Mine')
    await page.click('[data-part=about]')
    for (const answer of ['Cancel', 'Remove']) {
      assert.equal(chat.conversation.memberCount, 2)
      await page.click('dialog .person .icon')
      await page.click('.menu button', 'Remove')
      await page.click('.ask button', answer)
    }
    await until(chat, () => chat.conversation.memberCount === 1)
    await page.click('dialog :has(> [aria-label=Close])')
  })

  test('read receipts are on unless they are turned off', async () => {
    await page.showList()
    await page.click('[data-show=settings]')
    await page.click('summary', 'Privacy')
    await page.click('.option:has(:checked)', 'Read receipts')
    while (!(await ann.settings()).hideReceipts);
    await scene.closeDialogs()
  })

  test('on a phone a menu is a sheet, and a tap beside it does nothing else', async () => {
    await scene.open('Mine')
    await page.resize(PHONE)
    await page.click('[data-part=more]')
    const box = await page.run(menu => menu.getBoundingClientRect().toJSON(), await page.see('.menu'))
    assert.deepEqual([box.left, box.right, box.bottom], [0, PHONE.width, PHONE.height])
    await page.pressAt({ x: 150, y: 30 })
    await page.see('#frame:not(:has(.menu, dialog))')
    await page.resize()
  })

  test('axe finds no barrier in menus, the emoji and the viewer', { skip: noAxe }, async () => {
    await scene.open('Album')
    for (const [opener, shown] of [
      ['[data-part=more]', '.menu'], ['[data-part=emoji]', '.picker .list button'], ['.picture', '.viewer img'],
    ]) {
      await page.click(opener)
      await page.see(shown)
      // Checking two thousand emoji takes minutes.
      if (shown.includes('picker')) await page.type('.picker input', 'cat')
      assert.deepEqual(await barriers(page), [], shown)
      await page.type(':focus:not(roost-chat)', Key.Escape)
    }
  })

  test('in Arabic the page is mirrored, and a sign-up says plainly what is wrong', async context => {
    const words = wordsOf('ar')
    const arabic = await Browser.open(scene.cluster.urls[0], 'fr,ar-EG')
    context.after(() => arabic.close())
    await arabic.click('sign-in .link', words['Create an account'])
    await arabic.type('[name=username]', 'نور:')
    await arabic.type('[name=password]', `1234567${Key.Enter}`)
    await arabic.see('.error', '٨ أحرف')
    await arabic.type('[name=password]', `8${Key.Enter}`)
    await arabic.see('.error', 'اسم المستخدم هذا غير صالح')
    await arabic.run(() => { $('[name=username]').value = 'نور' })
    await arabic.type('[name=password]', Key.Enter)
    await arabic.see('.welcome', words['Good to see you'])
    assert.ok(await arabic.run(() => $('[data-show=settings]').offsetLeft > $('[data-show=new-chat]').offsetLeft))
  })
})
