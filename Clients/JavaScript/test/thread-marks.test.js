import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { memoryStore } from '../client/store/memory-store.js'
import { Roost } from '../client/api/roost.js'
import { until } from './support/clients.js'
import { eventually } from './support/devices.js'
import { FakeCluster } from './support/fake-cluster.js'
import { vectors } from './support/vectors.js'

/** Ann's device, in a group where Bob has begun two threads. Its node knows nothing about threads. */
class Scene {
  cluster = new FakeCluster({ speed: 1 })
  store = memoryStore()
  written = []
  #listings = 0

  static async begin(context) {
    const scene = Object.assign(new Scene(), { context })
    const { cluster } = scene
    const [ann, bob] = [cluster.user('ann'), cluster.user('bob')]
    cluster.conversation('c', [ann.id, bob.id])
    cluster.conversations.get('c').log = [null, null, 1, 1, 2, 2].map((thread, index) => ({
      op: 'message', id: `m${index}`, conversation_id: 'c', seq: index + 1, sender_id: bob.id, type: 'text',
      content: 'text', sent_at: 1, ...(thread && { thread, reply_to: thread }),
    }))
    cluster.cut = (direction, { op, conversation_id: _, ...mark }) => {
      if (direction === 'in' && op === 'read' && (mark.thread || mark.threads)) scene.written.push(mark)
      return false
    }
    const answer = cluster.answer.bind(cluster)
    cluster.answer = (...call) => (call.includes('threads') ? undefined : answer(...call))
    scene.options = ann.options
    await scene.#start()
    await until(scene.chat, ({ messages }) => messages[1]?.replies?.count === 2)
    await eventually(async () => (await scene.store.read('messages', '', '~')).length === 6)
    return scene
  }

  async #start() {
    const store = {
      ...this.store,
      write: changes => {
        if (changes.some(([table, key]) => table === 'account' && key === 'list')) this.#listings++
        return this.store.write(changes)
      },
    }
    // Without chance, the client waits for nothing before it loads the list.
    this.roost = new Roost({ ...this.options, store, threads: true }, this.cluster.world({ random: () => 0 }))
    const { roost } = this
    this.context.after(() => roost.close())
    await roost.connect()
    await until(roost, ({ status }) => status === (this.cluster.isUp ? 'online' : 'offline'))
    this.chat = await roost.open('c', { history: 0 })
  }

  /** Returns the marks that were written meanwhile. */
  async play({ online, restart, read_thread, read_all, seq }) {
    const listings = this.#listings
    if (online !== undefined || restart) this.cluster.isUp = online ?? false
    if (online) {
      this.roost.retryNow()
      await eventually(() => this.#listings > listings)
    }
    if (online === false) {
      for (const session of this.cluster.sessions) session.closed(1006)
      await until(this.roost, ({ status }) => status === 'offline')
    }
    if (restart) await this.roost.close().then(() => this.#start())
    if (read_all) this.chat.markRead({ threads: true })
    if (read_thread) {
      const thread = this.threads[read_thread]
      thread.markRead(thread.messages.find(message => message.seq === seq))
    }
    // The store is in memory, and the fake cluster takes a turn for each frame.
    for (let turn = 0; turn < 8; turn++) await new Promise(setImmediate)
    return this.written.splice(0)
  }
}

suite('vectors: thread marks', () => {
  for (const { name, steps } of vectors('thread-marks')) {
    test(name, async context => {
      const scene = await Scene.begin(context)
      await scene.play({ online: false })
      scene.threads = { 1: await scene.chat.thread(1), 2: await scene.chat.thread(2) }
      for (const [index, step] of steps.entries()) {
        assert.deepEqual(await scene.play(step), step.then ?? [], `step ${index + 1}`)
      }
    })
  }
})

test('a node without previews gives none', async context => {
  const { roost } = await Scene.begin(context)
  assert.equal(await roost.previewLink('https://example.org/'), null)
})
