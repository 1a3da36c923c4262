import { html } from '../draw/elements.js'
import { bytes, count, several } from '../draw/words.js'
import { deleteGroup } from '../model/groups.js'
import { missing, toMessage, toNode, toUser } from '../parts/links.js'
import { tableOf } from '../parts/table.js'
import { time } from '../parts/time.js'

const { section, h1, h2, p, span, code, button } = html

/**
 * `current` is false of those who have left.
 * @typedef {{ user_id: string, role: string, current: boolean }} Member
 * @typedef {{ user_id: string, device_id: string, seq: number }} Cursor
 * @typedef {{ id: string, username: string, sent_at: number, type: string, bytes: number, deleted?: boolean }} Message
 */

/**
 * A conversation: its members, and how far their devices are.
 * @type {import('./visit.js').Page}
 */
export const conversation = {
  title: () => 'Conversation',
  every: 3,
  async load({ admin, people }, id) {
    const [told, latest] = await Promise.all([
      admin.get(`/admin/conversations/${id}`),
      admin.getIfThere(`/admin/conversations/${id}/messages?limit=50`),
    ])
    const names = await people.names(told.members.map((/** @type {Member} */ member) => member.user_id))
    return { told, names, messages: latest?.messages ?? [] }
  },
  draw({ change }, loaded, id) {
    if (!loaded) return null
    const { told, names, messages } = loaded
    const { type, name, partition, leader, last_seq: last } = told
    const members = several(told.member_count, 'member')
    return [
      h1({ class: 'title' }, name || `A ${type} conversation`, span({ class: 'word' }, members)),
      told.description && p({ class: 'description', dir: 'auto' }, told.description),
      p('Created ', time(told.created_at), '. ', code({ class: 'id' }, id)),
      p(
        `${several(last, 'entry', 'entries')} in partition ${partition}, led by `,
        leader ? toNode(leader) : 'nobody',
        '.',
      ),
      section(h2('How far the devices are'), progressTable(told, names)),
      messages.length > 0 && section(h2('Latest messages'), messagesTable(messages)),
      ['group', 'channel'].includes(type) &&
        section(
          { class: 'actions' },
          h2('Change'),
          button({ type: 'button', class: 'grave', onclick: () => change(deleteGroup(told)) }, `Delete ${type}…`),
        ),
    ]
  },
}

/**
 * Those who lack most come first.
 * @param {{ members: Member[], cursors: Cursor[], last_seq: number }} told
 * @param {Map<string, string>} names
 */
function progressTable({ members, cursors, last_seq: last }, names) {
  const rows = members.flatMap((member) => {
    const own = cursors.filter((cursor) => cursor.user_id === member.user_id)
    return own.length
      ? own.map(({ device_id: device, seq }) => ({ member, device, seq }))
      : [{ member, device: '–', seq: 0 }]
  })
  rows.sort((a, b) => a.seq - b.seq)
  return tableOf('Members and their devices', rows, ({ member, device }) => `${member.user_id} ${device}`, {
    Member: ({ member }) => toUser(member.user_id, names.get(member.user_id) ?? member.user_id),
    Role: ({ member }) => (member.current ? member.role : 'has left'),
    Device: ({ device }) => device,
    Has: ({ member, seq }) => {
      if (seq === last) return 'all'
      const progress = seq ? `up to ${count(seq)} of ${count(last)}` : 'nothing yet'
      // What came after somebody left is not meant for them.
      return member.current ? missing(progress) : progress
    },
  })
}

/**
 * That there was a message, not what it says.
 * @param {Message[]} messages
 */
const messagesTable = (messages) =>
  tableOf('Latest messages', messages, (message) => message.id, {
    Sent: (message) => toMessage(message.id, time(message.sent_at)),
    By: (message) => message.username,
    Kind: (message) => (message.deleted ? 'deleted' : message.type),
    Size: (message) => bytes(message.bytes),
  })
