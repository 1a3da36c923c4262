const ATTEMPTS = 4

/**
 * Promotes people right after the `welcome` of their first session. The client may have loaded its account by then, so
 * the session must be told. The gap lasts milliseconds, so this does not run beside the other changes.
 * @param {import('./office.mjs').Office} office
 */
export async function changeAfterWelcome(office) {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const person = await office.outsider('newcomer')
    const socket = await person.connect('state')
    await office.operator.call(`PUT /admin/users/${person.id}/role`, { role: 'admin' })
    const isTold = () => person.frames.some(({ op }) => op === 'user') || socket.readyState !== socket.OPEN
    office.expectations.push(() => (isTold() ? [] : ['a session has got no user frame for a change after its welcome']))
  }
}
