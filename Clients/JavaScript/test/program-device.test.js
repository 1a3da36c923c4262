import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import process from 'node:process'
import { createInterface } from 'node:readline'
import { after, before, suite, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { environment } from '../client/base/environment.js'
import { ProgramDevice } from '../client/core/program-device.js'
import { Roost } from '../client/api/roost.js'
import { signUp, until } from './support/clients.js'
import { Cluster, skip } from './support/cluster.js'
import { eventually } from './support/devices.js'
import { FakeCluster } from './support/fake-cluster.js'

const PROGRAM = fileURLToPath(new URL('support/program.js', import.meta.url))

test("a program's device goes by the name of its file, and not by its folder", () => {
  const id = path => new ProgramDevice(path, () => true).id
  assert.equal(id('/releases/1/bot.js'), id('C:\\releases\\2\\bot.js'))
  assert.notEqual(id('/app/bot.js'), id('/app/report.js'))
  // Another id would make each program a new device when the library is upgraded.
  assert.equal(id('bot.js'), 'js-2eb714a7-0')
})

test('an app that has nowhere to keep its device is told at once what to pass', context => {
  const warn = context.mock.method(console, 'warn', () => {})
  new Roost({ nodes: ['http://fake'] }, { ...environment(), program: undefined })
  assert.match(warn.mock.calls[0].arguments[0], /pass a `store`/)
})

test('a backlog leaves no gap where an earlier run has sent messages', async context => {
  const cluster = new FakeCluster()
  const [ann, bob] = [cluster.user('ann'), cluster.user('bob')]
  const { log } = cluster.conversations.get(cluster.conversation('tea', [ann.id, bob.id]))
  for (const [place, { id }] of [ann, bob, ann].entries()) {
    const seq = place + 1
    const fields = { id: `m${seq}`, conversation_id: 'tea', seq, sent_at: seq, type: 'text', content: String(seq) }
    log.push({ op: 'message', sender_id: id, origin_device_id: 'one', ...fields })
  }
  cluster.welcome = { time: Date.now() / 1_000 }
  const roost = new Roost(bob.options, cluster.world())
  context.after(() => roost.close())
  await roost.connect()
  await eventually(() => cluster.cursors.get(`${bob.id}/one/tea`) === 3)
  assert.deepEqual((await roost.open('tea')).messages.map(({ text }) => text), ['1', '2', '3'])
})

suite('a program with the default options', { skip }, () => {
  let cluster, ann

  before(async () => {
    cluster = await Cluster.start(23_810, { nodes: 1 })
    ann = await signUp(cluster.urls, 'ann')
    await ann.connect()
  })

  after(async () => {
    await ann?.close()
    await cluster?.stop()
  })

  /** A new account with a phone that is not connected, and Ann's chat with it. */
  async function account(context) {
    const phone = await signUp(cluster.urls, 'bot', { device: 'phone' })
    await phone.connect()
    await phone.close()
    const { username } = phone.me
    async function start(mode) {
      const child = spawn(process.execPath, [PROGRAM, mode, cluster.urls[0], username])
      context.after(() => child.kill())
      const run = { lines: [], errors: '', ended: once(child, 'close') }
      createInterface({ input: child.stdout }).on('line', line => run.lines.push(line))
      child.stderr.on('data', text => { run.errors += text })
      run.prints = line => eventually(() => run.lines.includes(line))
      run.send = text => child.stdin.write(`${text}\n`) && run.prints(`sent ${text}`)
      run.end = () => child.stdin.end() && run.ended
      await run.prints('connected')
      return run
    }
    return { start, chat: await ann.openDirect(username), devices: async () => (await phone.devices()).length }
  }

  for (const mode of ['listen', 'listen-late']) {
    test(`gets what was sent between its runs, as one device (${mode})`, async context => {
      const { start, chat, devices } = await account(context)
      await (await start(mode)).end()
      await chat.send('meanwhile')
      const second = await start(mode)
      await second.prints('heard meanwhile')
      await second.end()
      assert.equal(await devices(), 2)
    })
  }

  test('can send in several runs at once, which take nothing from the run that listens', async context => {
    const { start, chat, devices } = await account(context)
    await (await start('listen')).end()
    await chat.send('meanwhile')
    for (const round of [1, 2]) {
      const senders = await Promise.all([1, 2, 3].map(() => start('send')))
      for (const [place, sender] of senders.entries()) await sender.send(`${round}.${place}`)
      await Promise.all(senders.map(sender => sender.end()))
    }
    await (await start('listen')).prints('heard meanwhile')
    assert.ok(await devices() <= 5)
  })

  test('listens in its newest run, and tells the older one what to pass', async context => {
    const { start, chat } = await account(context)
    const older = await start('listen')
    const newer = await start('listen')
    await older.prints('replaced')
    await older.end()
    assert.match(older.errors, /give each its own `device`/)
    await chat.send('hello')
    await newer.prints('heard hello')
  })

  test('can have two clients of one user that both listen', async context => {
    const first = await signUp(cluster.urls, 'bot')
    const both = [first, await signUp(cluster.urls, null, { as: first.me.username })]
    const heard = []
    for (const client of both) {
      context.after(() => client.close())
      client.on('message', ({ text }) => heard.push(text))
      await client.connect()
    }
    await (await ann.openDirect(first.me.id)).send('hello')
    await until(first, () => heard.length === 2)
  })
})
