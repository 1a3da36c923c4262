// What happens to a cluster while the changes are made. Each fault gets the cluster, and `each`, which runs a step for
// the `Trial` of every seed that shares the cluster and has not failed.

import { setTimeout as pause } from 'node:timers/promises'
import { compareWithImport } from './import.mjs'
import { SETTLING } from './patience.mjs'

/** All devices are connected to `own`. The changes are made at `acting`, which no fault hits. */
export const NODES = { own: 0, acting: 1, other: 2 }

/** The others declare a silent node dead well within this time, and the SDKs do not give up their sessions yet. */
const SILENCE = 8_000

async function compareAll(each) {
  await each(trial => trial.checkCoverage())
  await each(trial => trial.compare())
}

/** Makes all changes while a node is out. It comes back in time, even if a busy machine has not made them all. */
async function across(each, begin, end) {
  await begin()
  await Promise.all([each(trial => trial.change({ spread: SILENCE / 2 })), pause(SILENCE).then(end)])
  await compareAll(each)
}

const stopped = node => (cluster, each) =>
  across(each, () => cluster.signal(node, 'SIGSTOP'), () => cluster.signal(node, 'SIGCONT'))

export const FAULTS = {
  /** The changes come in two parts, because a later change can repair what an earlier one has left wrong. */
  async 'no fault, and an export'(cluster, each) {
    await each(trial => trial.change({ share: 1 / 2 }))
    await each(trial => trial.compare())
    await each(trial => trial.change())
    await compareAll(each)
    await compareWithImport(cluster, each)
  },

  'a paused own node': stopped(NODES.own),

  'a frozen other node': stopped(NODES.other),

  'a killed other node': (cluster, each) =>
    across(each, () => cluster.kill(NODES.other), () => cluster.start(NODES.other)),

  async 'a slow reader'(_, each) {
    await each(async trial => {
      const gates = trial.devices.filter(({ name }) => name === 'bob').map(({ gate }) => gate)
      for (const gate of gates) gate.readSlowly()
      await trial.flood()
      await trial.change()
      await pause(SETTLING)
      for (const gate of gates) gate.readAll()
    })
    await compareAll(each)
  },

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
