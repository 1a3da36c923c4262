// Compares new devices at a cluster with new devices at a cluster that has imported its export.

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Cluster } from './cluster.mjs'
import { withoutLeftGroups } from './exceptions.mjs'
import { sentencesOf, snapshotDifferences } from './snapshots.mjs'

/** The properties that show only what docs/operating/backup.md says is lost, by the words of that page. */
const LOST = {
  'past changes of members and names': ['timeline'],
  'devices, so nobody has a last seen, and what was delivered shows as sent': [
    'online', 'presence', 'lastSeen', 'last_seen', 'delivered_seq',
  ],
  'reset links': ['resetLink', 'reset_link'],
  'revisions, the number of messages and the changed_at of scheduled messages begin anew': [
    'revision', 'number', 'changedAt', 'changed_at',
  ],
}
const lost = new Set(Object.values(LOST).flat())

/** The properties that hold a seq. */
const SEQS = /^(seq|thread|reply_to|(last|read)(Seq|_seq)|clearedTo|cleared_to)$/

/** Exports a cluster. Beside the file, this resolves with the messages of each conversation. */
async function exportOf(cluster) {
  const text = await cluster.run('export', '--passwords', '--files', 'files', '--rate', '100')
  const messages = {}
  for (const record of text.trim().split('\n').map(line => JSON.parse(line))) {
    if (record.record === 'conversation') messages[record.id] = []
    if (record.record === 'message') messages[record.conversation_id].push(record)
  }
  return { text, messages }
}

/** An import leaves out deleted messages, except for the roots of threads. */
const isLeftOut = each => Boolean(each?.sender ?? each?.sender_id) && (each.deleted || each.isDeleted) && !each.replies

/** Takes the losses out of a snapshot, and replaces each seq with the number of kept messages up to it. */
function comparable(value, messages, chat) {
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.filter(each => !isLeftOut(each)).map(each => comparable(each, messages, chat))
  const own = [value.conversationId, value.conversation_id, value.conversation, value.id, value.id?.conversation]
    .find(id => typeof id === 'string' && id in messages) ?? chat
  const rank = (seq, id = own) => messages[id].filter(each => !each.deleted && each.seq <= seq).length
  return Object.fromEntries(Object.entries(value).filter(([key]) => !lost.has(key)).map(([key, part]) => {
    const [id, root] = key.split(' ')
    if (id in messages) return [root ? `${id} ${rank(root, id)}` : id, comparable(part, messages, id)]
    if (SEQS.test(key) && typeof part === 'number') return [key, rank(part)]
    if (key === 'key') return [key, part.replace(/(?<=\/)\d+$/, seq => rank(seq))]
    if (key === 'missed') {
      // Nodes list these ranges only as far as the member has received, and an import knows that only from the reading.
      const ranges = part.map(({ from, to }) => [rank(from - 1), rank(Math.min(to, value.read_seq))])
      return [key, ranges.filter(([after, through]) => after < through)]
    }
    return [key, comparable(part, messages, own)]
  }))
}

/** Whether a difference follows from a loss. `value` is what the import shows. */
function followsFromLoss({ path, value, other }, messages) {
  const last = Object.entries(messages).find(([id]) => path.includes(id))?.[1].findLast(({ thread }) => !thread)
  const hasLostLast = last?.deleted && /\.(lastMessage\b|activeAt$)/.test(path)
  // The order of the list follows from `activeAt`, which is compared.
  const isOrderOfList = /^(list\.items|client\.conversations)\.firstOutOfOrder$/.test(path)
  return hasLostLast || isOrderOfList || (value === 'sent' && other === 'delivered')
}

export async function compareWithImport(cluster, each) {
  const original = await exportOf(cluster)
  const copy = await Cluster.start(1)
  try {
    writeFileSync(join(copy.directory, 'all.jsonl'), original.text)
    await copy.run('import', 'all.jsonl', '--files', join(cluster.directory, 'files'), '--rate', '100')
    const imported = await exportOf(copy)
    const differences = async (twin, before) => {
      const { wrongEvents: _, ...after } = await twin.ask({ op: 'snapshot', asks: true })
      const [one, other] = [[after, imported], [before, original]]
        .map(([snapshot, { messages }]) => comparable(withoutLeftGroups(snapshot), messages))
      const found = snapshotDifferences(twin.sdk, one, other)
      return sentencesOf(found.filter(each => !followsFromLoss(each, original.messages)), 'before the export')
        .map(text => `${twin.label}, after an import: ${text}`)
    }
    await each(trial => trial.compareElsewhere(copy.url(0), differences))
  } finally {
    await copy.stop()
  }
}
