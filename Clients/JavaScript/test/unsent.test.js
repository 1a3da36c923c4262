import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { memoryStore } from '../client/store/memory-store.js'
import { Roost } from '../client/api/roost.js'
import { until } from './support/clients.js'
import { contents, eventually } from './support/devices.js'
import { FakeCluster } from './support/fake-cluster.js'
import { Locks } from './support/locks.js'
import { vectors } from './support/vectors.js'

const FIELDS = ['op', 'seq', 'content', 'reply_to', 'emoji', 'pinned']
const SLOW = { code: 'rate_limited', detail: 'slow mode', retryable: true, retry_after_ms: 86_400_000 }
const files = [new File(['four'], 'a.txt', { type: 'text/plain' })]
let stores = 0

/** Lets all finish that needs no timer. The store is in memory, and the fake cluster takes a turn for each frame. */
async function rest() {
  for (let turn = 0; turn < 8; turn++) await new Promise(setImmediate)
}

/** A device whose operations get only the answers that the test gives. */
class Scene {
  cluster = new FakeCluster({ speed: 1 })
  store = { name: `unsent ${++stores}`, ...memoryStore() }
  written = []
  uploaded = []
  /** Resolves when uploads may end. */
  gate = Promise.resolve()
  #sends = new Map()
  #ids = new Map()
  #returns = new Set()

  static async begin(context, world = {}) {
    const scene = Object.assign(new Scene(), { context, world })
    scene.ann = scene.cluster.user('ann')
    scene.cluster.conversation('group', [scene.ann.id])
    scene.cluster.take = (_, operation) => scene.#hear(operation)
    Object.assign(scene, await scene.tab())
    await until(scene.roost, ({ status }) => status === 'online')
    await scene.play({ online: false })
    return scene
  }

  async tab() {
    const { cluster } = this
    const roost = new Roost({ ...this.ann.options, store: this.store }, cluster.world({
      fetch: (url, request) => url.endsWith('/api/files') && cluster.isUp
        ? Response.json({ file_id: 'f', upload: { method: 'PUT', url: 'http://fake/files/f', headers: {} } })
        : cluster.fetch(url, request),
      upload: async url => {
        this.uploaded.push(url)
        await this.gate
        return Response.json({})
      },
      onReturn: listener => {
        this.#returns.add(listener)
        return () => this.#returns.delete(listener)
      },
      ...this.world,
    }))
    this.context.after(() => roost.close())
    await roost.connect()
    return { roost, chat: await roost.open('group', { history: 0 }) }
  }

  #hear(operation) {
    const { id, op } = operation
    if (op === 'send') assert.deepEqual(operation, this.#sends.get(id) ?? operation, 'an id was used for other content')
    this.#sends.set(id, operation)
    assert.equal(operation.target_id, undefined)
    this.written.push(Object.fromEntries(Object.entries(operation).filter(([key]) => FIELDS.includes(key))))
  }

