const PEOPLE = 10

/**
 * Promotes people right after the `welcome` of their first session. The client may have loaded its account by then, so
 * the session must be told. A node announces sessions that follow each other closely to the leaders in one
 * batch, which leaves the widest gap.
 * @param {import('./office.mjs').Office} office
 */
export async function changeAfterWelcome(office) {
  const people = await Promise.all(Array.from({ length: PEOPLE }, () => office.outsider('newcomer')))
  for (const person of people) {
    const socket = await person.connect('state')
    await office.operator.call(`PUT /admin/users/${person.id}/role`, { role: 'admin' })
    const isTold = () => person.frames.some(({ op }) => op === 'user') || socket.readyState !== socket.OPEN
    office.expectations.push(() => (isTold() ? [] : ['a session has got no user frame for a change after its welcome']))
  }
}
