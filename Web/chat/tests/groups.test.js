import assert from 'node:assert/strict'
import { File } from 'node:buffer'
import { after, before, describe, test } from 'node:test'
import { until } from '../../../Clients/JavaScript/test/support/clients.js'
import { barriers, skip as noAxe } from './support/axe.js'
import { Key } from './support/browser.js'
import { gif } from './support/pictures.js'
import { Scene, skip } from './support/scene.js'

describe('life in a group', { skip, timeout: 600_000 }, () => {
  let scene, page, ann, bob, cem

  before(async () => ({ page, ann, bob, cem } = scene = await Scene.start(22_990)))
  after(() => scene?.stop())

  const isAccessible = async () => noAxe || assert.deepEqual(await barriers(page), [])
  const picture = name => new File([gif(false)], name, { type: 'image/gif' })

  test('its settings are changed, and the history says so, live and after a reload', async () => {
    const chat = await ann.createGroup({ name: 'Rules', people: [bob.me.id] })
    await scene.open('Rules')
    await page.click('[data-part=about]')
    await page.click('summary', 'Group settings')
    await page.click('.option', 'Open group')
    await until(chat, () => chat.conversation.visibility === 'open')
    await page.click('.option', 'History for new members')
    await page.click('.ask button', 'Cancel')
    await page.click('.option:not(:has(:checked))', 'History for new members')
    await page.click('.ask button', 'Show the history')
    await until(chat, () => chat.conversation.history === 'all')
    await page.type('dialog select', Key.ArrowDown)
    await until(chat, () => chat.conversation.slowSeconds === 10)
    await isAccessible()
    await scene.closeDialogs()
    await chat.rename('<b>Tea</b>')
    await (await cem.join(chat.id)).leave()
    for (const look of [() => {}, () => page.reload()]) {
      await look()
      for (const line of ['Anybody can find', 'see earlier', '10 seconds', '“<b>Tea</b>”', 'joined', 'left']) {
        await page.see('roost-event', line)
      }
    }
    assert.equal(await page.run(() => $('roost-messages').chat.conversation.unread), 0)
  })

  test('it begins with a description and its rules, which strangers and members see', async () => {
    await page.showList()
    await page.click('#sidebar header [data-show=new-chat]')
    await page.click('dialog button', 'New group')
    await page.type('dialog [name=name]', 'Notices')
    await page.type('dialog [name=description]', '<i>Daily</i>')
    const [open, history, channel] = ['Open group', 'see earlier messages', 'Only admins']
    // The history follows the other two until it is set by hand.
    const clicks = [[open, true], [open, false], [channel, true], [history, false], [open, false], [history, true]]
    for (const [rule, showsHistory] of clicks) {
      await page.click('.option', rule)
      assert.equal(await page.run(() => $('dialog [name=history]').checked), showsHistory)
    }
    await isAccessible()
    await page.click('dialog button', 'Create group')
    await page.see('dialog h2', 'Invite to Notices')
    await scene.closeDialogs()
    const { items: [listed] } = await bob.directory({ query: 'Notices' })
    const chat = await bob.join(listed.id)
    assert.deepEqual([listed.description, listed.type, chat.conversation.history], ['<i>Daily</i>', 'channel', 'all'])
    await page.click('[data-part=about]')
    await page.click('dialog summary', 'Group settings')
    await page.type('dialog [name=description]', ' news')
    await page.click('dialog button', 'Save')
    await until(chat, () => chat.conversation.description === '<i>Daily</i> news')
    await scene.closeDialogs()

    const his = await scene.openGroup('Described')
    await page.click('[data-part=about]')
    await his.setDescription('<b>See</b> https://example.com/tea')
    await page.see('dialog .description:has(a[href$=tea])', '<b>See</b>')
    await scene.closeDialogs()
  })

  test('an admin silences and bans, and lifts both', async () => {
    const chat = await ann.createGroup({ name: 'Order', people: [bob.me.id, cem.me.id] })
    const other = await bob.open(chat.id)
    await other.send('buy now')
    await scene.open('Order')
    await scene.press('buy now', 'Silence or ban')
    await page.click('.ask button', 'Silence for 1 hour')
    await until(other, () => other.conversation.silencedUntil)
    await page.seeNote('Done')
    await page.click('[data-part=about]')
    await page.click(`dialog .icon:has([aria-label="Manage ${cem.me.name}"])`)
    await page.click('.menu button', 'Silence or ban')
    await page.click('.ask button', 'Ban from the group')
    await page.see('dialog h3', '2 members')
    await page.seeNote('Done')
    await page.click('summary', 'Banned and silenced')
    await page.see('.restricted .person', 'Silenced until')
    await page.see('.restricted .person', 'Banned')
    await page.run(() => $$('.restricted button').forEach(button => button.click()))
    await page.see('.restricted .empty', 'Nobody is banned')
    await until(other, () => other.conversation.canSend)
    await chat.addPeople([cem.me.id])
    await scene.closeDialogs()
  })

  test('the list of members keeps the focus while they change', async () => {
    const chat = await ann.createGroup({ name: 'Focus', people: [bob.me.id] })
    await scene.open('Focus')
    await page.click('[data-part=about]')
    const button = await page.see(`dialog .icon:has([aria-label="Manage ${bob.me.name}"])`)
    await page.run(button => button.focus(), button)
    await chat.setRole(bob.me.id, 'admin')
    await page.see('dialog .person:has(:focus)', 'Admin')
    await page.click('dialog .icon:focus')
    await page.click('.menu button', 'Dismiss as admin')
    await page.seeNo('· Admin')
    await scene.closeDialogs()
  })

  test('a silenced member is told, and keeps what they were typing', async () => {
    const chat = await scene.openGroup('Quiet')
    await page.type('textarea', 'but I')
    await chat.silence(ann.me.id, true)
    await page.see('.closed', 'An admin has silenced you')
    await chat.silence(ann.me.id, false)
    assert.equal((await scene.say(chat, ' was saying')).text, 'but I was saying')
  })

  test('in slow mode a message says why it waits, outlives a reload, and is sent in the end', async () => {
    const chat = await scene.openGroup('Slow')
    await chat.setRules({ slowSeconds: 3600 })
    await page.see('.slow', '1 hour between messages')
    await scene.say(chat, 'first')
    await page.send('second')
    await page.see('roost-message', 'Slow mode: waiting until')
    await page.reload()
    await page.see('roost-message', 'Slow mode: waiting until')
    await chat.setRules({ slowSeconds: 0 })
    await until(chat, () => chat.messages.at(-1).text === 'second')
  })

  test('its files and pinned messages are listed, also those that are not loaded, until they go', async () => {
    const chat = await scene.group('Album')
    await chat.send({ files: [picture('one.gif'), new File(['%PDF'], 'plan.pdf', { type: 'application/pdf' })] })
    const two = await chat.send({ files: [picture('two.gif')] })
    await chat.pin(await chat.send('the door code'))
    const { seq } = (await Promise.all(Array.from({ length: 120 }, (_, index) => chat.send(`#${index}`)))).at(-1)
    await until(ann.conversations(), list => list.get(chat.id)?.lastMessage?.seq === seq)
    ann.conversations().markRead(chat.id)
    await page.showList()
    await page.see('roost-conversation:not([unread])', '#119')
    await scene.open('Album')
    await scene.choose('Photos and files')
    await page.see('dialog .file', 'plan.pdf')
    await isAccessible()
    await page.click('.gallery :has(> [alt="two.gif"])')
    await page.click('.viewer .back')
    await page.see('.viewer [alt="one.gif"]')
    await page.click('.viewer :has(> [aria-label=Close])')
    await chat.delete(two)
    await page.see('.gallery figure:only-child')
    await scene.closeDialogs()
    await scene.choose('Pinned messages')
    await page.click('dialog .result', 'the door code')
    await page.see('roost-message', 'the door code')
  })

  test('a message is forwarded with its file, and marked as such', async () => {
    const target = await scene.group('Target')
    const chat = await scene.openGroup('Source')
    await chat.send({ text: 'look', files: [picture('one.gif')] })
    await scene.press('look', 'Forward')
    await page.type('dialog [type=search]', 'targ')
    await page.click('dialog .person:only-child button', 'Send')
    await until(target, () => target.messages.length)
    const [{ text, forwarded, attachments }] = target.messages
    assert.deepEqual([text, forwarded, attachments[0].name], ['look', true, 'one.gif'])
    await scene.closeDialogs()
    await scene.open('Target')
    await page.see('roost-message:has(roost-file.loaded) .forwarded', 'Forwarded')
  })

  test('a message is forwarded to somebody with whom there is no chat yet', async () => {
    const dora = await scene.join('dora')
    const chat = await scene.openGroup('News')
    await chat.send('pass it on')
    await scene.press('pass it on', 'Forward')
    await page.type('dialog [type=search]', 'dora')
    await page.see('dialog .person:only-child', 'dora')
    await page.click('dialog .person:only-child button', 'Send')
    await until(dora.conversations(), ({ items }) => items[0]?.lastMessage?.text === 'pass it on')
    await scene.closeDialogs()
  })

  test('a chat that is marked as unread stays so until it is opened', async () => {
    await (await scene.openGroup('Later')).send('For later')
    await page.see('roost-message', 'For later')
    await page.until(() => !$$('roost-conversation[unread]').some(row => row.textContent.includes('For later')))
    await scene.choose('Mark as unread')
    await page.see('#app:not([open]) #sidebar')
    await page.until(() => !location.hash)
    await until(ann.conversations(), ({ items }) => items.some(({ unreadFrom }) => unreadFrom))
    await page.reload()
    await page.see('roost-conversation[unread]:has(.dot:not([hidden]))', 'Later')
    await scene.open('Later')
    await page.showList()
    await page.see('roost-conversation:not([unread]):has(.dot[hidden])', 'Later')
  })

  test('people and groups get a small, square photo, and initials stand in for one that does not load', async () => {
    const chat = await ann.createGroup({ name: 'Photo club', people: [bob.me.id] })
    const choose = async isPicture => {
      await page.run(offerPhoto, isPicture)
      await page.click('.photo')
      await page.click('.menu button', 'Choose a photo')
    }
    await scene.open('Photo club')
    for (const opener of ['[data-part=about]', '[data-show=settings]']) {
      if (opener.includes('settings')) await page.showList()
      await page.click(opener)
      if (opener.includes('about')) await page.click('dialog summary', 'Group settings')
      await choose(false)
      await page.seeNote('cannot read photo.png')
      await choose(true)
      const size = await page.until(selector => {
        const { naturalWidth, naturalHeight } = $(selector) ?? {}
        return naturalWidth && [naturalWidth, naturalHeight]
      }, `${opener} img`)
      assert.deepEqual(size, [256, 256])
      await scene.closeDialogs()
    }
    await until(chat, () => chat.conversation.avatar?.startsWith('upload:'))
    await chat.setAvatar(new File(['no picture'], 'broken.png', { type: 'image/png' }))
    await scene.open('Photo club')
    await page.see('[data-part=about] roost-avatar:not(:has(img))', 'PC')
  })

  describe('a voice note', () => {
    const record = async () => {
      await page.click('[data-part=record]')
      await page.until(() => $('roost-recorder [role=timer]')?.textContent > '0:00')
    }

    test('is recorded, sent with its length and waveform, and played', async () => {
      const chat = await scene.openGroup('Voice')
      await record()
      await isAccessible()
      await page.click('roost-recorder .send')
      await until(chat, () => chat.messages.length)
      const [{ type, duration, waveform }] = chat.messages[0].attachments
      assert.ok(type === 'audio/webm' && duration >= 1 && waveform.length === 64)
      await page.seeInList('Voice message')
      await page.see('roost-messages:has(.latest[hidden]) roost-voice')
      await page.run(() => {
        const voice = $('roost-message roost-voice')
        new MutationObserver(() => { window.hasMoved ||= voice.querySelector('input').valueAsNumber > 0 })
          .observe(voice, { attributes: true })
      })
      await page.click('roost-message roost-voice button')
      await page.until(() => window.hasMoved)
      await isAccessible()
    })

    test('outlives another chat, a reload and a refusal', async () => {
      const chat = await scene.openGroup('Kept')
      await record()
      await scene.open('Voice')
      await scene.open('Kept')
      await page.see('roost-tray roost-voice')
      await page.until(async id => {
        const { indexedDBStore } = await import('/client.js')
        return (await indexedDBStore('roost-drafts').read('drafts', id, id)).length
      }, chat.id)
      await page.reload()
      await page.see('roost-tray roost-voice')
      // The page does not hear of this before it sends.
      await scene.client('close')
      await chat.silence(ann.me.id, true)
      await page.click('.send')
      await scene.client('connect')
      await page.see('roost-message.failed:has(roost-voice)', 'You are silenced')
      await chat.silence(ann.me.id, false)
      await scene.press('You are silenced', 'Send again')
      await until(chat, () => chat.messages[0]?.attachments[0].duration >= 1)
    })

    test('says why it cannot be recorded', async () => {
      for (const [name, why] of [['NotAllowedError', 'may not use the micro'], ['NotFoundError', 'No microphone']]) {
        await page.run(name => {
          navigator.mediaDevices.getUserMedia = () => Promise.reject(new DOMException('', name))
        }, name)
        await page.click('[data-part=record]')
        await page.seeNote(why)
      }
    })
  })

  test('the page has closed every chat that it has opened', () => scene.seeAllChatsClosed())
})

/** In the page: the next dialog for files answers with a wide picture, or with what only claims to be one. */
async function offerPhoto(isPicture) {
  const canvas = new OffscreenCanvas(900, 400)
  canvas.getContext('2d').fillRect(250, 0, 400, 400)
  const transfer = new DataTransfer()
  transfer.items.add(new File([isPicture ? await canvas.convertToBlob() : 'text'], 'photo.png', { type: 'image/png' }))
  HTMLInputElement.prototype.click = function () {
    delete HTMLInputElement.prototype.click
    Object.assign(this, { files: transfer.files }).dispatchEvent(new Event('change'))
  }
}
