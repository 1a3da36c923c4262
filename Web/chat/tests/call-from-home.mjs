// One side of a call on a server that `roost setup` has made: node call-from-home.mjs URL ann|bob
// It prints a line once the chat is open. At a line of input, Ann calls and Bob answers. It then prints how sound and
// picture arrive, and ends with its input. dist/tests/test_setup.py runs each side behind a router of its own.
import process from 'node:process'
import { createInterface } from 'node:readline'
import { Browser } from './support/browser.js'
import { Phone } from './support/phones.js'

const [url, username] = process.argv.slice(2)
const input = createInterface({ input: process.stdin })[Symbol.asyncIterator]()
const phone = new Phone(await Browser.open(url))
try {
  await phone.signIn({ username })
  if (username === 'ann') {
    await phone.page.run(async () => { await (await client.openDirect('bob')).send('Can we talk?') })
    await phone.page.click('roost-conversation', 'bob')
  }
  console.log('ready')
  await input.next()
  await phone.press(username === 'ann' ? 'Video call' : 'Answer')
  await phone.receives('audio', 'video')
  const isRelayed = (await phone.candidates()).some(({ candidateType }) => candidateType === 'relay')
  console.log(isRelayed ? 'relayed' : 'direct')
  await input.next()
} finally {
  await phone.page.close()
}
