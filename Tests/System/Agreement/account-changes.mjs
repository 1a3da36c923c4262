// The changes of accounts, presence and the team. `changes.mjs` describes the form of an entry.

import { createHmac } from 'node:crypto'
import { nextCode } from '../../../Clients/JavaScript/test/support/teams.js'
import { ISSUER } from './cluster.mjs'
import { PASSWORD } from './user.mjs'

const inAnHour = () => Math.floor(Date.now() / 1_000) + 3_600
const EVERY_DAY = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun']

/** A change of a new colleague's account, which may sign them out. */
const ofColleague = change => async (o, name) => {
  const person = await o.colleague(name)
  return () => change(o, person)
}

/** A change of somebody whose presence Bob sees. */
const ofContact = (change, prepare = () => {}) => async (o, name) => {
  const person = await o.contact(name)
  await prepare(person)
  return () => change(o, person)
}

async function comeAndGo(person) {
  await person.connect()
  await person.disconnect()
}

async function addFactor(person) {
  const { uri } = await person.call('POST /api/me/totp', { password: PASSWORD })
  return await person.call('PUT /api/me/totp', { code: nextCode(new URL(uri).searchParams.get('secret')) })
}

/** Resolves when the person at the path is out of all groups. The node waits a few seconds before each `removing`. */
async function remove(actor, path) {
  const { status } = await actor.call(`POST ${path}/removal`) ?? {}
  if (status === 'removing') await remove(actor, path)
}

/** A new account that alone has not received Bob's last message in a group. */
async function laggard(o, name) {
  const person = await o.outsider(name)
  const group = await o.group(name, [o.bob, person], { owner: o.dee })
  await o.dee.tell({ op: 'read', ...await o.message(o.bob, group) })
  return person
}

/** A user of the identity provider, who is in a group with Bob. */
async function providersUser(o, name) {
  const subject = o.username(name)
  const encode = value => Buffer.from(JSON.stringify(value)).toString('base64url')
  const claims = { iss: ISSUER.issuer, aud: ISSUER.audience, sub: subject, exp: inAnHour() }
  const signed = `${encode({ alg: 'HS256' })}.${encode(claims)}`
  const token = `${signed}.${createHmac('sha256', ISSUER.secret).update(signed).digest('base64url')}`
  const person = o.actor({ token, username: `${ISSUER.name}:${subject}` })
  person.id = (await person.call('GET /api/me')).user_id
  o.names.set(person.id, name)
  await o.members(o.ann, o.hall, 'add', person)
  return person
}

/**
 * These are made first, while a frozen node still counts as a leader. They are made again after a restore, when devices
 * may hold newer revisions of the same profiles.
 */
export const PROFILE_CHANGES = {
  'Bob changes his name': o => () => o.bob.call('PUT /api/me', { name: o.text('Bob'), about: o.text() }),
  'Ann sets a status': o => () => o.ann.call('PUT /api/me', { status: { emoji: '🌴', text: o.text() } }),
  'Dee gets a photo': o => async () => o.dee.call('PUT /api/me', { avatar: `upload:${await o.upload(o.dee)}` }),
  'a back end renames Cy': o => () => o.backEnd.call(`PUT /api/server/users/${o.cy.id}`, { name: o.text('Cy') }),
  'renamed': ofContact((o, person) => person.call('PUT /api/me', { name: o.text('Name') })),
  'away': ofContact((o, person) => person.call('PUT /api/me', { status: { text: o.text() } })),
  'made a guest': ofContact((o, { id }) => o.ann.call(`PUT /api/team/people/${id}`, { guest: true })),
  'made a bot': ofContact((o, { id }) => o.operator.call(`PUT /admin/users/${id}/bot`, { bot: true })),
}