  find(name, chat = this.chat) {
    return chat.messages.find(({ id }) => id === this.#ids.get(name))
  }

  shown(chat = this.chat) {
    return chat.messages.filter(({ deleted }) => !deleted).map(({ replyTo, text, state }) =>
      `${replyTo ? `${replyTo.message?.text} < ` : ''}${text}${state === 'failed' ? '!' : ''}`)
  }

  answer(name, frame) {
    const id = this.#ids.get(name)
    if (frame.op === 'error') this.#sends.delete(id)
    for (const session of this.cluster.sessions) session.tell({ ...frame, id, conversation_id: 'group' })
  }

  /** Returns what was written meanwhile. */
  async play(...steps) {
    for (const step of steps) {
      await this.#do(step)
      await rest()
    }
    return this.written.splice(0)
  }

  async #do(step) {
    const { chat, cluster } = this
    if (step.send) {
      const count = chat.messages.length
      chat.send({ text: step.send, replyTo: step.reply_to && this.find(step.reply_to), files: step.files })
      await until(chat, ({ messages }) => messages.length > count)
      this.#ids.set(step.send, chat.messages.at(-1).id)
    }
    if (step.edit) chat.edit(this.find(step.edit), step.text)
    if (step.delete) chat.delete(this.find(step.delete)).catch(() => {})
    if (step.react) chat.react(this.find(step.react), step.emoji)
    if (step.pin) chat.pin(this.find(step.pin))
    if (step.retry) chat.retry(this.find(step.retry))
    if (step.accept) this.answer(step.accept, { op: 'accepted', seq: step.seq, sent_at: Date.now() / 1_000 })
    if (step.refuse) this.answer(step.refuse, { op: 'error', code: 'rejected', ...step.error })
    if (step.restart) {
      await this.roost.close()
      cluster.isUp = false
      Object.assign(this, await this.tab())
    }
    if (step.online === undefined) return
    cluster.isUp = step.online
    if (step.online) for (const listener of this.#returns) listener()
    else for (const session of cluster.sessions) session.closed(1006)
    await until(this.roost, ({ status }) => (status === 'online') === step.online)
  }
}

suite('vectors: unsent', () => {
  for (const { name, steps } of vectors('unsent')) {
    test(name, async context => {
      const scene = await Scene.begin(context)
      for (const { then = [], shown, ...step } of steps) {
        assert.deepEqual(await scene.play(step), then, JSON.stringify(step))
        if (shown) assert.deepEqual(scene.shown(), shown, JSON.stringify(step))
      }
    })
  }
})

suite('a message that is not sent yet', () => {
  test('tells those who wait what became of it, and leaves nothing in the store', async context => {
    const scene = await Scene.begin(context)
    const sent = scene.chat.send('secret')
    const [message] = scene.chat.messages
    const reacted = scene.chat.react(message, '👍')
    assert.deepEqual(scene.chat.messages[0].reactions, [{ emoji: '👍', count: 1, mine: true }])
    const edited = await scene.chat.edit(message, { text: 'secret too', mentions: ['all'] })
    assert.deepEqual([edited.text, edited.mentions, edited.editedAt], ['secret too', ['all'], null])
    await assert.rejects(scene.chat.edit(message, 'x'.repeat(70_000)), { code: 'too_large' })
    await scene.chat.delete(message, { for: 'me' })
    await assert.rejects(sent, { code: 'discarded' })
    await assert.rejects(reacted, { code: 'unknown_message' })
    await scene.roost.close()
    assert.doesNotMatch(await contents(scene.store), /secret|react/)
  })

  test('is found by a copy from before it was accepted, also after a restart', async context => {
    const scene = await Scene.begin(context)
    await scene.play({ send: 'a' })
    const copy = scene.find('a')
    await scene.play({ online: true }, { accept: 'a', seq: 1 }, { restart: true })
    scene.chat.send({ text: 'b', replyTo: { id: copy.id, seq: null } })
    scene.chat.pin(copy)
    assert.deepEqual(await scene.play({ online: true }),
      [{ op: 'send', content: 'b', reply_to: 1 }, { op: 'pin', seq: 1, pinned: true }])
  })

  test('may be at a node if an earlier version has stored it', async context => {
    const scene = await Scene.begin(context)
    await scene.play({ send: 'a' })
    const [[id, { operation }]] = await scene.store.read('outbox', '', '~')
    await scene.roost.close()
    await scene.store.write([['outbox', id, { operation }]])
    assert.deepEqual(await scene.play({ restart: true }, { delete: 'a' }, { online: true }, { accept: 'a', seq: 1 }),
      [{ op: 'send', content: 'a' }, { op: 'delete', seq: 1 }])
  })

  test('uploads no file once it is deleted', async context => {
    const scene = await Scene.begin(context)
    await scene.play({ send: 'a', files }, { send: 'b', files }, { delete: 'a' }, { online: true })
    await eventually(() => scene.find('b').progress === null)
    assert.equal(scene.uploaded.length, 1)
    assert.deepEqual(scene.shown(), ['b'])
  })

  test('keeps an edit that was made during its upload, which only its replies wait for', async context => {
    const scene = await Scene.begin(context)
    let open
    scene.gate = new Promise(resolve => { open = resolve })
    const steps = [{ online: true }, { send: 'a', files }, { send: 'b', reply_to: 'a' }, { send: 'c' }]
    assert.deepEqual(await scene.play(...steps, { edit: 'a', text: 'A' }), [{ op: 'send', content: 'c' }])
    open()
    assert.deepEqual(await scene.play({}, { accept: 'a', seq: 2 }),
      [{ op: 'send', content: 'A' }, { op: 'send', content: 'b', reply_to: 2 }])
  })

  test('is dropped or rewritten in its place while slow mode holds it back', async context => {
    const scene = await Scene.begin(context)
    await scene.play({ send: 'a' }, { send: 'b' }, { send: 'c' }, { send: 'd' }, { online: true })
    const behind = ['b', 'c', 'd'].map(refuse => ({ refuse, error: { code: 'unavailable', retryable: true } }))
    await scene.play({ refuse: 'a', error: SLOW }, ...behind, { delete: 'b' }, { edit: 'a', text: 'A' }, { online: false })
    assert.deepEqual((await scene.play({ restart: true }, { delete: 'd' }, { online: true })).map(each => each.content),
      ['A', 'c'])
  })

  test('can be taken back in another tab, also after the leading one has closed', async context => {
    const scene = await Scene.begin(context, { locks: new Locks(), BroadcastChannel })
    const other = await scene.tab()
    await scene.play({ online: true }, { send: 'a' }, { send: 'b' }, { online: false }, { send: 'c' })
    const sent = other.chat.send('d')
    await until(scene.chat, ({ messages }) => messages.length === 4)
    await scene.chat.delete(scene.chat.messages[3])
    await assert.rejects(sent, { code: 'discarded' })
    await scene.roost.close()
    Object.assign(scene, other)
    const third = await scene.tab()
    await until(third.chat, ({ messages }) => messages.length === 3)
    third.chat.edit(scene.find('a', third.chat), 'A')
    third.chat.discard(scene.find('b', third.chat))
    await third.chat.delete(scene.find('c', third.chat))
    assert.deepEqual((await scene.play({ online: true })).map(({ content }) => content), ['a', 'b'])
    assert.deepEqual(await scene.play({ refuse: 'b' }, { accept: 'a', seq: 1 }), [{ op: 'edit', seq: 1, content: 'A' }])
    await until(third.chat, ({ messages }) => messages[0].seq === 1)
    assert.deepEqual(scene.shown(third.chat), ['A'])
  })
})
