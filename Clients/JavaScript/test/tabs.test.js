import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { memoryStore } from '../client/store/memory-store.js'
import { Roost } from '../client/api/roost.js'
import { Tabs } from '../client/core/tabs.js'
import { until } from './support/clients.js'
import { FakeCluster } from './support/fake-cluster.js'
import { Locks } from './support/locks.js'

/** What a tab hears of the others: nothing while it is suspended, and all of it when it wakes. */
class Channel {
  #isAsleep = false
  #missed = []
  #channel

  constructor(name) {
    this.#channel = new BroadcastChannel(name)
    this.#channel.onmessage = event => (this.#isAsleep ? this.#missed.push(event) : this.onmessage(event))
  }

  postMessage(data) {
    if (!this.#isAsleep) this.#channel.postMessage(data)
  }

  close() { this.#channel.close() }
  suspend() { this.#isAsleep = true }

  wake() {
    this.#isAsleep = false
    for (const event of this.#missed) this.onmessage(event)
  }
}

/** A browser of Ann's with some tabs, and Bob elsewhere. */
async function browser(tabs) {
  const cluster = new FakeCluster()
  const [ann, bob] = [cluster.user('ann'), cluster.user('bob')]
  const id = cluster.conversation('group', [ann.id, bob.id])
  const channels = []
  const world = cluster.world({
    locks: new Locks(),
    BroadcastChannel: class extends Channel {
      constructor(name) {
        super(name)
        channels.push(this)
      }
    },
  })
  const store = { name: 'shared', ...memoryStore() }
  const open = async () => {
    const tab = new Roost({ ...ann.options, store }, world)
    await tab.connect()
    await until(tab, ({ status }) => status === 'online')
    return tab
  }
  const opened = []
  for (let count = 0; count < tabs; count++) opened.push(await open())
  const friend = new Roost(bob.options, cluster.world())
  await friend.connect()
  return { cluster, id, tabs: opened, friend, channels }
}

const texts = chat => chat.messages.map(({ text }) => text)

suite('tabs of a browser', () => {
  test('have one connection, and show the same', async () => {
    const { cluster, id, tabs, friend } = await browser(3)
    assert.equal(cluster.sessions.size, 2)
    const chats = await Promise.all([...tabs, friend].map(tab => tab.open(id)))
    await Promise.all(chats.map((chat, index) => chat.send(`from ${index}`)))
    await Promise.all(chats.map(chat => until(chat, ({ messages }) => messages.length === 4 && messages.every(({ seq }) => seq))))
    for (const chat of chats) assert.deepEqual(texts(chat), texts(chats[0]))
    assert.equal(cluster.sessions.size, 2)
    await Promise.all([...tabs, friend].map(tab => tab.close()))
  })

  test('go on when the one with the connection is closed, with what it had not sent yet', async () => {
    const { cluster, id, tabs: [first, second], friend } = await browser(2)
    const [hers, his] = [await second.open(id), await friend.open(id)]
    cluster.isUp = false
    for (const session of cluster.sessions) session.closed(1006)
    await until(second, ({ status }) => status === 'offline')
    const sent = ['one', 'two', 'three'].map(text => hers.send(text))
    await first.close()
    cluster.isUp = true
    await Promise.all(sent)
    await until(his, ({ messages }) => messages.length === 3)
    assert.deepEqual(texts(his), ['one', 'two', 'three'])
    assert.equal(second.status, 'online')
    await Promise.all([second, friend].map(tab => tab.close()))
  })

  test('go on when the one with the connection is suspended, and when it wakes', async () => {
    const { cluster, id, tabs: [first, second], friend, channels: [asleep] } = await browser(2)
    const [shown, hers, his] = [await first.open(id), await second.open(id), await friend.open(id)]
    asleep.suspend()
    const [session] = cluster.sessions
    session.hear = session.tell = () => {}
    assert.equal((await hers.send('hello')).state, 'sent')
    await until(his, ({ messages }) => messages.length === 1)
    asleep.wake()
    await his.send('hi')
    await Promise.all([shown, hers].map(chat => until(chat, ({ messages }) => messages.length === 2 && messages[0].seq)))
    await Promise.all([first, second].map(tab => until(tab, ({ status }) => status === 'online')))
    assert.equal(cluster.sessions.size, 2)
    await Promise.all([first, second, friend].map(tab => tab.close()))
  })

  test('do not take the lead once they are closed', async () => {
    const timers = new Set()
    const tabs = new Tabs('closed', {
      locks: new Locks(),
      BroadcastChannel,
      setTimer: work => timers.add(work) && work,
      clearTimer: work => timers.delete(work),
    })
    tabs.join({ lead: () => ({ start() {} }) })
    // The lock is granted already, but the tab has not heard of it.
    tabs.leave()
    // As when an answer to an earlier request comes in.
    tabs.ask('keep', [])
    assert.equal(timers.size, 0)
    await new Promise(setImmediate)
    assert.equal(tabs.isJoined, false)
  })

  test('end together when the user signs out in one', async () => {
    const { tabs, friend } = await browser(2)
    await tabs[1].logout()
    await Promise.all(tabs.map(tab => until(tab, ({ status, me }) => status === 'signedOut' && me === null)))
    assert.deepEqual(tabs[0].conversations().items, [])
    await Promise.all([...tabs, friend].map(tab => tab.close()))
  })
})
