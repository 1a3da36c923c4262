import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Catalog } from '../client/catalog.js'

test('a change is shown when it resolves, also if news of an earlier one has overtaken its answer', async () => {
  const described = description => ({ id: 'c', type: 'group', last_seq: 1, description })
  const conversations = new Map([['c', described('first')]])
  const recent = { heard: 0, withLastMessage: told => told, doubtsCounts: () => false }
  const put = async () => {
    const news = { op: 'conversation', conversation: described('second') }
    catalog.follow(news, () => void conversations.set('c', news.conversation))
    return described('third')
  }
  const catalog = new Catalog({
    state: { conversations, recent, unsure: new Set() },
    http: { put, get: async () => described('third') },
    // The pause before a recount never ends.
    environment: { random: () => 0, pause: () => new Promise(() => {}) },
    learn: ([{ conversation }]) => conversations.set('c', conversation),
  })
  await catalog.change('c', { description: 'third' })
  assert.equal(conversations.get('c').description, 'third')
})
