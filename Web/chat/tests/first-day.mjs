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
  await openGeneral(bob)
  await say(ann, 'Welcome', bob)
  await say(bob, 'Thank you', ann)

  console.log('chatting')
  await text(process.stdin)
  await say(ann, 'Are you still there?', bob)
  await say(bob, 'I am', ann)
} finally {
  await Promise.all(browsers.map(page => page.close()))
}
