import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { setImmediate as settled } from 'node:timers/promises'
import { People } from '../client/people.js'
import { refresh } from '../client/refresh.js'

const ann = name => ({ user_id: '1', username: 'ann', name })

/** People, and for each of their look-ups a function that answers it. */
function start() {
  const answers = []
  return { people: new People(() => new Promise(resolve => answers.push(resolve)), () => {}), answers }
}

suite('a new name', () => {
  test('is not undone by an answer that it has overtaken', async () => {
    const { people, answers } = start()
    people.announce(ann('New'))
    assert.equal(people.learn(ann('Old')).name, 'New')
    await settled()
    answers.shift()([ann('New')])
    await settled()
    assert.deepEqual([people.get('1').name, answers], ['New', []])
  })

  test('is not undone by a look-up that it has overtaken', async () => {
    const { people, answers } = start()
    people.get('1')
    await settled()
    people.announce(ann('New'))
    answers.shift()([ann('Old')])
    await settled()
    assert.equal(people.get('1').name, 'New')
  })

  test('is not undone by the own profile, which it overtakes while that is being stored', async () => {
    const { people } = start()
    const nothing = async () => {}
    await refresh({
      people,
      state: { user: ann('Old'), conversations: new Map() },
      environment: { pause: nothing, random: () => 0 },
      listing: { refresh: nothing },
      blocks: { load: nothing },
      http: { get: async () => ann('Old') },
      account: { renewDaily: nothing, keepUser: user => settled().then(() => people.announce(ann('New')) && user) },
      tell: ([{ user }]) => people.announce(user),
    }, () => true)
    assert.equal(people.get('1').name, 'New')
  })

  test('of somebody whom the list does not name is looked up only when they are shown', async () => {
    const { people, answers } = start()
    people.learn(ann('Old'))
    people.doubtAllBut(new Set())
    await settled()
    assert.deepEqual([answers.length, people.get('1').name], [0, 'Old'])
    await settled()
    answers.shift()([ann('New')])
    await settled()
    assert.deepEqual([people.get('1').name, answers], ['New', []])
  })

  test('gives way to a newer one whose announcement was missed', async () => {
    const { people, answers } = start()
    people.announce(ann('New'))
    people.learn(ann('Newer'))
    await settled()
    answers.shift()([ann('Newer')])
    await settled()
    assert.equal(people.get('1').name, 'Newer')
  })
})
