import { svg } from '../draw/elements.js'
import { count } from '../draw/words.js'
import { isDown } from '../model/look.js'

/** Entries that a follower may lack without being behind: they are on their way. */
const underWay = 500
/** Up to so many partitions each has its own place, the same for all nodes; of more a node shows those it holds. */
const mostPlaces = 64
const [step, tall] = [12, 18]

/**
 * The partitions of one node as cells: one sees who leads, and who is behind.
 * @param {import('../model/look.js').Look} look
 * @param {import('../model/look.js').NodeLook} node
 */
export function partitionStrip({ partitions, leaderless }, node) {
  const hasPlaces = partitions.length <= mostPlaces
  const cells = partitions.flatMap((partition, id) => {
    const replica = partition?.replicas.find((replica) => replica.node_id === node.id)
    return partition && replica ? [{ id, ...stateOf(partition, replica, node, leaderless.includes(id)) }] : []
  })
  const places = hasPlaces ? partitions.length : cells.length
  const columns = places <= mostPlaces ? 32 : 64
  return svg.svg(
    {
      class: 'partitions',
      viewBox: `0 0 ${columns * step - 2} ${Math.max(1, Math.ceil(places / columns)) * tall - 2}`,
      role: 'img',
      'aria-label': `${node.id} leads ${node.leads} partitions and holds ${node.holds}`,
    },
    cells.map((cell, index) => {
      const place = hasPlaces ? cell.id : index
      return drawCell(cell, (place % columns) * step, Math.floor(place / columns) * tall)
    }),
  )
}

/** @typedef {{ id: number, state: string, words: string, part?: number }} Cell */

/** @param {Cell} cell @param {number} x @param {number} y @returns {SVGElement[]} */
function drawCell({ id, state, words, part = 0 }, x, y) {
  const filled = Math.round(16 * part)
  return [
    svg.rect({ class: `cell ${state}`, x, y, width: 10, height: 16, rx: 2 }, svg.title(`Partition ${id}: ${words}`)),
    filled > 0 && svg.rect({ class: 'cell part', x, y: y + 16 - filled, width: 10, height: filled, rx: 2 }),
  ].filter(Boolean)
}

/**
 * @param {import('../model/look.js').Partition} partition
 * @param {import('../model/overview.js').Replica} replica
 * @param {import('../model/look.js').NodeLook} node
 * @param {boolean} isLeaderless
 * @returns {{ state: string, words: string, part?: number }}
 */
function stateOf(partition, replica, node, isLeaderless) {
  const missing = replica.match_index === null ? 0 : partition.last_index - replica.match_index
  const part = partition.last_index ? (replica.match_index ?? 0) / partition.last_index : 0
  if (isDown(node)) return { state: 'lost', words: `${node.id} is down` }
  if (isLeaderless) return { state: 'leaderless', words: 'nobody leads' }
  if (partition.leader === node.id) return { state: 'leads', words: `${node.id} leads` }
  if (node.says?.cluster?.storage?.stalled) return { state: 'lost', words: `the disk of ${node.id} hangs` }
  if (replica.role === 'learner')
    return { state: 'fills', words: `being filled, lacks ${count(missing)} entries`, part }
  if (missing > underWay) return { state: 'fills', words: `behind by ${count(missing)} entries`, part }
  return { state: 'follows', words: `follows ${partition.leader}` }
}

/** What the cells mean. */
export const legend = () =>
  [
    ['leads', 'leads'],
    ['follows', 'has a copy'],
    ['fills', 'behind, or being filled'],
    ['lost', 'down'],
    ['leaderless', 'no leader'],
  ].map(
    ([state, words]) =>
      /** @type {const} */ ([
        svg.svg(
          { viewBox: '0 0 10 16', 'aria-hidden': 'true' },
          svg.rect({ class: `cell ${state}`, width: 10, height: 16, rx: 2 }),
        ),
        words,
      ]),
  )
