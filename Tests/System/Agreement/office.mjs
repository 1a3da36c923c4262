import { randomUUID } from 'node:crypto'
import { Actor } from './actor.mjs'
import { PASSWORD } from './user.mjs'

/** Sets up the team of a new cluster, and resolves with an API key. */
export async function setUpTeam(url, adminURL) {
  const operator = new Actor(adminURL, new Set())
  const founder = new Actor(url, new Set(), { username: 'founder' })
  await operator.call('POST /admin/users', { username: 'founder', password: PASSWORD, role: 'admin' })
  await operator.call('POST /admin/team', { name: 'Acme', username: 'founder' })
  await (await founder.logIn()).call('PUT /api/team', { registration: 'open', members_erase: true })
  return (await operator.call('POST /admin/apikeys', { name: randomUUID(), scope: 'admin' })).key
}

/**
 * The people and conversations of one seed that the changes act on. Ann is an admin of the team and owns the groups.
 * Bob is the one to whom most things happen. The `hall` is a group of everybody.
 */
export class Office {
  /** The requests and frames that the actors have made. */
  played = new Set()
  /** What reports call a person or a conversation, by its id. */
  names = new Map()
  /** Each of these returns what is still missing after the changes. */
  expectations = []
  /** The ids of those who hide their receipts. */
  hidingReceipts = []
  #actors = []
  #rooms = []
  #count = 0

  constructor({ url, adminURL, apiKey }, random) {
    this.url = url
    this.random = random
    this.operator = new Actor(adminURL, this.played)
    this.backEnd = this.actor({ token: apiKey })
    this.stranger = this.actor()
  }

  /** @param users Ann, Bob and Cy, who have the devices */
  async open(users) {
    for (const [name, { username }] of Object.entries(users)) this[name] = await this.actor({ username }).logIn()
    await this.operator.call(`PUT /admin/users/${this.ann.id}/role`, { role: 'admin' })
    // After some histories, Ann could not add them to a group.
    for (const each of [this.bob, this.cy]) await each.call(`DELETE /api/blocks/${this.ann.id}`)
    this.hall = await this.group('hall', [this.bob, this.cy])
    this.dee = await this.colleague('dee')
    for (const name of ['room', 'lab', 'lounge']) this.#rooms.push(await this.group(name, [this.bob, this.dee]))
    for (const each of [this.ann, this.cy, this.dee]) await this.message(each, this.hall)
  }

  async logInAgain() { for (const each of [this.ann, this.bob, this.cy, this.dee]) await each.logIn() }

  close() { return Promise.allSettled(this.#actors.map(actor => actor.disconnect())) }

  actor(fields) {
    const actor = new Actor(this.url, this.played, fields)
    this.#actors.push(actor)
    return actor
  }

  /** A text that no other change of this seed uses. */
  text(word = 'text') { return `${word} ${++this.#count}` }

  username(name) { return `${name}-${randomUUID().slice(0, 13)}` }

  pick(values) { return values[Math.floor(this.random() * values.length)] }

  /** One of the groups of Ann, Bob and Dee that many changes share. */
  room() { return this.pick(this.#rooms) }

  /** A new account that is in no conversation. */
  async outsider(name) {
    const username = this.username(name)
    await this.operator.call('POST /admin/users', { username, password: PASSWORD })
    const person = await this.actor({ username }).logIn()
    this.names.set(person.id, name)
    return person
  }

  /** A new account in the hall. */
  async colleague(name) {
    const person = await this.outsider(name)
    await this.members(this.ann, this.hall, 'add', person)
    return person
  }

  /** A new account that has written to Bob, so that he sees its presence. */
  async contact(name) {
    const person = await this.outsider(name)
    const message = { id: randomUUID(), as: person.id, to_user: this.bob.id, content: this.text() }
    const { conversation_id: chat } = await this.backEnd.call('POST /api/server/messages', message)
    this.names.set(chat, `chat-of-${name}`)
    return person
  }

  async group(name, members, { owner = this.ann, ...fields } = {}) {
    const id = randomUUID()
    this.names.set(id, name)
    const group = { id, type: 'group', name, user_ids: members.map(member => member.id), ...fields }
    await owner.call('POST /api/conversations', group)
    return id
  }

  members(actor, chat, action, person, fields) {
    const path = `/${actor === this.operator ? 'admin' : 'api'}/conversations/${chat}/members`
    return actor.call(`POST ${path}`, { action, user_ids: [person.id], ...fields })
  }

  /** Sends in somebody's name, and resolves with the fields by which a frame names the message. */
  async message(sender, chat = this.room(), fields = {}) {
    const message = { id: randomUUID(), as: sender.id, conversation_id: chat, content: this.text(), ...fields }
    const { seq } = await this.backEnd.call('POST /api/server/messages', message)
    return { conversation_id: chat, seq }
  }

  async upload(actor) {
    const { file_id: id, upload } = await actor.call('POST /api/files', { name: 'a.png', type: 'image/png', size: 4 })
    const { pathname, search } = new URL(upload.url)
    await this.stranger.call(`PUT ${pathname}${search}`, 'four', upload.headers)
    return id
  }
}
