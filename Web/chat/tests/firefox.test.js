import assert from 'node:assert/strict'
import { chownSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import process from 'node:process'
import { test } from 'node:test'
import { skipUnless } from '../../../Clients/JavaScript/test/support/skip.js'
import { Browser, skipWithout } from './support/browser.js'

/** GitHub runs a container's steps as root, with a HOME that this user owns. */
const RUNNER_UID = 1001
const skip = skipWithout('firefox') || skipUnless(process.getuid() === 0, 'needs root')

test('the tests can start Firefox as root, with the environment of another user', { skip }, async context => {
  const home = mkdtempSync(join(tmpdir(), 'roost-home-'))
  context.after(() => rmSync(home, { recursive: true }))
  chownSync(home, RUNNER_UID, RUNNER_UID)
  Object.assign(process.env, { HOME: home, XDG_RUNTIME_DIR: home, XAUTHORITY: home })

  const browser = await Browser.open('about:blank', 'en-US', 'firefox')
  try {
    assert.match(await browser.run(() => navigator.userAgent), /Firefox/)
  } finally {
    await browser.close()
  }
})
