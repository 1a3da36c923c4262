// Breaks the node that people use, and times what their SDKs show. See README.md.

import process from 'node:process'
import { setTimeout as pause } from 'node:timers/promises'
import { PASSWORD, Site, secondsUntil } from './site.mjs'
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

/** @param {Team} team @param {number} limit */
const reconnects = ({ everybody }, limit) =>
  everybody.map(({ name, sessions }) => figure(`${name}, new sessions`, sessions, limit))

/** @param {Team} team */
async function chatForHalfAMinute(team) {
  for (const end = performance.now() + 30_000; performance.now() < end; await pause(500)) {
    await Promise.all(exchange(team, Infinity))
  }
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
  ['delayed', ['line'], async team => {
    team.site.line.delay = 600
    team.site.line.dials = 0
    await chatForHalfAMinute(team)
    return [figure('dials', team.site.line.dials, 0), ...exchange(team, 3)]
  }],
  ['busy', ['direct'], async team => {
    const node = team.site.processes[2]
    const stutter = setInterval(() => node.kill('SIGSTOP') && setTimeout(() => node.kill('SIGCONT'), 1_200), 1_500)
    await chatForHalfAMinute(team)
    clearInterval(stutter)
    return reconnects(team, 1)
  }],
  ['last-node', ['direct', 'nginx'], async team => {
    for (const index of [0, 1]) team.site.processes[index].kill('SIGKILL')
    const told = team.everybody.map(person => figure(`${person.name}, s until limited`, person.sees('limited'), 30))
    await pause(60_000)
    const counts = reconnects(team, 3)
    for (const index of [0, 1]) team.site.startNode(index)
    return [...told, ...counts, ...exchange(team, 20)]
  }],
  ['narrow', ['line'], async ({ site, writers: [javascript, python], group, token }) => {
    const user_ids = [javascript.name, python.name]
    while (user_ids.length < 60) {
      user_ids.push((await site.post('/register', { username: `member${user_ids.length}`, password: PASSWORD })).user_id)
    }
    for (let count = 1; count < 30; count++) await site.post('/conversations', { type: 'group', user_ids }, token)
    await pause(2_000)
    site.line.bytesPerSecond = 16_000
    const figures = []
    for (const person of [javascript, python]) {
      await person.start(group, site.urls)
      figures.push(figure(`${person.name}, s until loaded`, await person.sees('has loaded 30', 120), 120))
    }
    return figures
  }],
  ['slow-names', ['names'], async team => {
    const { site } = team
    for (const fault of ['slow-names', 'node-2.test']) site.write(fault)
    for (const index of [0, 1]) site.processes[index].kill('SIGKILL')
    await pause(200)
    site.startNode(0)
    return [...exchange(team, 20), figure('s until the log names DNS', secondsUntil(() => site.log.includes('DNS')), 10)]
  }],
  ['paused-disks', ['direct'], async team => {
    const terms = async () => /** @type {{ term: number }[]} */ (await team.site.admin('/admin/partitions'))
      .reduce((sum, { term }) => sum + term, 0)
    await pause(10_000)
    const before = await terms()
    for (let count = 0; count < 3; count++) {
      team.site.write('paused-disks')
      await Promise.all([...exchange(team, 5), pause(1_500).then(() => team.site.remove('paused-disks')), pause(7_000)])
    }
    return [figure('elections', await terms() - before, 0), ...reconnects(team, 0)]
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
