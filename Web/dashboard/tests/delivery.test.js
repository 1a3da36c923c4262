import assert from 'node:assert/strict'
import { test } from 'node:test'
import { headline } from '../model/delivery.js'
import { deviceName, ReadersDevices } from '../model/device-names.js'

test('the headline names the few devices that have a message, unless somebody waits', () => {
  const has = (user, device) => ({ user, device, state: 'has' })
  const own = [{ user: 'Ann', state: 'sent' }, has('Ann', 'phone')]
  const says = (...others) => headline([...own, ...others], String, (_, device) => device)
  const bob = has('Bob', 'Firefox on Linux')
  assert.equal(says(bob), 'Bob’s Firefox has it')
  assert.equal(says(bob, has('Cem', null)), 'Bob’s Firefox and Cem have it')
  assert.equal(says(bob, has('Cem', 'a'), has('Cem', 'b')), 'Delivered to everybody')
  assert.equal(says(bob, { user: 'Cem', state: 'waits' }), 'Not yet delivered to Cem')
})

test('the names of devices are asked for once', async () => {
  const asked = []
  const admin = { getIfThere: async (path) => asked.push(path) && { devices: [{ device_id: 'd', name: 'Firefox' }] } }
  const devices = new ReadersDevices()
  const load = () => devices.load(admin, 'm', [{ user_id: 'bob', device_id: 'd' }])
  await load()
  assert.equal(deviceName('d', (await load()).get('bob')), 'Firefox')
  assert.deepEqual(asked, ['/admin/users/bob'])
})
