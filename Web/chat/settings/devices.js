import { ask } from '../ask.js'
import { element } from '../dom.js'
import { attempt } from '../errors.js'
import { roost } from '../roost.js'
import { day, lastSeen } from '../text/time.js'

/** Where one is signed in. What one does not know any more, one signs out. */
export async function devices() {
  const list = element('ul')
  for (const device of await attempt(roost.devices()) ?? []) list.append(row(device))
  return list
}

function row({ id, current, online, createdAt, lastSeen: seen }) {
  const state = current || online ? 'online' : seen ? lastSeen(seen) : 'never used'
  const item = element('li', { className: 'person' }, element('span', {},
    element('strong', { className: 'clip' }, nameOf(id, current)),
    element('small', { className: 'clip' }, `${state} · added: ${day(createdAt)}`)))
  if (!current) item.append(element('button', { type: 'button', onclick: () => remove(id, item) }, 'Sign out'))
  return item
}

/** Browsers have numbers instead of names. */
const nameOf = (id, current = false) =>
  current ? 'This device' : /^[0-9a-f-]{36}$/.test(id) ? `A browser (${id.slice(-4)})` : id

async function remove(id, item) {
  if (!await ask(`Sign out ${nameOf(id)}?`, ['Sign out'])) return
  if (await attempt(roost.removeDevice(id).then(() => true))) item.remove()
}
