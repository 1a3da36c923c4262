import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { suite, test } from 'node:test'

const root = new URL('..', import.meta.url)
const files = readdirSync(new URL('client', root)).filter(name => name.endsWith('.js'))
const ofCalls = readdirSync(new URL('client/calls', root)).map(name => `calls/${name}`)
const text = name => readFileSync(new URL(name, root), 'utf8')

suite('the sources', () => {
  test('decide without clocks, sockets and chance where they should', () => {
    for (const name of ['session', 'outbox', 'unsent', 'inbox', 'backoff', 'nodes', 'state', 'recent', 'timeline', 'copies', 'conversation-copies', 'own-changes', 'reading', 'pending', 'calls/call-machine', 'calls/call-timers', 'calls/signals']) {
      const [found] = text(`client/${name}.js`).match(/setTimeout|performance|Math\.random\(|fetch|WebSocket|Date\.now\(/) ?? []
      assert.equal(found, undefined, name)
    }
  })

  test('have lines that fit', () => {
    for (const name of [...files, ...ofCalls]) {
      const lines = text(`client/${name}`).split('\n')
      assert.deepEqual(lines.filter(line => line.length > 120), [], name)
    }
  })
})
