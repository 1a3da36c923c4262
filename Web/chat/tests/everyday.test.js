import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { barriers, skip as noAxe } from './support/axe.js'
import { Key } from './support/browser.js'
import { paint } from './support/pictures.js'
import { Scene, skip } from './support/scene.js'

describe('what people expect every day', { skip, timeout: 600_000 }, () => {
  let scene, page

  before(async () => ({ page } = scene = await Scene.start(22_500)))
  after(() => scene?.stop())

  test('a message in the background makes a sound, and notifications are offered to a reader', async () => {
    const [chat, muted] = [await scene.group('Loud'), await scene.group('Muted')]
    await page.seeInList('Muted')
    await page.run(async id => {
      await (await import('/base/roost.js')).roost.conversations().mute(id, true)
      document.hasFocus = () => false
      // Each sound that is due asks for the switch first, and then starts its tones.
      Object.assign(globalThis, { due: 0, tones: 0 })
      const [{ getItem }, { start }] = [Storage.prototype, OscillatorNode.prototype]
      Storage.prototype.getItem = function (key) {
        if (key === 'roost.sound.off') due++
        return getItem.call(this, key)
      }
      OscillatorNode.prototype.start = function (time) {
        tones++
        start.call(this, time)
      }
    }, muted.id)

    await scene.client('close')
    await chat.send('a backlog')
    await scene.client('connect')
    await page.seeInList('a backlog')
    await muted.send('muted')
    await chat.send({ text: 'silent', silent: true })
    await (await scene.ann.open(chat.id)).send('her own')
    await page.seeInList('her own')
    await chat.send('one')
    await page.until(() => tones > 0)
    assert.deepEqual(await page.run(() => [due, tones]), [1, 2])
    await page.run(async () => {
      const { soundFor } = await import('/conversation/sound.js')
      await Promise.all([1, 2, 3].map(seq => soundFor({ conversationId: 'burst', seq })))
    })
    assert.ok(await page.run(() => tones <= 4), 'a burst makes one sound at most')

    await page.see('.offer', 'Get notified of new messages?')
    await scene.open('Loud')
    await page.click('.offer button', 'Not now')
    await page.showList()
    await page.click('[data-show=settings]')
    await page.click('summary', 'Notifications')
    await page.click('.option:has(:checked)', 'Play a sound')
    assert.equal(await page.run(async () => (await import('/conversation/sound.js')).isSoundOn()), false)
    await scene.closeDialogs()
    await page.run(() => delete document.hasFocus)
  })

  test('an emoji is completed by keyboard and by a click, and addresses and numbers are links', async () => {
    const chat = await scene.openGroup('Typing')
    await page.type('textarea', 'at 12:30 :smile')
    await page.see('[role=option][aria-selected=true]', '😄')
    await page.type('textarea', `${Key.Enter} :sunfl`)
    await page.click('[role=option]', 'sunflower')
    await page.type('textarea', ' :tada: :sunfl:')
    await page.until(() => $('textarea').value.includes('🎉'))
    const { text } = await scene.say(chat, ' ann@example.org +49 30 1234567')
    assert.equal(text, 'at 12:30 😄 🌻 🎉 :sunfl: ann@example.org +49 30 1234567')
    await page.see('roost-message a')
    assert.deepEqual(await page.run(() => $$('roost-message a').map(({ href }) => href)),
      ['mailto:ann@example.org', 'tel:+49301234567'])
  })

  test('a reply to a photo shows it, until it is deleted', async () => {
    const chat = await scene.openGroup('Photos')
    const bytes = Buffer.from(await page.run(paint, 'image/png', 80, 60), 'base64')
    const photo = await chat.send({ text: 'Look', files: [new File([bytes], 'a.png', { type: 'image/png' })] })
    await scene.press('Look', 'Reply')
    await page.until(() => $('roost-composer .thumbnail')?.naturalWidth === 80)
    await scene.say(chat, 'Nice')
    await page.until(() => $('.quote .thumbnail')?.naturalWidth === 80)
    await chat.delete(photo)
    await page.until(() => !$('.thumbnail'))
  })

  test('a voice note plays faster, and on in another chat until it is stopped or deleted', async () => {
    const chat = await scene.openGroup('Voice')
    const note = await chat.send({ files: [{ blob: silence(600), duration: 600, waveform: [1, 9, 4] }] })
    await page.run(() => {
      const { play } = HTMLMediaElement.prototype
      HTMLMediaElement.prototype.play = function () { return play.call(globalThis.audio = this) }
    })
    const playsAt = speed =>
      page.until(speed => globalThis.audio?.paused === false && audio.playbackRate === speed, speed)
    await page.click('roost-voice .speed', '1×')
    await page.click('roost-voice .icon')
    await playsAt(1.5)
    await scene.open('Photos')
    await page.click('.playing-on .speed', '1.5×')
    await playsAt(2)
    if (!noAxe) assert.deepEqual(await barriers(page), [])

    await page.click('.playing-on .link', scene.bob.me.name)
    await page.see('roost-message roost-voice:has([aria-label=Pause])')
    assert.equal(await page.run(() => $$('.playing-on').length), 0)
    await scene.open('Photos')
    await page.click('.playing-on > .icon')
    await page.until(() => audio.paused && !$('.playing-on'))

    await scene.open('Voice')
    await page.click('roost-voice .icon')
    await playsAt(2)
    await scene.open('Photos')
    await page.see('.playing-on')
    await chat.delete(note)
    await page.until(() => audio.paused && !$('.playing-on'))
  })
})

/** A WAV file with 3,000 samples of one byte in each second, which is the least that browsers play. */
function silence(seconds) {
  const [rate, file] = [3000, Buffer.alloc(44 + 3000 * seconds, 128)]
  file.write('RIFF....WAVEfmt ')
  file.write('data', 36)
  // The sizes of file and format, PCM in one channel, samples and bytes a second, 8 bits, and the data's size.
  const fields = { 4: file.length - 8, 16: 16, 20: 0x1_0001, 24: rate, 28: rate, 32: 0x8_0001, 40: file.length - 44 }
  for (const [offset, value] of Object.entries(fields)) file.writeUInt32LE(value, Number(offset))
  return new Blob([file], { type: 'audio/wav' })
}
