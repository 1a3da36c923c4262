import { closeReports } from '../model/actions.js'
import { html } from '../draw/elements.js'
import { several } from '../draw/words.js'
import { toMessage, toUser } from '../parts/links.js'
import { tableOf } from '../parts/table.js'
import { time } from '../parts/time.js'

const { section, h1, p, button, bdi, span } = html
const longest = 1000

/**
 * `message` is null if it was removed meanwhile.
 * @typedef {{
 *   conversation_id: string, seq: number, reporter_id: string, reason: string, reported_at: string,
 *   message: { id: string, sender_id: string, content: any, deleted?: boolean, attachments?: { name: string }[] } | null
 * }} Report
 */

/**
 * Messages that users have reported, the oldest first.
 * @type {import('./visit.js').Page}
 */
export const reports = {
  title: () => 'Reports',
  every: 5,
  async load({ admin, people }) {
    const { count, reports } = /** @type {{ count: number, reports: Report[] }} */ (await admin.get('/admin/reports'))
    const users = reports.flatMap(({ reporter_id, message }) => [reporter_id, message?.sender_id ?? reporter_id])
    return { count, reports, names: await people.names(users) }
  },
  draw({ change }, loaded) {
    if (!loaded) return null
    const reports = /** @type {Report[]} */ (loaded.reports)
    if (!reports.length) return [h1({ class: 'title' }, 'No open reports'), p('Messages that users report appear here.')]
    const user = (/** @type {string} */ id) => toUser(id, loaded.names.get(id))
    return [
      h1({ class: 'title' }, several(loaded.count, 'open report')),
      p(
        loaded.count > reports.length && `These are the oldest ${reports.length}. `,
        'Choose a sender to log them out or to disable their account.',
      ),
      section(
        { class: 'reports' },
        tableOf('Reports', reports, (one) => `${one.conversation_id} ${one.seq} ${one.reporter_id}`, {
          Message: ({ message }) => quote(message),
          Sender: ({ message }) => (message ? user(message.sender_id) : '–'),
          'Reported by': (one) => user(one.reporter_id),
          Reason: (one) => bdi(one.reason || '–'),
          When: (one) => time(one.reported_at),
          '': (one) =>
            button({ type: 'button', onclick: () => change(closeReports(one.conversation_id, one.seq)) }, 'Close…'),
        }),
      ),
    ]
  },
}

/** @param {Report['message']} message */
function quote(message) {
  if (!message || message.deleted) return span({ class: 'word' }, 'Deleted since')
  const { id, content, attachments = [] } = message
  const files = attachments.map(({ name }) => `📎 ${name} `).join('')
  const text = files + (typeof content === 'string' ? content : JSON.stringify(content))
  return toMessage(id, bdi(text.length > longest ? `${text.slice(0, longest)}…` : text || '(empty)'))
}
