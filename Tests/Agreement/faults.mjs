// What happens to a cluster while the changes are made. Each fault gets the cluster, and `each`, which runs a step for
// the `Trial` of every seed that shares the cluster and has not failed.

import { setTimeout as pause } from 'node:timers/promises'
import { compareWithImport } from './import.mjs'
import { SETTLING } from './patience.mjs'

/** All devices are connected to `own`. The changes are made at `acting`, which no fault hits. */
export const NODES = { own: 0, acting: 1, other: 2 }

/** The others declare a silent node dead well within this time, and the SDKs do not give up their sessions yet. */
const SILENCE = 8_000

/** Makes all changes while the fault lasts. It ends after `duration`, even if a busy machine has not made them all. */
async function across(each, { begin, end, duration = SILENCE, first = () => {} }) {
  const gates = []
  await each(({ devices }) => gates.push(...devices.map(({ gate }) => gate)))
  for (const gate of gates) gate.refusesSessions = true
  await begin(gates)
  const changes = each(async trial => {
    await first(trial)
    await trial.change({ spread: SILENCE / 2 })
  })
  await Promise.all([changes, pause(duration).then(() => end(gates))])
  await each(trial => trial.checkCoverage())
  await each(trial => trial.compare())
  for (const gate of gates) gate.refusesSessions = false
}

const stopped = node => (cluster, each) =>
  across(each, { begin: () => cluster.signal(node, 'SIGSTOP'), end: () => cluster.signal(node, 'SIGCONT') })

export const FAULTS = {
  /** The changes come in parts, because a later change can repair what an earlier one has left wrong. */
  async 'no fault, and an export'(cluster, each) {
    for (const share of [1 / 3, 1 / 2, 1]) {
      await each(trial => trial.change({ share }))
      await each(trial => trial.compare())
    }
    await each(trial => trial.checkCoverage())
    await compareWithImport(cluster, each)
  },

  'a paused own node': stopped(NODES.own),

  'a frozen other node': stopped(NODES.other),

  'a killed other node': (cluster, each) =>
    across(each, { begin: () => cluster.kill(NODES.other), end: () => cluster.start(NODES.other) }),

  'a slow reader': (_, each) => across(each, {
    begin: gates => gates.forEach(gate => gate.stopReading()),
    first: trial => trial.flood(),
    end: gates => gates.forEach(gate => gate.resumeReading()),
    duration: 1.5 * SILENCE,
  }),

  /** The first changes are lost, and the later ones reuse their seqs and revisions. */
  async 'a restore'(cluster, each) {
    await cluster.run('backup', '--to', 'backups', '--rate', '100')
    await each(trial => trial.change())
    await each(trial => trial.checkCoverage())
    await pause(SETTLING)
    await cluster.restore('backups')
    await each(trial => trial.signInAgain())
    await each(trial => trial.compare())
    await each(trial => trial.prepareAgain())
    await each(trial => trial.change())
    await each(trial => trial.compare())
  },
}
