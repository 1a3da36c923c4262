import { element } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { placeOfMessage, routeOf } from '../../base/route.js'
import { nameOf, origin, summary, wordsReady } from '../../base/text/summary.js'
import { ask } from '../../base/ui/ask.js'
import { section } from '../../base/ui/dialog.js'

/** @typedef {import('/client.js').TeamReport} Report */

/** The part of the Team page with the reported messages of open groups. It is hidden while there are none. */
export function reports() {
  const list = element('ul', { className: 'reports', ariaLabel: t('Reported messages') })
  const part = section(t('Reported messages'), () => attempt(reload(), 'team').then(() => list))
  part.hidden = true
  let loads = 0
  reload().catch(() => {})
  // The page stays open beside the chat, in which the admin may delete the message.
  /** @type {() => void} */
  const stop = roost.on('gone', () => !part.isConnected ? stop() : part.hidden || reload().catch(() => {}))
  return part

  async function reload() {
    const load = ++loads
    const found = await roost.team.reports()
    await Promise.all(found.map(({ message }) => wordsReady(message)))
    if (load !== loads) return
    /** @type {Map<string, Report[]>} */
    const byMessage = new Map()
    for (const report of found) {
      const key = `${report.conversationId}/${report.seq}`
      byMessage.set(key, [...byMessage.get(key) ?? [], report])
    }
    list.replaceChildren(...[...byMessage.values()].map(each => rowOf(each, reload)))
    part.hidden = !found.length
  }
}

/** @param {Report[]} reports of one message @param {() => Promise<void>} reload */
function rowOf(reports, reload) {
  const [report] = reports
  const { message } = report
  const title = report.conversationName ?? t('Group')
  const isThere = message !== null && !message.deleted
  /** @param {string} label @param {() => unknown} onclick */
  const button = (label, onclick) => element('button', { type: 'button', onclick }, label)
  async function remove() {
    if (!await ask(t('Delete this message?'), [t('Delete for everyone')])) return
    await attempt(roost.team.deleteMessage(report).then(reload), 'team')
  }
  const actions = element('div', { className: 'actions' },
    ...isThere ? [button(t('View'), () => routeOf().go(placeOfMessage(message))), button(t('Delete'), remove)] : [],
    button(t('Close report'), () => attempt(roost.team.closeReports(report).then(reload), 'team')))
  return element('li', {},
    element('strong', { dir: 'auto' }, message ? origin(message, { type: 'group', title }) : title),
    element('blockquote', { dir: 'auto' }, message ? summary(message) : t('That message is not there any more.')),
    ...reports.map(({ reporter, reason }) =>
      element('small', {}, element('bdi', {}, nameOf(reporter)), ': ', element('bdi', {}, reason))),
    actions)
}
