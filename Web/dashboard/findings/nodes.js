import { several } from '../draw/words.js'
import { isDown } from '../model/look.js'
import { bad, note, warn } from './finding.js'

/** @typedef {import('../model/look.js').Look} Look */

export const startCommand = (/** @type {string} */ node) => `roost node --id ${node} --config cluster.json`

/** @param {Look} look */
export function down(look) {
  const isOutage = look.leaderless.length > 0
  const last = spare(look) > 0 ? '' : ' But no other node may fail until it is back.'
  return look.nodes
    .filter(isDown)
    .map(({ id, host, status }) =>
      warn(
        status === 'dead' ? `${id} is down` : `${id} was stopped or drained`,
        isOutage ? '' : `The others have taken over, and no message is lost.${last}`,
        `Start it again on ${host}.${isOutage ? '' : ' If it is gone for good, remove it.'}`,
        { node: id, command: startCommand(id) },
      ),
    )
}

/**
 * How many more nodes may go before some partition has no majority.
 * @param {Look} look
 */
function spare({ partitions, nodes }) {
  const up = new Set(nodes.filter((node) => !isDown(node)).map((node) => node.id))
  const spares = partitions.flatMap((partition) => {
    const voters = partition?.replicas.filter((replica) => replica.role === 'voter') ?? []
    const majority = Math.floor(voters.length / 2) + 1
    return voters.length ? [voters.filter((voter) => up.has(voter.node_id)).length - majority] : []
  })
  return Math.min(...spares)
}

/** @param {Look} look */
export const silent = ({ nodes, leaderless }) =>
  nodes
    .filter((node) => node.status === 'suspect')
    .map(({ id }) =>
      warn(
        `${id} does not answer`,
        'The other nodes keep asking it.',
        leaderless.length
          ? 'See whether it runs.'
          : 'Wait a few seconds: either it answers, or the others take over.',
        { node: id },
      ),
    )

/** @param {Look} look */
export function links({ links, nodes }) {
  const up = new Set(nodes.filter((node) => node.status === 'alive').map((node) => node.id))
  const broken = links.filter((link) => !link.isUp && up.has(link.from) && up.has(link.to))
  const first = 'Check the network between them. Each must reach the peer port of the other.'
  return broken.map(({ from, to, error }) =>
    warn(`${from} and ${to} cannot reach each other`, error ? `The last error was: ${error}.` : '', first),
  )
}

/** @param {Look} look */
export const problems = ({ nodes }) =>
  nodes.flatMap(({ id, says }) => {
    const lines = says?.cluster?.problems ?? []
    return lines.length ? [bad(`${id} needs an operator`, '', `${lines.join('; ')}.`, { node: id })] : []
  })

/** @param {Look} look */
export const drained = ({ nodes }) =>
  nodes
    .filter((node) => node.says?.cluster?.status === 'draining' && node.ring === 'active')
    .map(({ id }) =>
      note(
        `${id} is drained`,
        'It takes no sessions and leads nothing, but keeps its copies.',
        'Restart it to have it back.',
        { node: id },
      ),
    )

/** @param {Look} look */
export const leaving = ({ nodes }) =>
  nodes
    .filter((node) => node.ring === 'leaving')
    .map(({ id, holds }) =>
      note(
        `${id} is leaving`,
        `It has ${several(holds, 'copy', 'copies')} left to hand over.`,
        'Wait: it stops by itself.',
        {
          node: id,
        },
      ),
    )
