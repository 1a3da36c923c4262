// Compares new devices at a cluster with new devices at a cluster that has imported its export.

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Cluster } from './cluster.mjs'
import { withoutLeftGroups } from './exceptions.mjs'
import { sentencesOf, snapshotDifferences } from './snapshots.mjs'

/** The properties that show only what docs/reference/export-format.md says is lost, by the words of that page. */
const LOST = {
  'past changes of members and names': ['timeline'],
  'devices, so nobody has a last seen, and what was delivered shows as sent': [
    'online', 'presence', 'lastSeen', 'last_seen', 'delivered_seq',
  ],
  'marks as unread': ['unreadFrom', 'unread_from'],
  'reset links': ['resetLink', 'resetLinks', 'reset_link', 'reset_links'],
  'revisions, the number of messages and the changed_at of scheduled messages begin anew': [
    'revision', 'number', 'changedAt', 'changed_at',
  ],
}
const lost = new Set(Object.values(LOST).flat())

/** The properties that hold a seq. */
const SEQS = /^(seq|thread|reply_to|(last|read)(Seq|_seq)|clearedTo|cleared_to)$/

/** Exports a cluster. Beside the file, this resolves with the messages of each conversation, and its absences. */
async function exportOf(cluster) {
  const text = await cluster.run('export', '--passwords', '--files', 'files', '--rate', '100')
  const messages = {}
  const absences = {}
  /** The conversations that somebody has left or blocked. */
  const cutOff = new Set()
  for (const record of text.trim().split('\n').map(line => JSON.parse(line))) {
    if (record.record === 'conversation') messages[record.id] = []
    if (record.record === 'message') messages[record.conversation_id].push(record)
    if (record.blocked_after || record.memberships?.at(-1)?.through) cutOff.add(record.conversation_id)
    if (record.memberships?.length > 1) {
      absences[record.conversation_id] = (absences[record.conversation_id] ?? 0) + record.memberships.length - 1
    }
  }
  return { text, messages, absences, cutOff }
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

/** The ids of the conversations whose last message, as a snapshot shows it, is one that an import leaves out. */
function endingInLoss(value) {
  if (typeof value !== 'object' || value === null) return []
  return isLeftOut(value.lastMessage) ? [value.id] : Object.values(value).flatMap(endingInLoss)
}

/** Whether a difference follows from a loss. `value` is what the import shows, and `before` the snapshot of `other`. */
function followsFromLoss({ path, value, other }, messages, before) {
  const all = Object.entries(messages).find(([id]) => path.includes(id))?.[1] ?? []
  // Times are in seconds or milliseconds.
  const isTimeOf = ({ sent_at }) => [1, 1_000].some(unit => Math.abs(other / unit - sent_at) < 0.001)
  const endsInLoss = () =>
    all.findLast(({ thread }) => !thread)?.deleted || endingInLoss(before).some(id => path.includes(id))
  const hasLostLast = (/\.(lastMessage\b|activeAt$)/.test(path) && endsInLoss()) ||
    (path.endsWith('.activeAt') && all.some(each => each.deleted && isTimeOf(each)))
  // The order of the list follows from `activeAt`, which is compared.
  const isOrderOfList = /^(list\.items|client\.conversations)\.firstOutOfOrder$/.test(path)
  // An answer that is still being streamed is exported empty.
  const isOpenAnswer = all.some(({ id, streaming }) => streaming && path.includes(id))
  return hasLostLast || isOrderOfList || isOpenAnswer || (value === 'sent' && other === 'delivered')
}

/** Whether a read mark is lower, or a count higher, because an absence in which no message was missed is lost. */
function followsFromLostAbsence({ path, value, other }, original, imported) {
  const chat = Object.keys(original.messages).find(id => path.includes(id))
  const isLost = id => (chat ?? id) === id && (imported.absences[id] ?? 0) < original.absences[id]
  const isLessRead = (/\.(readSeq|read_seq)$/.test(path) && value < other) || path.includes('.firstUnread') ||
    (/\.(\w*[uU]nread|\w*[mM]entions|badge)$/.test(path) && value > other)
  return isLessRead && Object.keys(original.absences).some(isLost)
}

/** Whether a vote, reaction or pin is missing, because an import dates it after somebody has left or blocked. */
function isLateMarking({ path }, { cutOff }) {
  return /\.(poll|reactions|pinned|isPinned|my_votes)\b/.test(path) && [...cutOff].some(id => path.includes(id))
}

/** Two read marks of a thread say the same if both have passed its last reply. */
function areBothAtEnd({ path, value, other }, messages) {
  const [, id, root] = /threads\.(\S+) (\d+)\.(?:summary\.)?readSeq$/.exec(path) ?? []
  const kept = messages[id]?.filter(({ deleted }) => !deleted) ?? []
  const last = kept.findLastIndex(({ thread }) => thread && thread === kept[root - 1]?.seq)
  return last >= 0 && Math.min(value, other) > last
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
      const found = snapshotDifferences(twin.sdk, one, other).filter(each =>
        !followsFromLoss(each, original.messages, before) && !followsFromLostAbsence(each, original, imported) &&
        !isLateMarking(each, original) && !areBothAtEnd(each, original.messages))
      return sentencesOf(found, 'before the export').map(text => `${twin.label}, after an import: ${text}`)
    }
    await each(trial => trial.compareElsewhere(copy.url(0), differences))
  } finally {
    await copy.stop()
  }
}
