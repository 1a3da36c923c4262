// Plays random histories against a node, and compares what the SDKs and a plain client show with what the node says.
//
//   node Tests/Agreement/compare.mjs http://127.0.0.1:8001
//
// ROOST_AGREEMENT_SEEDS is a number of seeds, or a range such as 17-17. With --swift, the Swift driver is at the other
// end of the standard input and output: see Tests/RoostProcessTests/AgreementTests.swift.

import { spawn } from 'node:child_process'
import process from 'node:process'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { drive } from './javascript-driver.mjs'
import { drive as drivePlainClient } from './plain-client.mjs'
import { Play } from './play.mjs'

const SIDE_BY_SIDE = 10

/** A driver in another process. Requests and replies are lines of JSON with the same `id`. */
function remote(name, requests, replies) {
  const waiting = new Map()
  let count = 0
  createInterface(replies).on('line', line => {
    const { id, result, code, detail } = JSON.parse(line)
    const { resolve, reject } = waiting.get(id)
    waiting.delete(id)
    if (code) reject(Object.assign(new Error(`${name}: ${code}: ${detail}`), { code }))
    else resolve(result)
  }).on('close', () => {
    console.error(`the ${name} driver has ended`)
    process.exit(1)
  })
  return request => new Promise((resolve, reject) => {
    waiting.set(++count, { resolve, reject })
    requests.write(`${JSON.stringify({ ...request, id: count })}\n`)
  })
}

/** A step that hangs fails its seed, so that the history is printed. */
const limited = (driver, limit) => request => new Promise((resolve, reject) => {
  const timer = setTimeout(() => reject(new Error(`no answer to ${request.op} on device ${request.device}`)), limit)
  driver(request).then(resolve, reject).finally(() => clearTimeout(timer))
})

const [url, flag] = process.argv.slice(2)
const range = (process.env.ROOST_AGREEMENT_SEEDS ?? (process.env.ROOST_LONG_RUNS === '1' ? '60' : '3')).split('-')
const [first, last] = [range.length > 1 ? range[0] : 1, range.at(-1)].map(Number)
if (!url || !(first <= last)) throw new Error("name a node's address, and in ROOST_AGREEMENT_SEEDS a number or a range")
const patience = 15_000 * Number(process.env.ROOST_TEST_PATIENCE ?? 4)

const path = relative => fileURLToPath(new URL(relative, import.meta.url))
const env = { ...process.env, PYTHONPATH: path('../../Clients/Python') }
const python = spawn('python3', [path('python_driver.py')], { env, stdio: ['pipe', 'pipe', 'inherit'] })
const drivers = Object.fromEntries(Object.entries({
  javascript: drive,
  plain: drivePlainClient,
  python: remote('Python', python.stdin, python.stdout),
  ...(flag === '--swift' && { swift: remote('Swift', process.stdout, process.stdin) }),
}).map(([sdk, driver]) => [sdk, limited(driver, 2 * patience)]))

const failed = []
let next = first
await Promise.all(Array.from({ length: SIDE_BY_SIDE }, async () => {
  while (next <= last) {
    const seed = next++
    const report = await new Play(seed, url, drivers, patience).run()
    if (report) failed.push(seed)
    console.error(report ?? `seed ${seed} agrees`)
  }
}))
const others = failed.length > 0 ? `, and these do not: ${failed}` : ''
const summary = `${last - first + 1 - failed.length} seeds agree${others}`
process.stderr.write(`${summary}\n`, () => process.exit(failed.length > 0 ? 1 : 0))
