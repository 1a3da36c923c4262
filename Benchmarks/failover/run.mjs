// Breaks the node that people use, and times what their SDKs show. See Benchmarks/README.md.

import process from 'node:process'
import { setTimeout as pause } from 'node:timers/promises'
import { Site, secondsUntil } from './site.mjs'
import { gather } from './team.mjs'

/**
 * @typedef {Awaited<ReturnType<typeof gather>>} Team
 * @typedef {[what: string, value: number, limit: number]} Figure
 */

/** @param {string} what @param {number | Promise<number>} value @param {number} limit @returns {Promise<Figure>} */
const figure = async (what, value, limit) => [what, await value, limit]

/**
 * Everybody but the reader writes. A writer is served once their message and the colleague's have both arrived.
 * @param {Team} team @param {number} limit
 */
function exchange({ writers, reader, colleague }, limit, readersLimit = limit) {
  const round = Math.random()
  for (const person of [...writers, colleague]) person.type(`${person.name} ${round}`)
  const served = writers.map(({ name }, place) => figure(`${name}, s`, secondsUntil(() =>
    colleague.shown.includes(`${name} ${round}`) && writers[place].shown.includes(`colleague ${round}`)), limit))
  return [...served, figure('reader, s', reader.sees(`colleague ${round}`), readersLimit)]
}

const ROUTES = ['direct', 'nginx', 'caddy']

/** @type {[name: string, routes: string[], play: (team: Team) => Promise<Promise<Figure>[]>][]} */
const SCENARIOS = [
  ['killed', ['direct'], async team => {
    team.site.processes[2].kill('SIGKILL')
    return exchange(team, 5)
  }],
  ['isolated', ROUTES, async team => {
    team.site.peers.isSilent = true
    return exchange(team, 8)
  }],
  ['frozen', ROUTES, async team => {
    team.site.processes[2].kill('SIGSTOP')
    return exchange(team, 5, 10)
  }],
  ['frozen-requests', ROUTES, async ({ site, writers }) => {
    await pause(3_000)
    site.processes[2].kill('SIGSTOP')
    for (const person of writers) person.type('/search needle')
    const figures = writers.map(person => figure(`${person.name}, s`, person.sees('needle'), 5))
    await pause(site.route === 'direct' ? 0 : 3_000)
    const answered = await Promise.all(Array.from({ length: site.route === 'direct' ? 0 : 60 }, async (_, index) => {
      await pause(400 * index)
      return Promise.race([fetch(`${site.urls[0]}/api/auth`).then(({ ok }) => ok, () => false), pause(3_000, false)])
    }))
    return [...figures, figure(`failures among ${answered.length} requests`, answered.filter(ok => !ok).length, 0)]
  }],
]

const pattern = new RegExp(process.argv[2] ?? '')
for (const [name, routes, play] of SCENARIOS) {
  for (const route of routes.filter(each => pattern.test(`${name} ${each}`))) {
    const site = new Site(route)
    try {
      await site.start()
      const figures = await Promise.all(await play(await gather(site)))
      const shown = figures.map(([what, value, limit]) =>
        `${what}: ${Number(value.toFixed(1))}${value > limit ? ` (ABOVE ${limit})` : ''}`)
      console.log(`${name} ${route}: ${shown.join('; ')}`)
      if (figures.some(([, value, limit]) => value > limit)) process.exitCode = 1
    } finally {
      await site.stop()
    }
  }
}
