import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { Roost } from '../client/api/roost.js'
import { until } from './support/clients.js'
import { FakeCluster } from './support/fake-cluster.js'
import { seeded } from './support/seeded.js'

const SEEDS = Number(process.env.SEEDS ?? 10)
const SAID = 30

/** Three people talk in two groups while sockets break, frames get lost and nodes refuse. */
async function talk(seed) {
  const random = seeded(seed)
  const [cuts, refusals] = [random() * 0.02, random() * 0.1]
  const cluster = new FakeCluster({ speed: 200 })
  const people = ['ann', 'bob', 'eve'].map(name => cluster.user(name))
  const groups = ['tea', 'milk'].map(id => cluster.conversation(id, people.map(({ id }) => id)))
  cluster.cut = () => random() < cuts
  cluster.refuse = () => (random() < refusals ? { code: 'unavailable', detail: '', retryable: true, retry_after_ms: 250 } : null)
  const clients = people.map(({ options }) => new Roost(options, cluster.world({ random })))
  const heard = clients.map(client => {
    const messages = []
    client.on('message', ({ conversationId, text }) => { messages.push(`${conversationId} ${text}`) })
    return messages
  })
  await Promise.all(clients.map(client => client.connect()))
  const chats = await Promise.all(clients.flatMap(client => groups.map(id => client.open(id))))
  const sent = []
  for (let count = 0; count < SAID; count++) {
    for (const chat of chats) sent.push(chat.send(`${chat.conversation.id} ${count}`))
    if (random() < 0.5) await new Promise(resolve => setTimeout(resolve, random() * 4))
  }
  await Promise.all(sent)
  const total = 3 * SAID
  await Promise.all(chats.map(chat => until(chat, ({ messages }) => messages.length >= total && messages.every(({ seq }) => seq))))
  await Promise.all(heard.map((messages, index) => until(clients[index].conversations(), () => messages.length >= 4 * SAID)))
  cluster.cut = () => false
  await Promise.all(clients.map(client => client.close()))
  return { cluster, groups, chats, heard }
}

suite('whatever breaks', () => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    test(`each message arrives once and in order (seed ${seed})`, async () => {
      const { cluster, groups, chats, heard } = await talk(seed)
      for (const group of groups) {
        const { log } = cluster.conversations.get(group)
        const order = log.map(({ id }) => id)
        for (const chat of chats.filter(({ id }) => id === group)) assert.deepEqual(chat.messages.map(({ id }) => id), order)
        for (const sender of new Set(log.map(({ sender_id }) => sender_id))) {
          const said = log.filter(({ sender_id }) => sender_id === sender).map(({ content }) => content)
          assert.deepEqual(said, Array.from({ length: SAID }, (_, count) => `${group} ${count}`), 'in the order of sending')
        }
      }
      for (const messages of heard) assert.equal(messages.length, 4 * SAID, 'those of the others, each once')
    })
  }
})
