import { certificates } from './certificates.js'
import { clocks, disks, load } from './machines.js'
import { down, drained, leaving, links, problems, silent } from './nodes.js'
import { filling, leaderless, moving, starting, tooFewNodes, unanswered } from './partitions.js'

/** Equally bad ones are told in this order. */
const all = [
  ...[starting, leaderless, unanswered, disks, problems, down, silent, filling, moving, tooFewNodes],
  ...[links, certificates, clocks, load, drained, leaving],
]
const levels = ['bad', 'warn', 'note']

/**
 * All that is not as it should be, the worst first.
 * @param {import('../model/look.js').Look} look
 * @param {import('../model/history.js').History} history
 * @returns {import('./finding.js').Finding[]}
 */
export const findings = (look, history) =>
  all.flatMap((find) => find(look, history)).sort((a, b) => levels.indexOf(a.level) - levels.indexOf(b.level))
