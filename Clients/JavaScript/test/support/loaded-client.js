import { memoryStore } from '../../client/store/memory-store.js'
import { Roost } from '../../client/api/roost.js'
import { FakeCluster } from './fake-cluster.js'

/** A fake cluster whose own work does not grow with its log. A page of history shows no changes. */
class PlainCluster extends FakeCluster {
  answer(me, method, resource, id, part, query, body) {
    if (part !== 'threads') return super.answer(me, method, resource, id, part, query, body)
    const { log } = this.conversations.get(id)
    const replies = { count: log.length - 1, last_seq: log.length, last_at: log[0].sent_at, user_ids: [me] }
    return { root: { ...this.current(null, log[0]), replies }, following: true, unread: 0, read_seq: this.readSeq }
  }

  told({ log, ...conversation }, me) {
    const told = super.told({ ...conversation, log: [] }, me)
    return { ...told, last_seq: log.length, revision: log.length, read_seq: this.readSeq, thread_unread: 0 }
  }

  history({ log }, query) {
    if (query.has('seqs')) return query.get('seqs').split(',').map(seq => this.current(null, log[seq - 1]))
    const end = query.get('before') ? Number(query.get('before')) - 1 : log.length
    const start = Math.max(query.has('thread') ? 1 : 0, end - Number(query.get('size')))
    return log.slice(start, end).map(entry => this.current(null, entry)).reverse()
  }

  current(_log, { op: _op, ...message }) {
    return { ...message, revision: message.seq }
  }
}

/** Ann's client, with many conversations and an open chat or thread of many messages, of which a third are replies. */
export class LoadedClient {
  static async open({ messages, conversations, isThread = false }) {
    const client = new LoadedClient()
    const cluster = client.cluster = new PlainCluster({ speed: 1 })
    const [ann, bob] = [cluster.user('ann'), cluster.user('bob')]
    for (let index = 0; index < conversations; index++) cluster.conversation(`c${index}`, [ann.id, bob.id])
    Object.assign(client, { bob, isThread, log: cluster.conversations.get('c0').log })
    for (let index = 0; index < messages; index++) {
      client.append({ sender_id: index % 2 ? ann.id : bob.id, ...(index % 3 === 2 && { reply_to: index }) })
    }
    cluster.readSeq = messages
    cluster.cursors.set(`${ann.id}/one/c0`, messages)
    const options = { ...ann.options, store: memoryStore(), events: true, threads: true, notices: true }
    client.roost = new Roost(options, cluster.world())
    await client.roost.connect()
    while (client.roost.status !== 'online') await client.settle()
    const chat = await client.roost.open('c0', { history: isThread ? 1 : messages })
    client.list = isThread ? await chat.thread(1, { history: messages }) : chat
    client.session = [...cluster.sessions][0]
    // The fake would look through all conversations after each operation.
    client.session.catchUp = () => {}
    client.tell({ op: 'receipts', marks: [{ user_id: bob.id, delivered: messages, read: messages }] })
    await client.settle()
    if (client.list.messages.length < messages - 1) throw new Error(`only ${client.list.messages.length} are loaded`)
    return client
  }

  #frames = 0

  /** Adds a message to the log, and returns it. */
  append(fields) {
    const seq = this.log.length + 1
    const place = this.isThread && seq > 1 && { thread: 1, reply_to: 1 }
    const common = { id: `m${seq}`, conversation_id: 'c0', seq, revision: seq, type: 'text', content: 'tea' }
    this.log.push({ op: 'message', ...common, sent_at: Date.now() / 1_000, ...place, ...fields })
    return this.log.at(-1)
  }

  tell(frame) {
    const isCounted = ['message', 'updated'].includes(frame.op)
    this.session.tell({ conversation_id: 'c0', ...frame, ...(isCounted && { n: ++this.#frames }) })
  }

  /** Lets all frames arrive, and reads the snapshots after each turn, as a page would. */
  async settle() {
    for (let turn = 0; turn < 6; turn++) {
      this.list?.getSnapshot()
      this.roost.conversations().getSnapshot()
      await new Promise(setImmediate)
    }
  }

  close() { return this.roost.close() }
}

async function receive(client) {
  const { seq, sent_at: last_at } = client.append({ sender_id: client.bob.id })
  client.tell(client.log.at(-1))
  client.tell({ op: 'notice', seq })
  const replies = { count: seq - 1, last_seq: seq, last_at, user_ids: [client.bob.id] }
  if (client.isThread) client.tell({ op: 'updated', message: { ...client.log[0], revision: seq, replies } })
  await client.settle()
}

const perform = (client, answer) => Promise.all([answer, client.settle()])
const middle = ({ list: { messages } }) => messages[(messages.length >> 2) * 2 + 1]

export const OPERATIONS = {
  async 'sending, with its receipts'(client) {
    const [{ seq }] = await perform(client, client.list.send('more tea'))
    client.tell({ op: 'receipts', marks: [{ user_id: client.bob.id, delivered: seq, read: seq }] })
    await client.settle()
  },
  receiving: receive,
  reacting: client => perform(client, client.list.react(middle(client), '👍')),
  editing: client => perform(client, client.list.edit(middle(client), `tea ${client.log.length}`)),
  async 'receiving and marking read'(client) {
    await receive(client)
    await perform(client, client.list.markRead(client.list.messages.at(-1)))
    const seq = client.log.length
    client.tell({ op: 'conversation', conversation: { id: 'c0', revision: seq, last_seq: seq, read_seq: seq } })
    await client.settle()
  },
}
