import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { barriers, skip as noAxe } from './support/axe.js'
import { Key, PHONE } from './support/browser.js'
import { all, startPhones } from './support/phones.js'
import { skip } from './support/scene.js'

describe('calls', { skip, timeout: 600_000 }, () => {
  let scene, ann, bob, bobsOther

  before(async () => {
    scene = await startPhones(22_700, 3, {})
    ;[ann, bob, bobsOther] = await Promise.all([scene.open('ann', 0), scene.open('bob', 1), scene.open('bob', 2)])
  })
  after(() => scene?.stop())

  test('without a microphone the user is told why, and a cancelled call can be called back and declined', async () => {
    await ann.page.run(() => {
      const { getUserMedia } = navigator.mediaDevices
      navigator.mediaDevices.getUserMedia = () => {
        navigator.mediaDevices.getUserMedia = getUserMedia
        return Promise.reject(new DOMException('', 'NotAllowedError'))
      }
    })
    await ann.press('Voice call')
    await ann.page.seeNote('This page may not use the microphone.')
    await bob.page.click('[data-part=more]')
    await bob.page.see('.menu')
    await ann.press('Voice call')
    await bob.page.see('.call', 'Incoming voice call')
    await bob.page.until(() => !$('.menu') && document.title.startsWith('📞'))
    await ann.press('Hang up')
    await bob.page.seeInList('📞 Missed call')
    await ann.page.see('.call-line', 'No answer')
    await bob.press('Call back')
    await ann.press('Decline')
    await all([ann, bob], ({ page }) => page.see('.call-line', 'Call declined'))
  })

  test('a pushed ring shows a notification, which its end takes back', async () => {
    const origin = await bobsOther.page.allowNotifications()
    const call = { id: 'one', video: true }
    await bobsOther.page.push(origin, { type: 'push.message', sender: { name: 'Ann' }, call })
    await bobsOther.page.seeNotifications('call/one', 'Ann: Incoming video call')
    await bobsOther.page.push(origin, { type: 'push.read', reason: 'withdrawn', call })
    await bobsOther.page.seeNotifications('call/one')
  })

  test('two devices ring, one takes the call, and both sides hear and see each other', async () => {
    // Bob has left the prompt of a call of his own open, which must not keep him from answering.
    await bob.page.run(() => {
      const { getUserMedia } = navigator.mediaDevices
      navigator.mediaDevices.getUserMedia = () => new Promise(() => {
        navigator.mediaDevices.getUserMedia = getUserMedia
        globalThis.isAsking = true
      })
    })
    await bob.press('Voice call')
    await bob.page.until(() => globalThis.isAsking)
    await bob.page.see('.notice', 'Waiting for the microphone')
    await ann.press('Video call')
    await bobsOther.page.see('.call button', 'Answer')
    await bob.press('Answer')
    await bobsOther.page.until(() => client.call.ending === 'elsewhere' && !$('.call')?.checkVisibility())
    await all([ann, bob], phone => phone.receives('audio', 'video'))
    await all([ann, bob], phone => phone.seesVideo())
  })

  test('a second call is refused with the reason, but the second click on Answer starts none', async () => {
    const reachesButton = await bob.page.run(() => {
      let isReached = false
      $('[data-part=video]').addEventListener('click', () => { isReached = true })
      $('[data-part=video]').dispatchEvent(new MouseEvent('click', { detail: 2 }))
      return isReached
    })
    assert.equal(reachesButton, false)
    await ann.press('Voice call')
    await ann.page.seeNote('You already have a call.')
    await bobsOther.press('Voice call')
    await bobsOther.page.seeNote('perhaps on another device')
  })

  test('the window leaves the composer on a small screen, and Escape shrinks it', async () => {
    for (const width of [360, 844]) {
      await bob.page.resize({ width, height: 340 })
      await bob.page.until(width => {
        const [hangUp, call, field] = ['.call .end', '.call', 'textarea'].map(name => $(name).getBoundingClientRect())
        return innerWidth === width && hangUp.bottom <= call.bottom && call.bottom <= field.top && field.bottom <= 340
      }, width)
    }
    await bob.page.resize()
    await bob.press('Enlarge')
    await bob.page.type('[aria-label=Shrink]', Key.Escape)
    await bob.page.see('.call:not(.large) [aria-label=Enlarge]')
  })

  test('the other side follows the microphone, the camera and the screen, also above a dialog', async () => {
    await ann.page.run(() => $('[data-show=settings]').click())
    await ann.page.see('dialog > .call')
    await ann.press('Mute')
    await bob.page.see('.call [aria-label=Muted]')
    await ann.press('Mute')
    await ann.press('Camera')
    await bob.page.until(() => $('.call .remote').hidden && !client.call.remoteMuted)
    await bob.page.see('.stage roost-avatar')
    assert.ok(await bob.page.run(() => $('.local').offsetWidth < $('.stage').offsetWidth / 2))
    await ann.press('Share screen')
    await bob.seesVideo()
    await bob.receives('video')
    await ann.page.run(() => $('dialog').close())
    await ann.page.until(() => $('#frame > .call audio')?.paused === false)
    if (!noAxe) assert.deepEqual(await barriers(ann.page), [])
  })

  test('the sound goes on after the system has paused it, and the screen stays on', async () => {
    await bob.page.run(() => $('.call audio').pause())
    await bob.page.until(() => !$('.call audio').paused)
    assert.equal(await bob.page.run(() => wakeLocks.size), 1)
  })

  test('both sides restart ICE when their networks change at once', async () => {
    const before = await all([ann, bob], phone => phone.iceName())
    await all([ann, bob], ({ page }) => page.run(() => dispatchEvent(new Event('online'))))
    await all([ann, bob], (phone, index) => phone.iceName(before[index]))
    await all([ann, bob], phone => phone.receives('audio'))
  })

  test('the media go on when a node is killed, and hanging up still works', async () => {
    await scene.killNodeOf(ann)
    await all([ann, bob], phone => phone.receives('audio', 'video'))
    await ann.press('Hang up')
    await bob.reaches('ended')
    await all([ann, bob, bobsOther], ({ page }) => page.seeInList('📞 Video call'))
    await bobsOther.page.until(() => wakeLocks.size === 0)
  })

  test('on a phone a video call fills the screen, also if it is answered without video', async () => {
    await bob.page.resize(PHONE)
    await ann.press('Video call')
    await bob.press('Answer without video')
    await bob.page.see('.call.large .remote')
    assert.equal(await bob.page.run(() => client.call.camera), false)
  })

  test('another microphone takes over, and a screen that the system refuses is told', async () => {
    const before = await ann.page.run(() => {
      navigator.mediaDevices.getDisplayMedia = () =>
        Promise.reject(new DOMException('Permission denied by system', 'NotAllowedError'))
      return client.call.localAudio.id
    })
    await ann.press('Camera and microphone')
    await ann.page.click('.menu button', 'Fake Audio Input 2')
    await ann.page.until(before => (client.call.localAudio?.id ?? before) !== before, before)
    await bob.receives('audio')
    await ann.press('Share screen')
    await ann.page.seeNote('The screen cannot be shared')
    await ann.press('Hang up')
    await bob.reaches('ended')
  })

  test('a call that never connects has failed, and one to somebody quiet is missed without a ring', async () => {
    await ann.page.run(() => { RTCPeerConnection.prototype.setLocalDescription = () => new Promise(() => {}) })
    await ann.press('Voice call')
    await bob.press('Answer')
    await ann.reaches('connecting')
    await ann.press('Hang up')
    await bob.page.see('.call-line', 'Call failed')
    const last = await bob.page.run(() => client.updateSettings({ quietUntil: 4e12 }).then(() => client.call.id))
    await ann.press('Voice call')
    await bobsOther.page.seeInList('📞 Missed call')
    assert.equal(await bob.page.run(() => client.call.id), last)
  })
})
