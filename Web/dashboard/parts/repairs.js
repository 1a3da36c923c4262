import { html } from '../draw/elements.js'
import { count, list, several } from '../draw/words.js'

const { section, h2, p, ul, li, label, progress, a } = html

/**
 * What is being filled, moved and repaired.
 * @param {import('../model/look.js').Look} look
 */
export function repairs({ cluster, copies, partitions, nodes }) {
  const filling = nodes.filter((node) => node.fills > 0)
  const disks = nodes.flatMap(({ id, says }) => (says?.cluster ? [{ id, ...says.cluster.storage }] : []))
  const sick = disks.filter((disk) => disk.full || disk.stalled || disk.damaged_rows)
  const known = disks.length === nodes.length ? 'any disk' : `the disk of ${list(disks.map((disk) => disk.id))}`
  const rest = sick.length ? 'the other disks that answer' : known
  const moving = cluster.unsettled_partitions
  return section(
    { class: 'repairs' },
    h2('Copies and disks'),
    p(copies),
    filling.map((node) => filled(node.id, partitions)),
    moving > 0 && p(`${several(moving, 'partition')} on the move.`),
    ul(sick.map((disk) => li({ 'data-key': disk.id }, a({ href: `#/nodes/${disk.id}` }, disk.id), ': ', damage(disk)))),
    p({ class: 'hint', title: 'Nodes read all that they have on disk in turn' }, `No damage on ${rest}.`),
  )
}

/** @param {string} id @param {(import('../model/look.js').Partition | null)[]} partitions */
function filled(id, partitions) {
  const learners = partitions.flatMap(
    (partition) =>
      partition?.replicas
        .filter((replica) => replica.node_id === id && replica.role === 'learner')
        .map((replica) => ({ has: replica.match_index, all: partition.last_index })) ?? [],
  )
  const what = `${several(learners.length, 'copy', 'copies')} on ${id} being filled`
  // Only a partition's leader knows how far they are.
  const known = learners.filter((learner) => learner.has !== null)
  const has = known.reduce((sum, learner) => sum + (learner.has ?? 0), 0)
  const all = known.reduce((sum, learner) => sum + learner.all, 0)
  return known.length
    ? label(
        { 'data-key': id },
        `${what}, ${count(all - has)} of ${count(all)} entries to go`,
        progress({ max: all || 1, value: has }),
      )
    : p({ 'data-key': id }, `${what}.`)
}

/** @param {import('../model/overview.js').Storage} storage */
export function damage(storage) {
  if (storage.full) return 'full or read-only'
  if (storage.stalled) return 'hangs or is very slow'
  if (storage.waiting_rows) return `${several(storage.waiting_rows, 'damaged row')} to be repaired`
  return storage.damaged_rows ? `${several(storage.repaired_rows, 'damaged row')} repaired` : 'no damage found'
}
