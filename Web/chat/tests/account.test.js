import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { signUp } from '../../../Clients/JavaScript/test/support/clients.js'
import { Cluster } from '../../../Clients/JavaScript/test/support/cluster.js'
import { barriers, skip as noAxe } from './support/axe.js'
import { Browser, Key } from './support/browser.js'
import { skip } from './support/scene.js'

describe('getting in, and back in', { skip, timeout: 600_000 }, () => {
  let cluster, page, phone

  before(async () => {
    cluster = await Cluster.start(22_510, { nodes: 1, config: { partitions: 2 } })
    page = await Browser.open(cluster.urls[0])
  })
  after(async () => {
    await Promise.all([page?.close(), phone?.close()])
    await cluster?.stop()
  })

  /** The page reloads by itself, which ends a search that has begun before. */
  const seeAfterReload = (selector, text) => page.see(selector, text).catch(() => page.see(selector, text))
  async function openSettings(section) {
    await page.click('[data-show=settings]')
    await page.click('summary', section)
  }

  test('a newcomer gives a name, and can look at the password', async () => {
    await page.see('sign-in', 'Forgot your password?')
    await page.click('sign-in .link', 'Create an account')
    await page.type('[name=name]', 'Ann Lee')
    await page.type('[name=username]', 'ann')
    await page.type('[name=password]', 'correct horse battery')
    await page.click('label', 'Show password')
    assert.equal(await page.run(() => $('[name=password]').type), 'text')
    await page.type('[name=password]', Key.Enter)
    await page.see('#app')
    phone = await signUp(cluster.urls, null, { as: 'ann', device: 'phone' })
    await phone.connect()
    assert.equal((await phone.updateProfile({})).name, 'Ann Lee')
  })

  test("devices have names, which leave an application's meta alone", async () => {
    await page.until(async () => (await (await import('/base/roost.js')).roost.devices()).some(({ name }) => name))
    const { meta } = await phone.updateProfile({})
    await phone.updateProfile({ meta: { ...meta, plan: 'gold' } })
    await phone.nameDevice('Firefox on Windows')
    assert.equal((await phone.updateProfile({})).meta.plan, 'gold')
    await openSettings('Devices')
    await page.see('.person:has(button)', 'Firefox on Windows')
    await page.see('.person:not(:has(button))', ' on ')
    await phone.updateProfile({ meta: ['a list'] })
    await phone.nameDevice('Another name')
    assert.deepEqual((await phone.updateProfile({})).meta, ['a list'])
    await assert.rejects(phone.nameDevice('x'.repeat(41)), /at most 40/)
  })

  test('somebody who is thrown out by a reset is told what to do, unlike somebody who signs out', async () => {
    const headers = { 'content-type': 'application/json' }
    const request = { method: 'POST', headers, body: JSON.stringify({ password: 'given by the operator' }) }
    assert.ok((await fetch(`${cluster.adminURLs[0]}/admin/users/${phone.me.id}/password`, request)).ok)
    await seeAfterReload('sign-in', 'If your password was reset')
    if (!noAxe) assert.deepEqual(await barriers(page), [])
    const signIn = async () => {
      await page.type('[name=username]', 'ann')
      await page.type('[name=password]', `given by the operator${Key.Enter}`)
    }
    await signIn()
    await page.click('[data-show=settings]')
    await page.click('dialog > button', 'Sign out')
    await seeAfterReload('sign-in')
    assert.equal(await page.run(() => $('sign-in').innerText.includes('signed out')), false)
    await signIn()
  })

  test('theme and language are kept, and the theme needs none of the modules', async () => {
    const schemes = () => page.run(() => $$('html, #frame').map(each => getComputedStyle(each).colorScheme))
    await openSettings('Language and theme')
    await page.type('details[open] label:nth-child(2) select', 'Dark')
    assert.deepEqual(await schemes(), ['dark', 'dark'])
    await page.run(() => {
      const select = Object.assign($('details[open] select'), { value: 'ar' })
      setTimeout(() => select.dispatchEvent(new Event('change')))
    })
    await seeAfterReload('#frame[dir=rtl][lang=ar] #app')
    assert.deepEqual([await page.run(() => document.dir), ...await schemes()], ['rtl', 'dark', 'dark'])

    await page.beforeEachPage(() => document.addEventListener('readystatechange', () => {
      globalThis.beforeModules = getComputedStyle(document.documentElement).colorScheme
    }, { once: true }))
    await page.reload()
    assert.equal(await page.run(() => beforeModules), 'dark')
  })
})
