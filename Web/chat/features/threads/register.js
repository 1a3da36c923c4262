import { element } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { preloads, show, withModule } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { routeOf, threadOf } from '../../base/route.js'
import { drawThreadCount } from '../../conversation/rows.js'
import {
  chatFilters, composerExtensions, frameExtensions, listExtensions, messageMarks, messageMenu, messageTools,
  messageTraits, viewExtensions,
} from '../../conversation/slots.js'
import { withAlsoInMain } from './also-in-main.js'
import { followRootless } from './rootless.js'
import { threadTraits } from './traits.js'

/** @param {import('/client.js').Message} message @param {HTMLElement} list */
const openThread = (message, list) => routeOf(list).go(threadOf(message))

/** @param {import('/client.js').Message} message @param {import('../../conversation/slots.js').Chat} chat */
const mayReplyInThread = (message, chat) =>
  !chat.rootSeq && chat.conversation.canSend && Boolean(message.seq) && !message.deleted

messageTools.push({
  name: 'thread', label: () => t('Reply in thread'), key: 't', isOffered: mayReplyInThread, run: openThread,
})

messageMenu.afterReply.push((message, chat, list) => [
  mayReplyInThread(message, chat) && roost.hasThreads !== false &&
    ['thread', t('Reply in thread'), () => openThread(message, list)],
])

messageTraits.push(threadTraits)

messageMarks.push((item, chat, previous) => {
  const { replies, thread } = item.message
  // An application's own client may show replies among the messages, and then no thread shows them again.
  if (roost.hasThreads === false || !(replies || thread || previous?.replies)) return
  withModule('features/threads/marks.js', (/** @type {typeof import('./marks.js')} */ { drawMarks }) =>
    drawMarks(item, item.message, Boolean(chat.rootSeq)))
})

listExtensions.push(list => ({ locate: seq => show('features/threads/locate.js', list, seq) }))

composerExtensions.push(withAlsoInMain)

viewExtensions.push(view => {
  const count = element('button', {
    type: 'button', className: 'thread-count', ariaHasPopup: 'dialog', hidden: true,
    onclick: () => show('features/threads/list.js', view, view.chat.id),
  })
  count.dataset.part = 'threads'
  view.addButtons(count)
  const rootless = element('button', { type: 'button', className: 'link rootless', hidden: true })
  view.querySelector('.intro')?.before(rootless)
  return {
    open: chat => followRootless(rootless, chat),
    draw: ({ conversation }) => drawThreadCount(count, conversation.threadUnread),
  }
})

chatFilters.push({
  name: 'threads',
  icon: 'thread',
  label: () => t('Threads'),
  module: 'features/threads/list.js',
  news() {
    const count = roost.conversations().threadUnread
    return count > 0 && t('{count} unread in threads', { count })
  },
})

frameExtensions.push((frame, signal) => {
  const route = routeOf(frame)
  route.addEventListener('change', () => showPanel(frame, route), { signal })
  showPanel(frame, route)
})

/**
 * Where a thread takes the place of its chat, the chat is hidden at once, or it would be marked as read meanwhile.
 * @param {HTMLElement} frame @param {import('../../base/route.js').Route} route
 */
async function showPanel(frame, route) {
  frame.toggleAttribute('thread', route.thread > 0)
  if (!route.thread) return
  const { activeElement } = /** @type {ShadowRoot} */ (frame.getRootNode())
  const panel = await show('features/threads/panel.js', frame, activeElement)
  if (!panel && route.thread) route.closeThread()
}

preloads.push(
  'features/threads/rootless-bar.js', 'features/threads/list.js', 'features/threads/locate.js',
  'features/threads/marks.js', 'features/threads/panel.js',
)
