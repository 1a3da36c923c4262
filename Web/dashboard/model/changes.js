import { several } from '../draw/words.js'

/**
 * @typedef {import('./look.js').Look} Look
 * @typedef {{ at: number, key: string, subject?: string, text: string, isGood: boolean }} Change
 */

/**
 * What is different between two looks, in words.
 * @param {Look} old
 * @param {Look} now
 * @returns {Change[]}
 */
export function changes(old, now) {
  const found = [
    ...members(old, now),
    ...leaders(old, now),
    ...links(old, now),
    ...copies(old, now),
    ...disks(old, now),
  ]
  return found.map(([text, isGood], index) => ({ at: now.at, key: `${now.at}-${index}`, text, isGood }))
}

/** @typedef {[text: string, isGood: boolean]} News */

/** @param {Look} old @param {Look} now @returns {News[]} */
function members(old, now) {
  const before = new Map(old.nodes.map((node) => [node.id, node]))
  /** @type {Record<string, News>} */
  const words = {
    alive: ['is back', true],
    suspect: ['does not answer', false],
    dead: ['is down', false],
    left: ['has said goodbye', true],
  }
  const news = now.nodes.flatMap((node) => {
    const former = before.get(node.id)
    before.delete(node.id)
    /** @type {News[]} */
    const found = []
    if (!former) found.push([`${node.id} is new`, true])
    else if (former.status !== node.status)
      found.push([`${node.id} ${words[node.status]?.[0] ?? node.status}`, words[node.status]?.[1] ?? false])
    else if (former.epoch !== node.epoch) found.push([`${node.id} has started again`, true])
    if (former && former.ring !== node.ring) found.push([`${node.id} is ${node.ring}`, true])
    return found
  })
  return [...news, ...[...before.keys()].map((id) => /** @type {News} */ ([`${id} is out of the cluster`, true]))]
}

/**
 * Who has taken over how many partitions.
 * @param {Look} old
 * @param {Look} now
 * @returns {News[]}
 */
function leaders(old, now) {
  /** @type {Map<string, number>} */
  const won = new Map()
  now.partitions.forEach((partition, id) => {
    const leader = partition?.leader
    if (leader && old.partitions[id] && old.partitions[id]?.leader !== leader)
      won.set(leader, (won.get(leader) ?? 0) + 1)
  })
  /** @type {News[]} */
  const news = [...won].map(([id, count]) => [`${id} now leads ${several(count, 'more partition')}`, true])
  const [before, after] = [old.leaderless.length, now.leaderless.length]
  if (after > before) news.push([`${several(after, 'partition')} without a leader`, false])
  if (before && !after) news.push(['Every partition has a leader', true])
  return news
}

/**
 * Of nodes that are down their links are no news.
 * @param {Look} old
 * @param {Look} now
 * @returns {News[]}
 */
function links(old, now) {
  const runs = (/** @type {Look} */ look, /** @type {string} */ id) =>
    look.nodes.some((node) => node.id === id && node.status === 'alive')
  const isNews = (/** @type {string} */ id) => runs(old, id) && runs(now, id)
  const before = new Map(old.links.map((link) => [`${link.from} ${link.to}`, link.isUp]))
  return now.links.flatMap(({ from, to, isUp }) => {
    const former = before.get(`${from} ${to}`)
    return former === undefined || former === isUp || !isNews(from) || !isNews(to)
      ? []
      : [[`Link ${from} – ${to} is ${isUp ? 'up' : 'broken'}`, isUp]]
  })
}

/** @param {Look} old @param {Look} now @returns {News[]} */
function copies({ cluster: old }, { cluster: now }) {
  const [before, after] = [old.unfilled_replicas_everywhere, now.unfilled_replicas_everywhere]
  if (!before && after) return [[`${several(after, 'copy', 'copies')} to be filled`, false]]
  return before && !after ? [['No copy is being filled any more', true]] : []
}

/** @param {Look} old @param {Look} now @returns {News[]} */
function disks(old, now) {
  const before = new Map(old.nodes.map((node) => [node.id, node.says?.cluster?.storage]))
  return now.nodes.flatMap(({ id, says }) => {
    const [former, storage] = [before.get(id), says?.cluster?.storage]
    if (!former || !storage) return []
    /** @type {News[]} */
    const news = []
    if (storage.full !== former.full)
      news.push([`The disk of ${id} ${storage.full ? 'is full' : 'has space again'}`, !storage.full])
    if (!storage.stalled !== !former.stalled)
      news.push([`The disk of ${id} ${storage.stalled ? 'hangs or is very slow' : 'answers again'}`, !storage.stalled])
    const damaged = storage.damaged_rows - former.damaged_rows
    if (damaged > 0) news.push([`${several(damaged, 'damaged row')} found on the disk of ${id}`, false])
    const repaired = storage.repaired_rows - former.repaired_rows
    if (repaired > 0) news.push([`${several(repaired, 'row')} of ${id} repaired`, true])
    return news
  })
}
