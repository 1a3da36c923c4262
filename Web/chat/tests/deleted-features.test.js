import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import process from 'node:process'
import { after, before, suite, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { Cluster } from '../../../Clients/JavaScript/test/support/cluster.js'
import { Key } from './support/browser.js'
import { Scene, skip } from './support/scene.js'

const REPOSITORY = fileURLToPath(new URL('../../../', import.meta.url))
/** These tests compare lists with the sources. */
const SOURCE_CHECKS = ['floors', 'language', 'typing', 'unsent'].map(name => `tests/${name}.test.js`)

suite('a chat from which a feature is deleted', { skip, timeout: 600_000 }, () => {
  let copy, chatFolder, scene, page

  /** This cluster serves the pages from the copy. */
  class CopyCluster extends Cluster {
    static async start(port, { nodes, config }) {
      const cluster = new CopyCluster(port, nodes, config)
      await cluster.ready
      return cluster
    }

    startProcess(program, options) { return super.startProcess(program, [...options, '--web-dir', copy]) }
  }

  before(async () => {
    copy = mkdtempSync(join(tmpdir(), 'roost-features-'))
    chatFolder = join(copy, 'Web/chat')
    for (const name of ['Clients', 'package.json']) symlinkSync(join(REPOSITORY, name), join(copy, name))
    restore()
    scene = await Scene.start(19_580, undefined, {}, CopyCluster)
    page = scene.page
  })
  after(async () => {
    await scene?.stop()
    rmSync(copy, { recursive: true })
  })

  const restore = () => cpSync(join(REPOSITORY, 'Web/chat'), chatFolder, { recursive: true })

  async function deleteFeature(name) {
    restore()
    rmSync(join(chatFolder, 'features', name), { recursive: true })
    const list = join(chatFolder, 'shell/features.js')
    writeFileSync(list, readFileSync(list, 'utf8').replace(`import '../features/${name}/register.js'\n`, ''))
    // Without a program to test, the checks skip what they would do in a browser.
    const env = { PATH: process.env.PATH, ROOST: join(copy, 'none') }
    const checks = spawnSync(process.execPath, ['--test', ...SOURCE_CHECKS], { cwd: chatFolder, env, encoding: 'utf8' })
    assert.equal(checks.status, 0, checks.stdout)
    await page.reload()
    await page.see('#app')
    await page.complaints()
  }

  async function entriesOfMenu() {
    await page.see('.menu')
    const entries = await page.run(() => $$('.menu > button').map(button => button.textContent))
    await page.type('.menu button', Key.Escape)
    return entries
  }

  async function assertNothingIsMissed(name) {
    const requested = await page.run(() => performance.getEntriesByType('resource').map(entry => entry.name))
    assert.deepEqual(requested.filter(url => url.includes(`/features/${name}/`)), [])
    // After a reload, the browser warns that it plays no sound before the first click.
    assert.deepEqual((await page.complaints()).filter(({ level }) => level !== 'WARNING'), [])
  }

  test('works without polls, and shows the question of one as a text', async () => {
    await deleteFeature('polls')
    const chat = await scene.openGroup('Outing')
    await chat.send({ text: 'Where to?', poll: { options: ['Lake', 'Hills'] } })
    await page.press('Where to?', 'Reply')
    assert.equal((await scene.say(chat, 'To the lake')).replyTo.seq, chat.messages.at(-2).seq)
    assert.equal(await page.run(() => $$('.poll, [data-part=poll]').length), 0)
    await page.click('[data-part=attach]')
    assert.deepEqual((await entriesOfMenu()).slice(0, 4), ['Photo or file', 'Camera', 'Location', 'Scheduled messages'])
    await assertNothingIsMissed('polls')
  })

  test('works without calls, and still has polls', async () => {
    await deleteFeature('calls')
    const chat = await scene.bob.openDirect(scene.ann.me.id)
    await chat.send({ text: 'When?', poll: { options: ['Noon', 'Dusk'] } })
    await scene.open(scene.bob.me.name)
    await page.see('.poll', 'Dusk')
    await scene.say(chat, 'At noon')
    const buttons = await page.run(() => $$('roost-view header > button').map(button => button.dataset.part))
    assert.deepEqual(buttons, ['about', 'threads', 'more'])
    await assertNothingIsMissed('calls')
  })
})
