/**
 * Decides what a user's devices have on the screen: all conversations and threads, with the hall in focus, and the
 * people of the hall and of direct chats.
 * @param {import('./actor.mjs').Actor} user @param {string} flood is too large to be opened
 */
export async function screenOf(user, hall, flood) {
  const get = path => user.call(`GET /api/conversations${path}`)
  const { conversations } = await get('?limit=100&partial=false')
  const idsOf = some => some.map(({ id }) => id)
  const chats = [...idsOf(conversations).filter(id => id !== hall && id !== flood).sort(), hall]
  const roots = Object.fromEntries(await Promise.all(chats.map(async id => {
    const replies = (await get(`/${id}/messages?size=100`)).filter(({ thread, deleted }) => thread && !deleted)
    return [id, [...new Set(replies.map(({ thread }) => thread))]]
  })))
  const members = Object.fromEntries(conversations.map(each => [each.id, each.members.map(({ user_id }) => user_id)]))
  const watched = [hall, ...idsOf(conversations.filter(({ type }) => type === 'direct'))]
  return {
    user: user.id, chats, roots, members, people: [...new Set(watched.flatMap(id => members[id]))], skipped: [flood],
    unfocused: idsOf(conversations.filter(({ id, type }) => id !== hall && ['group', 'channel'].includes(type))),
  }
}
