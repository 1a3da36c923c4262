import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isDeepStrictEqual } from 'node:util'
import { keyValueStore } from '../key-value-store.js'
import { FakeStorage } from './support/key-value-storage.js'

const LONG = '茶'.repeat(120_000)
const BEFORE = [['a', 1], ['b', 2]]
const all = store => store.read('t', '', '~')

const STEPS = {
  write: [store => store.write([['t', 'a', null], ['t', 'b', LONG], ['t', 'c', 0]]), [['b', LONG], ['c', 0]]],
  clear: [store => store.clear(), []],
}

for (const [name, [step, after]] of Object.entries(STEPS)) {
  for (const isRestarted of [true, false]) {
    test(`${name} is all or nothing wherever ${isRestarted ? 'the app crashes' : 'the storage fails'}`, async () => {
      for (let writes = 0, isDone = false; !isDone; writes++) {
        assert.ok(writes < 20)
        const storage = new FakeStorage()
        let store = keyValueStore(storage)
        await store.write(BEFORE.map(record => ['t', ...record]))
        storage.writesLeft = writes
        isDone = await step(store).then(() => true, () => false)
        storage.writesLeft = Infinity
        if (isRestarted) store = keyValueStore(storage)
        const found = await all(store)
        assert.ok(isDeepStrictEqual(found, after) || (!isDone && isDeepStrictEqual(found, BEFORE)), `write ${writes}`)

        await store.write([['t', 'b', null]])
        const left = found.filter(([key]) => key !== 'b')
        assert.equal(storage.items.size, left.length, 'no journal is left')
        assert.deepEqual(await all(keyValueStore(storage)), left)
      }
    })
  }
}

test('a storage that has filled up during a write can be read', async () => {
  const storage = Object.assign(new FakeStorage(), { writesLeft: 3 })
  await assert.rejects(keyValueStore(storage).write(BEFORE.map(record => ['t', ...record])))
  assert.deepEqual(await all(keyValueStore(storage)), BEFORE)
})

test('a store keeps to its range, its table and its name', async () => {
  const storage = new FakeStorage([['theme', 'dark']])
  const other = keyValueStore(storage, 'roost:work')
  await other.write([['t', 'c', 3], ['t', 'b', 2], ['t', 'a', 1], ['t2', 'a', 4]])
  await keyValueStore(storage).clear()
  assert.deepEqual(await other.read('t', 'a', 'b'), BEFORE)
  assert.equal(storage.items.get('theme'), 'dark')
})

test('a missing function of the storage is named', () => {
  assert.throws(() => keyValueStore({ getItem() {}, setItem() {}, removeItem() {} }), /getAllKeys/)
})
