// The changes of conversations and their members. `changes.mjs` describes the form of an entry.

const six = make => Promise.all([1, 2, 3, 4, 5, 6].map(make))

/** A change of a new group of Ann, Bob and Dee, in which Dee has written. */
const ofGroup = (change, fields) => async (o, name) => {
  const id = await o.group(name, [o.bob, o.dee], fields)
  await o.message(o.dee, id)
  return () => change(o, id)
}

/** A change of one of the groups that many changes share. */
const ofRoom = change => o => {
  const id = o.room()
  return () => change(o, id)
}

/** A change of a new member of such a group. */
const ofMember = change => async (o, name) => {
  const [id, person] = [o.room(), await o.outsider(name)]
  await o.members(o.ann, id, 'add', person)
  return () => change(o, id, person)
}

const setUp = (o, id, fields) => o.ann.call(`PUT /api/conversations/${id}`, fields)
const setOwn = (o, id, fields) => o.bob.call(`PUT /api/conversations/${id}/me`, fields)

export const CONVERSATION_CHANGES = {
  'Bob gets six groups': o => () => six(number => o.group(`new ${number}`, [o.bob, o.dee])),
  'Bob loses six groups': async o => {
    const ids = await six(number => o.group(`lost ${number}`, [o.bob]))
    return () => Promise.all(ids.map(id => o.members(o.ann, id, 'remove', o.bob)))
  },
  'Bob makes a channel': o => () => o.group('channel', [o.dee], { owner: o.bob, type: 'channel' }),
  'Bob opens a direct chat': o => () => o.bob.call('POST /api/conversations', { type: 'direct', user_ids: [o.dee.id] }),
  'Bob is added': async (o, name) => {
    const id = await o.group(name, [o.dee], { history: o.pick(['all', 'joined']) })
    await o.message(o.dee, id)
    return () => o.members(o.operator, id, 'add', o.bob)
  },
  'Bob joins': async (o, name) => {
    const id = await o.group(name, [], { visibility: 'open' })
    return () => o.bob.call(`POST /api/conversations/${id}/join`)
  },
  'Bob is shown the history': async (o, name) => {
    const id = await o.group(name, [])
    await o.message(o.ann, id)
    await o.members(o.ann, id, 'add', o.bob)
    return () => setUp(o, id, { history: 'all' })
  },
  'Bob leaves or is banned': ofGroup((o, id) =>
    o.members(...o.pick([[o.bob, id, 'remove'], [o.ann, id, 'ban']]), o.bob)),
  'Bob is silenced': ofGroup((o, id) => o.members(o.ann, id, 'silence', o.bob)),
  'Bob may post': ofGroup((o, id) => o.members(o.ann, id, 'promote', o.bob)),
  'Bob clears': ofGroup((o, id) => setOwn(o, id, { cleared_to: 1 })),
  'deleted by its owner': ofGroup((o, id) => o.ann.call(`DELETE /api/conversations/${id}`)),
  'deleted by the operator': ofGroup((o, id) => o.operator.call(`DELETE /admin/conversations/${id}`)),
  'gets other rules': ofGroup((o, id) =>
    setUp(o, id, { slow_seconds: 30, visibility: 'open', ttl: 86_400, members_add: true })),
  'is closed': ofGroup((o, id) => setUp(o, id, { closed: true })),
  'is reopened': async (o, name) => {
    const id = await o.group(name, [o.bob])
    await setUp(o, id, { closed: true })
    return () => setUp(o, id, { closed: false })
  },
  'an admin of the team manages it from outside': async (o, name) => {
    const id = await o.group(name, [], { owner: o.dee, visibility: 'open' })
    return async () => {
      await o.members(o.ann, id, 'add', o.bob)
      await setUp(o, id, { name: o.text('Group'), closed: true })
    }
  },
  'loses its name': ofGroup((o, id) => setUp(o, id, { name: null })),

  'a group is renamed': ofRoom((o, id) => setUp(o, id, { name: o.text('Group') })),
  'a group is described': ofRoom((o, id) => setUp(o, id, { description: o.text() })),
  'a group gets a photo': ofRoom(async (o, id) => setUp(o, id, { avatar: `upload:${await o.upload(o.ann)}` })),
  'Bob mutes': ofRoom((o, id) => setOwn(o, id, { muted_until: Math.floor(Date.now() / 1_000) + 3_600 })),
  'Bob pins or archives': ofRoom((o, id) => setOwn(o, id, { [o.pick(['pinned', 'archived'])]: true })),
  'Bob marks as unread': ofRoom(async (o, id) => {
    const { last_message: last } = await o.bob.call(`GET /api/conversations/${id}`)
    await setOwn(o, id, { unread_from: last?.seq ?? null })
  }),
  'Bob chooses a level': ofRoom((o, id) => setOwn(o, id, { notify: o.pick(['all', 'mentions']) })),
  'promoted in a group': ofMember((o, id, person) => o.members(o.ann, id, 'promote', person)),
  'banned': ofMember((o, id, person) => o.members(o.operator, id, 'ban', person)),
  'silenced for a moment': ofMember(async (o, id, person) => {
    await o.members(o.ann, id, 'silence', person)
    await o.members(o.ann, id, 'unban', person)
  }),
  'invited': async (o, name) => {
    const [id, person] = [o.room(), await o.outsider(name)]
    return async () => {
      const { code } = await o.ann.call(`POST /api/conversations/${id}/invites`, { max_uses: 5 })
      await person.call(`POST /api/invites/${code}/join`)
    }
  },
  'an invite is revoked': ofRoom(async (o, id) => {
    const invite = await o.ann.call(`POST /api/conversations/${id}/invites`)
    await o.ann.call(`DELETE /api/conversations/${id}/invites/${invite.id}`)
  }),
  'a hook posts': ofRoom(async (o, id) => {
    const { url } = await o.ann.call(`POST /api/conversations/${id}/incoming-hooks`, { name: o.text('Hook') })
    await o.stranger.call(`POST ${new URL(url).pathname}`, { text: o.text() })
  }),
  'hooks are revoked': async o => {
    const path = `conversations/${o.room()}/incoming-hooks`
    const create = () => o.ann.call(`POST /api/${path}`, { name: o.text('Hook') })
    const [own, other] = [await create(), await create()]
    await o.stranger.call(`POST ${new URL(own.url).pathname}`, { text: o.text() })
    return () => Promise.all([
      o.ann.call(`DELETE /api/${path}/${own.id}`),
      o.operator.call(`DELETE /admin/${path}/${other.id}`),
    ])
  },
}
