import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { suite, test } from 'node:test'

const root = new URL('..', import.meta.url)
const files = readdirSync(new URL('client', root), { recursive: true }).filter(name => /\.(js|ts)$/.test(name))
const text = name => readFileSync(new URL(name, root), 'utf8')

suite('the sources', () => {
  test('decide without clocks, sockets and chance where they should', () => {
    const names = [
      'session/session', 'session/outbox', 'session/unsent', 'session/inbox', 'session/backoff', 'http/nodes',
      'state/state', 'state/recent', 'state/timeline', 'state/copies', 'state/conversation-copies', 'state/own-changes',
      'state/reading', 'state/pending', 'calls/call-machine', 'calls/call-timers', 'calls/signals',
    ]
    for (const name of names) {
      const [found] = text(`client/${name}.js`).match(/setTimeout|performance|Math\.random\(|fetch|WebSocket|Date\.now\(/) ?? []
      assert.equal(found, undefined, name)
    }
  })

  test('lie in a folder, unless they load on demand: open pages ask a newer node for those by these names', () => {
    assert.deepEqual(files.filter(name => /^[^/]+\.js$/.test(name)).sort(), [
      'browsing.js', 'lease.js', 'linking.js', 'location.js', 'node-websocket.js', 'scheduling.js', 'streaming.js',
      'team.js', 'thread-list.js', 'thread.js', 'web-push.js',
    ])
  })

  test('have lines that fit', () => {
    for (const name of files) {
      const lines = text(`client/${name}`).split('\n')
      assert.deepEqual(lines.filter(line => line.length > 120), [], name)
    }
  })
})
