import assert from 'node:assert/strict'
import { test } from 'node:test'
import { until } from '../support/clients.js'
import { eventually } from '../support/devices.js'
import { shows } from './shown.js'

const stateOf = async ({ store }) => (await store.read('account', 'list', 'list'))[0]?.[1].since

/** Devices that return ask only for what has changed. */
export function testVisits({ device }) {
  test('return without a call for the list, and see what has happened meanwhile', async () => {
    const [ann, first] = [await device('ann'), await device('bob')]
    const create = name => ann.roost.createGroup({ name, people: [first.id] })
    const [tea, old, gone] = [await create('Tea'), await create('Old'), await create('Gone')]
    const bob = await device(first)
    await first.roost.close()
    await eventually(() => stateOf(bob))
    await tea.send('one')
    await bob.keepsMessage('one')

    /** Resolves with the addresses that were called. A call that was repeated counts once. */
    const visit = async (meanwhile, look) => {
      await bob.roost.close()
      await meanwhile()
      const [since, calls] = [await stateOf(bob), new Set()]
      const beforeAnswer = url => void calls.add(url.replace(/.*?\/api/, '').replace(since, 'STATE'))
      await bob.restart({ beforeAnswer })
      await look(bob.roost.conversations())
      await eventually(async () => await stateOf(bob) !== since)
      return [...calls].sort()
    }

    const usual = await visit(() => tea.send('two'), async () => shows(await bob.roost.open(tea.id), 'one', 'two'))
    assert.deepEqual(usual, [])

    const changeAll = () => Promise.all([old.rename('Новое'), gone.removePerson(bob.id), ann.roost.updateProfile({ name: 'Änne' })])
    const calls = await visit(changeAll, list => until(list, () => list.get(old.id).title === 'Новое' &&
      list.get(gone.id).role === null && list.get(tea.id).lastMessage.sender.name === 'Änne'))
    assert.deepEqual(calls.filter(url => url.startsWith('/conversations?')), [])

    await bob.restart({ isOffline: true })
    bob.roost.conversations().markRead(tea.id)
    await eventually(async () => (await bob.store.read('conversations', tea.id, tea.id))[0][1].own_read?.seq === 2)
    await bob.restart({ isOffline: false })
    await until(tea, ({ messages }) => messages[1].state === 'read')
  })
}
