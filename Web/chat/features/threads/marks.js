import { arrange, element, icon, write } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { roost } from '../../base/roost.js'
import { exact, when } from '../../base/text/time.js'

/** @typedef {import('/client.js').Message} Message */

export const styles = 'features/threads/threads.css'

const FACES = 4

/**
 * Marks a root, or a reply that is in the chat too. In a chat the marks open the thread, and inside it they are text.
 * @param {HTMLElement} item @param {Message} message @param {boolean} isInThread
 */
export function drawMarks(item, { replies, thread, alsoInMain }, isInThread) {
  /** @param {string} className @param {(Node | string)[]} content */
  const mark = (className, ...content) => {
    if (isInThread) return element('p', { className }, ...content)
    const button = element('button', { type: 'button', tabIndex: -1, className }, ...content)
    button.dataset.do = 'thread'
    return button
  }
  if ((isInThread ? alsoInMain : thread) && !item.querySelector('.in-both')) {
    const text = isInThread ? t('Also sent to the chat') : t('Replied in a thread')
    item.querySelector('.quote')?.before(mark('in-both', icon('thread'), text))
  }
  const shown = item.querySelector('.replies')
  if (replies) drawReplies(shown ?? item.appendChild(mark('replies', ...replyParts())), replies)
  else shown?.remove()
}

/** The empty children of an element for `drawReplies`. */
export const replyParts = () =>
  [element('span', { className: 'faces', ariaHidden: true }), element('b'), ' ', element('time', { className: 'clip' })]

/**
 * Shows who has replied, how many replies there are, and when the last one came.
 * @param {Element} line @param {import('/client.js').Replies} replies
 */
export function drawReplies(line, { users, count, lastAt }) {
  const [faces, number, time] = line.children
  arrange(faces, users.slice(0, FACES), () => element('roost-avatar'),
    (/** @type {import('../../conversation/people/avatar.js').UserAvatar} */ face, /** @type {unknown} */ user) =>
      face.show(user))
  write(number, t('{count} replies', { count }))
  write(time, t('Last reply {time}', { time: when(lastAt, roost.now()) }))
  time.setAttribute('title', exact(lastAt))
}
