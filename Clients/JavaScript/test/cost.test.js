import assert from 'node:assert/strict'
import { Session } from 'node:inspector/promises'
import { after, before, suite, test } from 'node:test'
import { LoadedClient, OPERATIONS } from './support/loaded-client.js'

const ROUNDS = 10
const USUAL = { messages: 100, conversations: 300 }
const LARGE = {
  '8,000 loaded messages': { ...USUAL, messages: 8_000 },
  '3,000 conversations': { ...USUAL, conversations: 3_000 },
}

const inspector = new Session()

/** The number of calls of the library's functions since the last time. A function for each item would show in it. */
async function takeCalls() {
  const { result } = await inspector.post('Profiler.takePreciseCoverage')
  return result.filter(({ url }) => url.includes('/JavaScript/client/')).flatMap(({ functions }) => functions)
    .reduce((sum, { ranges: [{ count }] }) => sum + count, 0)
}

/** Returns the calls that each operation takes. */
async function countCalls(size) {
  const client = await LoadedClient.open(size)
  const calls = {}
  for (const [name, operation] of Object.entries(OPERATIONS)) {
    await operation(client)
    await takeCalls()
    for (let round = 0; round < ROUNDS; round++) await operation(client)
    calls[name] = await takeCalls() / ROUNDS
  }
  await client.close()
  return calls
}

for (const isThread of [false, true]) {
  suite(`the work for an operation in a ${isThread ? 'thread' : 'chat'}`, () => {
    let usual
    before(async () => {
      inspector.connect()
      await inspector.post('Profiler.enable')
      await inspector.post('Profiler.startPreciseCoverage', { callCount: true })
      usual = await countCalls({ ...USUAL, isThread })
    })
    after(() => inspector.disconnect())

    for (const [name, size] of Object.entries(LARGE)) {
      test(`hardly grows with ${name}`, async () => {
        const large = await countCalls({ ...size, isThread })
        assert.ok(Object.values(usual).every(calls => calls > 0))
        // A binary search takes a few more steps, and one pass over the items would add thousands of calls.
        const grown = Object.keys(OPERATIONS).filter(each => large[each] > usual[each] + 500)
        assert.deepEqual(grown.map(each => `${each}: ${usual[each]} calls, then ${large[each]}`), [])
      })
    }
  })
}