export const ACCOUNT_CHANGES = {
  'Bob chooses mentions': o => () => o.bob.call('PUT /api/me', { notify: 'mentions' }),
  'Bob changes his meta': o => () => o.bob.call('PUT /api/me', { meta: { theme: o.text() } }),
  'Bob or Cy hides receipts': o => {
    // Bob seldom hides them, because he then sees nobody's read marks.
    const person = o.pick([o.bob, o.cy, o.cy, o.cy])
    return () => {
      o.hidingReceipts.push(person.id)
      return person.call('PUT /api/me', { hide_receipts: true })
    }
  },
  'Bob pauses notifications': o => () => o.bob.call('PUT /api/me', { quiet_until: inAnHour() }),
  'Ann gets quiet hours': o => {
    // The range begins in six hours, so it neither begins nor ends during a comparison.
    const hour = later => `${String((new Date().getUTCHours() + later) % 24).padStart(2, '0')}:00`
    const ranges = [{ days: EVERY_DAY, from: hour(6), to: hour(8) }]
    return () => o.ann.call('PUT /api/me', { quiet_hours: { zone: 'UTC', ranges } })
  },
  'Bob hides when he was seen': o => () => o.bob.call('PUT /api/settings', { hide_last_seen: true }),
  'Cy restricts who may write': o => () => o.cy.call('POST /api/settings', { reachable_by: 'contacts' }),
  'Bob is promoted': o => () => o.operator.call(`PUT /admin/users/${o.bob.id}/role`, { role: 'admin' }),
  'Bob is marked as public': o => () => o.operator.call(`PUT /admin/users/${o.bob.id}/public`, { public: true }),
  'Bob is given a reset link': o => () => o.operator.call(`POST /admin/users/${o.bob.id}/reset-link`),
  'Cy is given a reset link': o => () => o.ann.call(`POST /api/team/people/${o.cy.id}/reset-link`),
  'Cy becomes a guest': o => () => o.ann.call(`PUT /api/team/people/${o.cy.id}`, { guest: true }),
  'Bob blocks': ofContact((o, { id }) => o.bob.call(`PUT /api/blocks/${id}`), comeAndGo),
  'Bob unblocks': async (o, name) => {
    const { id } = await o.contact(name)
    await o.bob.call(`PUT /api/blocks/${id}`)
    return () => o.bob.call(`DELETE /api/blocks/${id}`)
  },
  'Bob removes a device': async o => {
    const device = await o.actor({ username: o.bob.username }).logIn({ device_id: 'old' })
    await device.connect('', 'old')
    return () => o.bob.call('DELETE /api/devices/old')
  },
  'Bob renews a token': o => () => o.bob.call('POST /api/token'),
  'a back end gets a token': o => () => o.backEnd.call('POST /api/server/tokens', { user: o.bob.id }),
  'Bob lets an agent in': o => () => o.bob.call('POST /api/me/tokens', { name: o.text('agent') }),
  'agents are shut out': async o => {
    const create = () => o.bob.call('POST /api/me/tokens', { name: o.text('agent') })
    const [own, other] = [await create(), await create()]
    return () => Promise.all([
      o.bob.call(`DELETE /api/me/tokens/${own.id}`),
      o.operator.call(`DELETE /admin/users/${o.bob.id}/tokens/${other.id}`),
    ])
  },

  'disabled by an admin': ofColleague((o, { id }) => o.ann.call(`PUT /api/team/people/${id}`, { disabled: true })),
  'disabled': ofContact((o, { id }) => o.operator.call(`POST /admin/users/${id}/disable`), each => each.connect()),
  'enabled': async (o, name) => {
    const { id } = await o.colleague(name)
    await o.operator.call(`POST /admin/users/${id}/disable`)
    return () => o.operator.call(`POST /admin/users/${id}/enable`)
  },
  'no longer holds back a tick': async (o, name) => {
    const { id } = await laggard(o, name)
    return () => o.operator.call(`POST /admin/users/${id}/disable`)
  },
  'holds back a tick again': async (o, name) => {
    const { id } = await laggard(o, name)
    await o.operator.call(`POST /admin/users/${id}/disable`)
    return () => o.operator.call(`POST /admin/users/${id}/enable`)
  },
  'removed by an admin': async (o, name) => {
    const person = await o.colleague(name)
    const group = await o.group('handed over', [o.bob], { owner: person })
    await person.call(`POST /api/conversations/${group}/incoming-hooks`, { name: o.text('Hook') })
    await o.message(person, group)
    return () => remove(o.ann, `/api/team/people/${person.id}`)
  },
  'removed': ofContact((o, { id }) => remove(o.operator, `/admin/users/${id}`), each => each.connect()),
  'Bob is named the owner': async (o, name) => {
    const person = await o.outsider(name)
    // Ann does not inherit a private group by her own action.
    const group = await o.group('ownerless', [o.ann], { owner: person })
    await remove(o.ann, `/api/team/people/${person.id}`)
    await o.members(o.operator, group, 'add', o.bob)
    return () => o.ann.call(`PUT /api/team/ownerless/${group}`, { owner: o.bob.id })
  },
  'deleted by themselves': ofContact((_, person) =>
    person.call('DELETE /api/me', { password: PASSWORD, messages: 'remove' })),
  'deleted': async (o, name) => {
    const person = await o.colleague(name)
    await o.message(person, await o.group('inherited', [o.bob], { owner: person }))
    return () => o.operator.call(`DELETE /admin/users/${person.id}`)
  },
  'renamed after leaving': async (o, name) => {
    const person = await o.colleague(name)
    await o.message(person, o.hall)
    await o.members(person, o.hall, 'remove', person)
    return () => person.call('PUT /api/me', { name: o.text('Former') })
  },
  'signed out in every way': ofColleague(async (o, person) => {
    await person.call('POST /api/logout')
    await (await person.logIn()).call('PUT /api/me/password', { old: PASSWORD, new: PASSWORD })
    await o.operator.call(`POST /admin/users/${person.id}/password`, { password: PASSWORD })
    await o.backEnd.call(`POST /admin/users/${person.id}/password`, { password: PASSWORD })
    const { code } = await o.operator.call(`POST /admin/users/${person.id}/reset-link`)
    await o.stranger.call('POST /api/password-reset', { code, password: PASSWORD })
  }),
  'given a factor': ofColleague((_, person) => addFactor(person)),
  'rid of a factor': async (o, name) => {
    const people = [await o.outsider(name), await o.outsider(name)]
    const [{ recovery_codes: [code] }] = await Promise.all(people.map(addFactor))
    return () => Promise.all([
      people[0].call('DELETE /api/me/totp', { password: PASSWORD, code }),
      o.operator.call(`DELETE /admin/users/${people[1].id}/totp`),
    ])
  },
  'linked': async (o, name) => {
    const [{ id }, { username }] = [await o.outsider(name), await providersUser(o, 'replaced')]
    return () => o.operator.call(`PUT /admin/users/${id}/link`, { to: username })
  },
  'unlinked': async (o, name) => {
    const [{ id }, { username }] = [await o.outsider(name), await providersUser(o, 'back again')]
    await o.operator.call(`PUT /admin/users/${id}/link`, { to: username })
    return () => o.operator.call(`DELETE /admin/users/${id}/link`)
  },
  'readmitted': async (o, name) => {
    const { id, username } = await providersUser(o, name)
    await o.operator.call(`DELETE /admin/users/${id}`)
    return () => o.operator.call('POST /admin/readmissions', { username })
  },

  'comes online': ofContact((_, person) => person.connect()),
  'is logged out': ofContact((o, { id }) => o.operator.call(`POST /admin/users/${id}/logout`), each => each.connect()),
  'turns quiet': ofContact((_, person) => person.call('PUT /api/me', { quiet_until: inAnHour() }), comeAndGo),
  'hides last seen': ofContact((_, person) => person.call('PUT /api/settings', { hide_last_seen: true }), comeAndGo),
  'blocks Bob': ofContact((o, person) => person.call(`PUT /api/blocks/${o.bob.id}`), each => each.connect()),
  'writes for the first time': async (o, name) => {
    const person = await o.colleague(name)
    await person.connect()
    return () => person.ask({ op: 'send', conversation_id: o.hall, content: o.text() })
  },
  'leaves while online': async (o, name) => {
    const person = await o.colleague(name)
    await person.ask({ op: 'send', conversation_id: o.hall, content: o.text() })
    return () => o.members(person, o.hall, 'remove', person)
  },

  'the team is renamed': o => () => o.ann.call('PUT /api/team', { name: o.text('Team'), members_invite: true }),
  'the team gets an admin': ofColleague((o, { username }) => o.operator.call('POST /admin/team', { username })),
  'somebody signs up': o => async () => {
    const { code } = await o.ann.call('POST /api/team/invites', { conversation_ids: [o.hall] })
    await o.stranger.call('POST /api/register', { username: o.username('invited'), password: PASSWORD, invite: code })
  },
  'an account is created': o => () => o.outsider('created'),
  'sign-up links are revoked': o => async () => {
    await o.ann.call(`DELETE /api/team/invites/${(await o.ann.call('POST /api/team/invites')).id}`)
    await o.operator.call(`DELETE /admin/invites/${(await o.operator.call('POST /admin/invites')).id}`)
  },
}
