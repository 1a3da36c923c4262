// Plays random histories and faults on real clusters, and compares what the SDKs show with what the node says and with
// what new devices show.
//
//   ROOST=.build/release/roost node Tests/System/Agreement/compare.mjs
//
// ROOST_AGREEMENT_SEEDS is a number of seeds, or a range such as 17-17. With --swift, the Swift driver is at the other
// end of the standard input and output: see Tests/System/RoostProcessTests/AgreementTests.swift.

import { spawn } from 'node:child_process'
import process from 'node:process'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { Cluster } from './cluster.mjs'
import { FAULTS, NODES } from './faults.mjs'
import { drive } from './javascript-driver.mjs'
import { setUpTeam } from './office.mjs'
import { PATIENCE } from './patience.mjs'
import { drive as drivePlainClient } from './plain-client.mjs'
import { Play } from './play.mjs'
import { Trial } from './trial.mjs'

/** The most seeds that share a cluster and its fault, and the most that are played at once. */
const SEEDS_IN_A_CLUSTER = 6
const SIDE_BY_SIDE = 12

/** A driver in another process. Requests and replies are lines of JSON with the same `id`. */
function remote(name, requests, replies) {
  const waiting = new Map()
  let count = 0
  createInterface(replies).on('line', line => {
    const { id, result, code, detail } = JSON.parse(line)
    const { resolve, reject } = waiting.get(id)
    waiting.delete(id)
    if (code) reject(Object.assign(new Error(`${name}: ${code}: ${detail}`), { code }))
    // The Swift driver writes its snapshots as text.
    else resolve(result?.json ? JSON.parse(result.json) : result)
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

const faults = Object.keys(FAULTS)
const faultOf = seed => faults[(seed - 1) % faults.length]

const rounds = process.env.ROOST_LONG_RUNS === '1' ? 10 : 1
const range = (process.env.ROOST_AGREEMENT_SEEDS ?? `${rounds * faults.length}`).split('-')
const [first, last] = [range.length > 1 ? range[0] : 1, range.at(-1)].map(Number)
if (!(first >= 1 && first <= last)) throw new Error('ROOST_AGREEMENT_SEEDS must be a number or a range')

const path = relative => fileURLToPath(new URL(relative, import.meta.url))
const env = { ...process.env, PYTHONPATH: path('../../../Clients/Python') }
const python = spawn('python3', [path('python_driver.py')], { env, stdio: ['pipe', 'pipe', 'inherit'] })
const drivers = Object.fromEntries(Object.entries({
  javascript: drive,
  plain: drivePlainClient,
  python: remote('Python', python.stdin, python.stdout),
  ...(process.argv[2] === '--swift' && { swift: remote('Swift', process.stdout, process.stdin) }),
}).map(([sdk, driver]) => [sdk, limited(driver, 2 * PATIENCE)]))

const failed = []

/** Plays seeds that have the same fault on a new cluster. */
async function playTogether(seeds) {
  const fault = faultOf(seeds[0])
  const cluster = await Cluster.start(3)
  const site = { url: cluster.url(NODES.acting), adminURL: cluster.adminURL(NODES.acting) }
  site.apiKey = await setUpTeam(site.url, site.adminURL)
  const trials = seeds.map(seed => new Trial(new Play(seed, cluster.url(NODES.own), drivers), site))
  const each = step => Promise.all(trials.filter(({ play }) => !failed.includes(play.seed)).map(async trial => {
    try {
      await step(trial)
    } catch (error) {
      failed.push(trial.play.seed)
      console.error(`seed ${trial.play.seed} (${fault}) failed:\n  ${trial.play.report(error, trial.office.names)}`)
    }
  }))
  await each(async trial => {
    await trial.play.run()
    await trial.begin()
  })
  await FAULTS[fault](cluster, each).catch(error => each(() => Promise.reject(error)))
  await each(async ({ play, slowest }) => {
    await play.compareAfterChanges()
    console.error(`seed ${play.seed} (${fault}) agrees within ${(slowest / 1_000).toFixed(1)} s`)
  })
  await Promise.all(trials.flatMap(({ play, office }) => [play.stop(), office.close()]))
  await cluster.stop()
}

const waiting = Array.from({ length: last - first + 1 }, (_, index) => first + index)
const inACluster = Math.min(SEEDS_IN_A_CLUSTER, Math.ceil(waiting.length / faults.length))
await Promise.all(Array.from({ length: Math.ceil(SIDE_BY_SIDE / inACluster) }, async () => {
  while (waiting.length > 0) {
    const seeds = waiting.filter(seed => faultOf(seed) === faultOf(waiting[0])).slice(0, inACluster)
    for (const seed of seeds) waiting.splice(waiting.indexOf(seed), 1)
    await playTogether(seeds)
  }
}))
const others = failed.length > 0 ? `, and these do not: ${failed}` : ''
const summary = `${last - first + 1 - failed.length} seeds agree${others}`
process.stderr.write(`${summary}\n`, () => process.exit(failed.length > 0 ? 1 : 0))
