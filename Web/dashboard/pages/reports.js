import { closeReports, deleteMessage } from '../model/actions.js'
import { html } from '../draw/elements.js'
import { several } from '../draw/words.js'
import { toMessage, toUser } from '../parts/links.js'
import { tableOf } from '../parts/table.js'
import { time } from '../parts/time.js'

const { section, h1, p, button, bdi, span, div, ul, li } = html
const longest = 1000
const mostReasons = 5

/**
 * `message` is null if retention has removed it, or it cannot be read at the moment.
 * @typedef {{
 *   conversation_id: string, seq: number, reporter_id: string, reason: string, reported_at: string,
 *   reporter_count: number,
 *   message: {
 *     id: string, sender_id: string, content: any, deleted?: boolean, attachments?: { name: string }[],
 *     poll?: { options: string[] }, preview?: { url: string, title: string | null, description: string | null }
 *   } | null
 * }} Report
 */

/**
 * Messages that users have reported, the oldest first.
 * @type {import('./visit.js').Page}
 */
export const reports = {
  title: () => 'Reports',
  every: 5,
  async load({ admin, people, watch }) {
    const answer = await admin.get('/admin/reports')
    const reports = /** @type {Report[]} */ (answer.reports)
    const users = reports.flatMap(({ reporter_id, message }) => [reporter_id, message?.sender_id ?? reporter_id])
    watch.reported = answer.message_count
    return { count: answer.message_count, cases: byMessage(reports), names: await people.names(users) }
  },
  draw({ change }, loaded) {
    if (!loaded) return null
    const cases = /** @type {Case[]} */ (loaded.cases)
    if (!cases.length) return [h1({ class: 'title' }, 'No open reports'), p('Messages that users report appear here.')]
    const user = (/** @type {string} */ id) => toUser(id, bdi(loaded.names.get(id)))
    const said = (/** @type {Report} */ one) => li(user(one.reporter_id), one.reason !== '' && [': ', bdi(one.reason)])
    return [
      h1({ class: 'title' }, several(loaded.count, 'reported message')),
      p(
        loaded.count > cases.length && 'Only the oldest are shown. ',
        'Choose a sender to log them out or to disable their account.',
      ),
      section(
        { class: 'reports' },
        tableOf('Reports', cases, (one) => `${one.conversation_id} ${one.seq}`, {
          Message: ({ message }) => quote(message),
          Sender: ({ message }) => (message ? user(message.sender_id) : '–'),
          'Reported by': (one) => several(one.reporter_count, 'person', 'people'),
          Reasons: ({ all }) => ul(all.slice(0, mostReasons).map(said)),
          Since: (one) => time(one.reported_at),
          '': ({ conversation_id: conversation, seq, message }) =>
            div(
              { class: 'choices' },
              button({ type: 'button', onclick: () => change(closeReports(conversation, seq)) }, 'Close…'),
              !message?.deleted &&
                button(
                  {
                    type: 'button',
                    class: 'grave',
                    onclick: () => change(deleteMessage(conversation, seq, message ? excerpt(message, 80) : '')),
                  },
                  'Delete…',
                ),
            ),
        }),
      ),
    ]
  },
}

/**
 * The first report of a message, with all of them.
 * @typedef {Report & { all: Report[] }} Case
 */

/** @param {Report[]} reports @returns {Case[]} */
function byMessage(reports) {
  /** @type {Map<string, Case>} */
  const cases = new Map()
  for (const report of reports) {
    const key = `${report.conversation_id} ${report.seq}`
    const known = cases.get(key) ?? { ...report, all: /** @type {Report[]} */ ([]) }
    known.message ??= report.message
    known.all.push(report)
    cases.set(key, known)
  }
  return [...cases.values()]
}

/** @param {Report['message']} message */
function quote(message) {
  if (!message) return span({ class: 'word' }, 'Removed, or not readable at the moment')
  if (message.deleted) return span({ class: 'word' }, 'Deleted since')
  return toMessage(message.id, bdi(excerpt(message, longest) || '(empty)'))
}

/** @param {NonNullable<Report['message']>} message @param {number} length */
function excerpt({ content, attachments = [], poll, preview }, length) {
  const files = attachments.map(({ name }) => `📎 ${name} `).join('')
  const words = typeof content === 'string' ? content : JSON.stringify(content)
  // The sender has chosen these too, so they may be what the report is about.
  const others = [...poll?.options ?? [], preview?.title, preview?.description, preview?.url].filter(Boolean)
  const text = files + [words, ...others].join(' · ')
  return text.length > length ? `${text.slice(0, length)}…` : text
}
