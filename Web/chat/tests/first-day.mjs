// A team's first day on a server that `roost setup` has made: node first-day.mjs LINK_OF_THE_FIRST_ADMIN
// It prints a line once two people have chatted. When its input ends, they chat again. dist/tests/test_setup.py runs it.
import assert from 'node:assert/strict'
import process from 'node:process'
import { text } from 'node:stream/consumers'
import { Browser, Key } from './support/browser.js'

const browsers = []

async function open(url) {
  const page = await Browser.open(url)
  browsers.push(page)
  assert.deepEqual(await page.run(() => [location.protocol, isSecureContext, innerWidth]), ['https:', true, 390])
  return page
}

async function signUp(link, username) {
  const page = await open(link)
  await page.type('[name=username]', username)
  await page.type('[name=password]', 'correct horse battery' + Key.Enter)
  await page.see('#app')
  return page
}

/** Resolves to a new phone that is signed in to the page's account, without the password. */
async function linkDevice(page) {
  const textOf = async (browser, selector) => browser.run(found => found.innerText, await browser.see(selector))
  await page.showList()
  await page.click('[data-show=settings]')
  await page.click('summary', 'Devices')
  await page.click('details button', 'Link a device')
  const phone = await open(`${await page.run(() => location.origin)}/#link=${await textOf(page, '.linking code')}`)
  assert.equal(await textOf(page, '.link-digits strong'), await textOf(phone, '.link-digits strong'))
  await page.click('dialog button', 'Approve')
  await phone.see('roost-conversation', 'General')
  await page.see('.devices .person', 'Linked from this device')
  await page.run(() => $$('dialog').forEach(dialog => dialog.close()))
  await page.until(() => !$('dialog') && history.state.depth === (location.hash ? 1 : 0))
  return phone
}

async function openGeneral(page) {
  await page.showList()
  await page.click('roost-conversation [data-part=title]', 'General')
  await page.see('roost-view header', 'General')
}

async function say(sender, words, ...readers) {
  await sender.send(words)
  for (const reader of readers) await reader.see('roost-message', words)
}

try {
  const ann = await signUp(process.argv[2], 'ann')
  for (const label of ['Continue', 'Create group', 'Create link']) await ann.click('dialog .primary', label)
  const bob = await signUp(await ann.until(() => $('dialog .link-box input')?.value), 'bob')
  await ann.click('dialog .primary', 'Done')
  await ann.see('roost-view header', '2 members')
  const bobsSecond = await linkDevice(bob)
  await openGeneral(bob)
  await openGeneral(bobsSecond)
  await say(ann, 'Welcome', bob, bobsSecond)
  await say(bobsSecond, 'Thank you', ann, bob)

  console.log('chatting')
  await text(process.stdin)
  await say(ann, 'Are you still there?', bob, bobsSecond)
  await say(bob, 'I am', ann, bobsSecond)
  // The page opens from the device, even if the machine that served it is gone.
  await ann.reload()
  await ann.see('roost-message', 'I am')
  await say(ann, 'Good', bob)
} finally {
  await Promise.all(browsers.map(page => page.close()))
}
