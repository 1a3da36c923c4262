import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { Roost } from '../client.js'
import { until } from './support/clients.js'
import { Cluster, skip } from './support/cluster.js'

const folder = fileURLToPath(new URL('../../../docs/guide/shop', import.meta.url))
const SHOP = 'http://127.0.0.1:21109'

test('the shop of the guide signs its users in, and answers them by its webhook', { skip }, async context => {
  const { auth, hooks: [hook] } = JSON.parse(readFileSync(`${folder}/cluster.json`, 'utf8'))
  const cluster = await Cluster.start(21_100, { nodes: 1, config: { auth, hooks: [{ ...hook, url: `${SHOP}/webhook` }] } })
  context.after(() => cluster.stop())
  const order = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{"name":"shop"}' }
  const { key } = await (await fetch(`${cluster.adminURLs[0]}/admin/apikeys`, order)).json()
  const options = { cwd: cluster.directory, env: { ROOST_KEY: key }, stdio: ['ignore', 'pipe', 'inherit'] }
  const shop = spawn(process.execPath, [`${folder}/shop.mjs`], options)
  context.after(() => shop.kill())
  await Promise.race([once(shop.stdout, 'data'), once(shop, 'exit')])

  const getToken = async () => (await fetch(`${SHOP}/chat-token`, { headers: { cookie: 'user=42' } })).text()
  const ann = new Roost({ nodes: cluster.urls, getToken })
  context.after(() => ann.close())
  await ann.connect()
  const chat = await ann.openDirect('shop:support')
  const bot = await ann.openDirect('shop:bot')
  await chat.send('Where is order 1207?')
  await until(bot, ({ messages }) => messages[0]?.text === 'Order 1207 is on its way.')
  assert.equal((await fetch(`${SHOP}/webhook`, { method: 'POST', body: '{}' })).status, 401)
})
