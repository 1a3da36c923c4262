import assert from 'node:assert/strict'
import { File } from 'node:buffer'
import { after, afterEach, before, suite, test } from 'node:test'
import { Roost } from '../client/api/roost.js'
import { until } from './support/clients.js'
import { Cluster, skip } from './support/cluster.js'
import { Device } from './support/devices.js'

const names = users => users.map(({ username }) => username.slice(0, 3))
/** A message by its text, an event as `+bob`, `-bob` or what it changed. */
const line = item => {
  if (item.kind === 'conversation') return Object.keys(item.changed).join('&')
  if (!item.kind) return item.text
  return [...names(item.added).map(name => `+${name}`), ...names(item.removed).map(name => `-${name}`)].join('&')
}
const shows = (chat, ...expected) => until(chat, ({ timeline }) => timeline.map(line).join() === expected.join())
const texts = ({ messages }) => messages.map(({ text }) => text)

/** Whoever calls `pass` waits until `open` is called. */
function gate() {
  let reach, open
  const reached = new Promise(resolve => { reach = resolve })
  const opened = new Promise(resolve => { open = resolve })
  const pass = () => {
    reach()
    return opened
  }
  return { reached, pass, open }
}

suite('groups of a real cluster', { skip }, () => {
  let cluster
  const devices = []
  const device = async (who, fields) => {
    devices.push(await Device.of(cluster.urls, who, fields))
    return devices.at(-1)
  }
  /** Ann's group with Bob, open on both sides. */
  const group = async fields => {
    const [ann, bob] = [await device('ann', fields), await device('bob', fields)]
    const hers = await ann.roost.createGroup({ name: 'お茶', people: [bob.id] })
    return { ann, bob, hers, his: await bob.roost.open(hers.id), id: hers.id }
  }
  /** The same, with Eve added after the message 'ancient'. `chat` is her side. */
  const groupWithNewcomer = async () => {
    const { ann, hers, id } = await group()
    const eve = await device('eve')
    await hers.send('ancient')
    await hers.addPeople([eve.id])
    return { ann, eve, hers, chat: await eve.roost.open(id), id }
  }

  before(async () => { cluster = await Cluster.start(21_600, { nodes: 1, config: { partitions: 4 } }) })
  afterEach(() => Promise.all(devices.splice(0).map(({ roost }) => roost.close())))
  after(() => cluster?.stop())

  test('have links that a node turns into QR codes', async () => {
    const { roost } = await device('ann')
    const rows = await roost.qrCode('https://chat.example/#お茶')
    assert.deepEqual(rows.map(row => row.length), Array(29).fill(29))
    assert.deepEqual(rows[1].slice(0, 8), [true, false, false, false, false, false, true, false])
    await assert.rejects(roost.qrCode('a'.repeat(513)), { code: 'invalid_field' })
  })

  test('begin with a description and rules, and every member sees the description change', async () => {
    const [ann, bob] = [await device('ann'), await device('bob')]
    const hers = await ann.roost.createGroup({ name: 'News', people: [bob.id], description: 'Daily', history: 'all' })
    const his = await bob.roost.open(hers.id)
    assert.deepEqual([his.conversation.description, his.conversation.history], ['Daily', 'all'])
    await assert.rejects(his.setDescription('Mine'), { code: 'not_allowed' })
    for (const text of ['أسبوعي', null]) {
      await hers.setDescription(text)
      assert.equal(hers.conversation.description, text)
      await until(his, ({ conversation }) => conversation.description === text)
    }
  })

  test('are joined by an invite, which is seen without an account, used up and revoked', async () => {
    const { hers, id } = await group()
    const { code, link, ...invite } = await hers.invites.create({ maxUses: 1, expiresIn: 60 })
    assert.equal(link, `${cluster.urls[0]}/#invite=${code}`)
    assert.equal(invite.expiresAt - invite.createdAt, 60_000)
    const stranger = new Roost({ nodes: cluster.urls })
    assert.deepEqual(await stranger.previewInvite(code),
      { id, type: 'group', name: 'お茶', avatar: null, description: null, memberCount: 2 })
    await assert.rejects(stranger.previewInvite('a/b?ü'), { code: 'unknown_invite' })
    const [eve, dan] = [await device('eve'), await device('dan')]
    const chat = await eve.roost.acceptInvite(code)
    assert.deepEqual([chat.id, chat.conversation.canSend], [id, true])
    assert.equal(await eve.roost.acceptInvite(code), chat)
    assert.equal((await eve.roost.previewInvite(code)).id, id)
    await assert.rejects(dan.roost.previewInvite(code), { code: 'unknown_invite' })
    await assert.rejects(dan.roost.acceptInvite(code), { code: 'unknown_invite' })
    assert.deepEqual(await hers.invites.list(), [{ ...invite, uses: 1 }])
    await hers.invites.revoke(invite.id)
    assert.deepEqual(await hers.invites.list(), [])
    await assert.rejects(chat.invites.create(), { code: 'not_allowed' })
  })

  test('are found while they are open, and keep out who is banned', async () => {
    const { hers, his, id } = await group()
    const eve = await device('eve')
    await assert.rejects(eve.roost.join(id), { code: 'unknown_conversation' })
    await hers.rename('نادي الشاي')
    await hers.setRules({ visibility: 'open' })
    await until(his, ({ conversation }) => conversation.visibility === 'open')
    const { items, cursor } = await eve.roost.directory({ query: 'نادي' })
    assert.deepEqual([items.map(each => [each.id, each.memberCount]), cursor], [[[id, 2]], null])
    const chat = await eve.roost.join(id)
    await hers.ban(eve.id)
    await until(chat, ({ conversation }) => conversation.role === null)
    await assert.rejects(eve.roost.join(id), { code: 'not_allowed' })
    const [{ user, ...restriction }] = await hers.restrictions()
    assert.deepEqual([user.id, restriction], [eve.id, { banned: true, silencedUntil: null }])
    await hers.unban(eve.id)
    assert.equal((await eve.roost.join(id)).conversation.canSend, true)
  })

  test('silence a member until that is lifted, or its time is over', async () => {
    const { ann, bob, hers, his } = await group()
    await hers.silence(bob.id)
    await until(his, ({ conversation }) => conversation.silencedUntil === Infinity && !conversation.canSend)
    await assert.rejects(his.send('psst'), { code: 'not_allowed' })
    assert.equal((await hers.restrictions())[0].silencedUntil, Infinity)
    await hers.silence(bob.id, false)
    await until(his, ({ conversation }) => conversation.canSend)
    const end = ann.roost.now() + 3_600_000
    await hers.silence(bob.id, end)
    await until(his, ({ conversation }) => conversation.silencedUntil === end)
    await bob.keeps(`"silenced_until":${end / 1_000}`)
    await bob.restart({ isOffline: true, ahead: 3_599_500 })
    await until(await bob.roost.open(hers.id), ({ conversation }) => conversation.canSend && !conversation.silencedUntil)
  })

  test('hold back a second message in slow mode, and nothing else', async () => {
    const { ann, bob, hers, his } = await group()
    await hers.setRules({ slowSeconds: 3_600 })
    const first = await his.send('one')
    const sent = [his.send('two'), his.send('oops'), his.send('three')]
    await until(his, ({ messages }) => messages[1].waiting)
    const [, { state, waiting }, oops] = his.messages
    assert.deepEqual([state, waiting.reason], ['sending', 'slow_mode'])
    assert.ok(Math.abs(waiting.until - first.sentAt - 3_600_000) < 60_000)
    await (await bob.roost.openDirect(ann.id)).send('elsewhere')
    await his.edit(first, 'One')
    his.discard(oops)
    await hers.setRules({ slowSeconds: 0 })
    await Promise.allSettled(sent)
    await shows(hers, 'One', 'two', 'three')
    his.send('four')
    assert.equal(his.messages.at(-1).waiting, null)
  })

  test('show their events to those who ask: live, page by page and without a connection', async () => {
    const { ann, bob, hers, his, id } = await group({ events: true })
    const [eve, plain] = [await device('eve'), await device(bob, { events: false })]
    await hers.send('one')
    await hers.addPeople([eve.id])
    await hers.setRules({ slowSeconds: 5 })
    await hers.send('two')
    await hers.removePerson(eve.id)
    await hers.setTtl(600)
    const all = ['one', '+eve', 'slowSeconds', 'two', '-eve', 'ttl']
    await Promise.all([shows(hers, ...all), shows(his, ...all), shows(await plain.roost.open(id), 'one', 'two')])
    assert.deepEqual([texts(his), his.conversation.unread], [['one', 'two'], 2])
    assert.deepEqual([his.timeline[2].sender.id, his.timeline[2].changed], [ann.id, { slowSeconds: 5 }])
    await bob.keepsMessage('"ttl":600')
    await bob.restart({ isOffline: true })
    await shows(await bob.roost.open(id), ...all)
    await bob.restart({ events: false })
    await shows(await bob.roost.open(id), 'one', 'two')
    await ann.dropMessages('"ttl":600')
    const paged = await ann.roost.open(id, { history: 2 })
    await shows(paged, '-eve', 'ttl')
    await paged.loadOlder()
    await shows(paged, ...all)
    assert.equal(paged.hasOlder, false)
  })

  test('give a newcomer the past, and take it back: from open chats and from stores', async () => {
    const { hers, id } = await group()
    const eve = await device('eve')
    const old = await hers.send('ancient')
    await hers.addPeople([eve.id])
    await hers.send({ text: 'recent', replyTo: old })
    const chat = await eve.roost.open(id)
    await shows(chat, 'recent')
    await hers.setRules({ history: 'all' })
    await shows(chat, 'ancient', 'recent')
    assert.deepEqual([chat.messages[1].replyTo.message.text, chat.conversation.unread], ['ancient', 1])
    const away = await device(eve)
    await shows(await away.roost.open(id), 'ancient', 'recent')
    await away.keepsMessage('ancient')
    await away.roost.close()
    await hers.setRules({ history: 'joined' })
    await shows(chat, 'recent')
    assert.equal(chat.messages[0].replyTo.message, null)
    await away.restart()
    await shows(await away.roost.open(id), 'recent')
    await away.forgets('ancient')
  })

  test('keep the past that an open chat was given, for a time without a connection', async () => {
    const { hers, id } = await group()
    const eve = await device('eve')
    await hers.send('ancient')
    await hers.addPeople([eve.id])
    await hers.send('recent')
    const chat = await shows(await eve.roost.open(id), 'recent')
    await hers.setRules({ history: 'all' })
    await shows(chat, 'ancient', 'recent')
    await hers.send('later')
    for (const text of ['later', 'ancient']) await eve.keepsMessage(text)
    await eve.restart({ isOffline: true })
    assert.deepEqual(texts(await eve.roost.open(id)), ['ancient', 'recent', 'later'])
  })

  test('keep the past that was loaded while the message behind it was not stored yet', async () => {
    const { bob, hers, id } = await group()
    await hers.send('ancient')
    await bob.dropMessages('ancient')
    const listener = gate()
    bob.roost.on('message', listener.pass)
    await hers.send('recent')
    await listener.reached
    await shows(await bob.roost.open(id), 'ancient', 'recent')
    listener.open()
    await bob.keepsMessage('ancient')
  })

  test('keep nothing of a past that was taken back while it was on its way', async () => {
    const { ann, eve, hers, chat, id } = await groupWithNewcomer()
    const answer = gate()
    eve.answer = async (url, response) => {
      if (url.includes(id) && (await response.clone().text()).includes('ancient')) await answer.pass()
      return response
    }
    await hers.setRules({ history: 'all' })
    await Promise.all([answer.reached, until(chat, ({ conversation }) => conversation.history === 'all')])
    await hers.setRules({ history: 'joined' })
    await until(chat, ({ conversation }) => conversation.history === 'joined')
    answer.open()
    await (await ann.roost.openDirect(eve.id)).send('elsewhere')
    await eve.keepsMessage('elsewhere')
    await shows(chat)
    await eve.forgets('ancient')
  })

  test('keep nothing of a past that was both given and taken back while a page was on its way', async () => {
    const { ann, eve, hers, chat, id } = await groupWithNewcomer()
    const answer = gate()
    const setHistory = async history => {
      await hers.setRules({ history })
      await until(chat, ({ conversation }) => conversation.history === history)
    }
    // The first page that is asked for without the past is answered as if the node had read it with the past.
    let past
    eve.answer = async (url, response) => {
      if (!url.includes(`${id}/messages`)) return response
      if ((await response.clone().text()).includes('ancient')) return (past = response).clone()
      if (!past) return response
      eve.answer = (_, later) => later
      await answer.pass()
      return past
    }
    await setHistory('all')
    await shows(chat, 'ancient')
    await Promise.all([setHistory('joined'), answer.reached])
    await setHistory('all')
    await setHistory('joined')
    answer.open()
    await shows(chat)
    await (await ann.roost.openDirect(eve.id)).send('elsewhere')
    await eve.keepsMessage('elsewhere')
    await eve.forgets('ancient')
  })

  test('leave no hole for a member who returns', async () => {
    const { bob, hers, his, id } = await group()
    await hers.setRules({ history: 'all' })
    await hers.send('before')
    const away = await device(bob)
    await shows(await away.roost.open(id), 'before')
    await away.keepsMessage('before')
    await away.roost.close()
    await hers.removePerson(bob.id)
    await hers.send('meanwhile')
    await hers.addPeople([bob.id])
    await hers.send('after')
    await shows(his, 'before', 'meanwhile', 'after')
    await away.restart()
    await away.keepsMessage('after')
    await shows(await away.roost.open(id), 'before', 'meanwhile', 'after')
  })

  test('list their pinned messages and files, and forward a voice note', async () => {
    const { bob, hers, his } = await group()
    const blob = new File(['la la'], 'voice.webm', { type: 'audio/webm;codecs=opus' })
    await hers.send({ text: 'listen', files: [{ blob, duration: 1.5, waveform: [0, 1_024] }], mentions: [bob.id] })
    for (const text of ['one', 'two']) await hers.pin(await hers.send(text))
    const first = await his.pinned({ limit: 1 })
    const rest = await his.pinned({ cursor: first.cursor })
    assert.deepEqual([texts(first), texts(rest), rest.cursor], [['two'], ['one'], null])
    const eve = await device('eve')
    const { id } = await eve.roost.openDirect(bob.id)
    const { messages: [note, ...others] } = await his.withFiles()
    assert.deepEqual([others, note.forwarded, (await bob.roost.forward(note, id)).forwarded], [[], false, true])
    const { messages: [copy] } = await shows(await eve.roost.open(id), 'listen')
    const [file] = copy.attachments
    assert.deepEqual([copy.forwarded, copy.mentions, file.duration, file.waveform], [true, [], 1.5, [0, 1_024]])
    assert.equal(await (await fetch(await eve.roost.fileURL(file))).text(), 'la la')
  })

  test('list the messages that mention the user, and who pinned what', async () => {
    const { bob, hers, his } = await group()
    const first = await hers.send({ text: 'you', mentions: [bob.id] })
    await hers.send('nobody')
    await hers.send({ text: 'everybody', mentions: ['all'] })
    assert.deepEqual([texts(await his.mentions()), texts(await hers.mentions())], [['everybody', 'you'], []])
    const oldest = await his.mentions({ after: 0, limit: 1 })
    const rest = await his.mentions({ after: 0, cursor: oldest.cursor })
    assert.deepEqual([texts(oldest), texts(rest), rest.cursor], [['you'], ['everybody'], null])

    await bob.roost.block(first.sender.id)
    assert.deepEqual(await his.mentions({ limit: 1 }), { messages: [], cursor: null })
    await bob.roost.unblock(first.sender.id)

    await hers.send({ text: 'aside', thread: first.seq, mentions: [bob.id] })
    assert.deepEqual(texts(await (await his.thread(first.seq)).mentions()), ['aside'])
    assert.deepEqual(texts(await his.mentions({ limit: 1 })), ['aside'])

    await shows(his, 'you', 'nobody', 'everybody', 'aside')
    const told = new Promise(resolve => bob.roost.on('pinned', resolve))
    await hers.pin(first)
    assert.deepEqual(await told, { conversationId: hers.id, seq: first.seq, pinned: true })
    await his.pin(first, false)
    const { changes } = await hers.pinChanges()
    assert.deepEqual(changes.map(each => [each.sender.id, each.target, each.pinned]), [[bob.id, first.seq, false]])
  })

  test('have photos, as people do', async () => {
    const { ann, hers } = await group()
    const eve = await device('eve')
    const seen = async avatar => (await fetch(await eve.roost.avatarURL(avatar))).text()
    await hers.setAvatar(new Blob(['teapot'], { type: 'image/png' }))
    assert.equal(await seen(hers.conversation.avatar), 'teapot')
    await ann.roost.updateProfile({ avatar: new Blob(['smile'], { type: 'image/jpeg' }) })
    assert.equal(await seen((await ann.roost.updateProfile({ name: 'Ann' })).avatar), 'smile')
    await assert.rejects(hers.setAvatar(new Blob(['text'], { type: 'text/plain' })), { status: 400 })
    assert.deepEqual([await eve.roost.avatarURL('🫖'), await eve.roost.avatarURL(null)], [null, null])
    await assert.rejects(eve.roost.avatarURL('upload:../me'), { name: 'RoostError' })
  })
})

test('an operator\'s invite admits to a closed cluster', { skip }, async t => {
  const cluster = await Cluster.start(21_610, { nodes: 1, config: { partitions: 2, auth: { registration: 'closed' } } })
  t.after(() => cluster.stop())
  const { code } = await (await fetch(`${cluster.adminURLs[0]}/admin/invites`, { method: 'POST' })).json()
  const roost = new Roost({ nodes: cluster.urls })
  const register = options => roost.register('ann', 'correct horse battery', options)
  assert.equal(await roost.previewInvite(code), null)
  await assert.rejects(register(), { code: 'registration_closed' })
  await assert.rejects(register({ invite: 'A'.repeat(22) }), { code: 'unknown_invite' })
  assert.equal((await register({ invite: code })).username, 'ann')
})
