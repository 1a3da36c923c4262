import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { environment } from '../client/base/environment.js'
import { memoryStore } from '../client/store/memory-store.js'
import { signUp, until } from './support/clients.js'
import { Cluster, skip } from './support/cluster.js'
import { contents, eventually } from './support/devices.js'
import { setUpTeam } from './support/teams.js'

suite('an open group that the user has not joined', { skip }, () => {
  let cluster, admin, owner, reader
  const store = memoryStore()
  /** What the reader's client wants to do in a minute. */
  const reloads = []
  const texts = ({ messages }) => messages.filter(({ deleted }) => !deleted).map(({ text }) => text)
  const create = name => owner.createGroup({ name, people: [], visibility: 'open', history: 'all' })

  before(async () => {
    const limits = { calls_per_second_user: 0 }
    cluster = await Cluster.start(23_840, { nodes: 1, config: { partitions: 2, limits } })
    const world = environment()
    function setTimer(work, delay) {
      if (delay === 60_000) reloads.push(work)
      return world.setTimer(delay === 60_000 ? () => {} : work, delay)
    }
    admin = await signUp(cluster.urls, 'ann')
    owner = await signUp(cluster.urls, 'bob')
    reader = await signUp(cluster.urls, 'cem', { store, threads: true, world: { ...world, setTimer } })
    await setUpTeam(cluster, { name: 'Acme', username: admin.me.username })
    await Promise.all([admin, owner, reader].map(client => client.connect()))
  })
  after(async () => {
    await Promise.all([admin, owner, reader].map(client => client?.close()))
    await cluster?.stop()
  })

  test('is found and read, but neither listed, stored nor written in', async () => {
    const group = await create('it-help')
    const root = await group.send('the password is swordfish')
    await group.send({ text: 'thanks', thread: root.seq })
    let found
    await eventually(async () => ([found] = await reader.search('swordfish', { scope: 'open' })).length)
    assert.deepEqual([found.group.name, await reader.search('swordfish')], ['it-help', []])
    const chat = await reader.browse(group.id)
    assert.deepEqual([texts(chat), chat.conversation.canSend], [[root.text], false])
    assert.deepEqual(texts(await chat.thread(root.seq)), ['thanks'])
    await assert.rejects(chat.send('hello'), { code: 'not_member' })
    await assert.rejects(chat.react(root, '👍'), { code: 'not_member' })
    assert.deepEqual(reader.conversations().items, [])
    assert.doesNotMatch(await contents(store), /swordfish|it-help/)
    chat.close()
  })

  test('is loaded again, until it turns private', async () => {
    const group = await create('ops')
    const first = await group.send('one')
    const chat = await reader.browse(group.id)
    await group.send('two')
    await group.delete(first)
    await reloads.pop()()
    await until(chat, () => texts(chat).join() === 'two')
    await group.setRules({ visibility: 'private' })
    await reloads.pop()()
    assert.deepEqual([chat.messages, chat.conversation.visibility], [[], 'private'])
    await assert.rejects(reader.browse(group.id), { code: 'unknown_conversation' })
  })

  test('is managed by an admin of the team, and its members see it closed and reopened', async () => {
    const group = await create('project')
    await group.send('a secret')
    const chat = await admin.browse(group.id)
    await chat.delete(chat.messages[0])
    await chat.rename('finished')
    await chat.setRules({ closed: true })
    assert.deepEqual([texts(chat), chat.conversation.title, chat.conversation.closed], [[], 'finished', true])
    await until(group, ({ conversation }) => conversation.closed && !conversation.canSend)
    assert.deepEqual((await admin.directory({ closed: true })).items.map(({ id }) => id), [group.id])
    await chat.setRules({ closed: false })
    await until(group, ({ conversation }) => !conversation.closed && conversation.canSend)
    assert.deepEqual(admin.conversations().items, [])
  })
})
