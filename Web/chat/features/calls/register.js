import { iconButton } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { preloads, show, withModule } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { isGroup } from '../../base/text/summary.js'
import {
  frameExtensions, messageParts, messageTraits, pageExtensions, pageTitles, viewExtensions,
} from '../../conversation/slots.js'

messageParts.push({ name: 'call', module: 'features/calls/line.js', replacesText: true })

messageTraits.push(({ call, silent }) => call ? { isRecord: true, isQuiet: silent } : undefined)

viewExtensions.push(view => {
  const call = (/** @type {boolean} */ hasVideo) =>
    show('features/calls/actions.js', view.chat.conversation.peer, hasVideo)
  const voice = iconButton('voice', 'phone', t('Voice call'), { title: t('Voice call'), onclick: () => call(false) })
  const video = iconButton('video', 'video', t('Video call'), {
    title: t('Video call'),
    onclick: () => view.chat.conversation.peer ? call(true) : show('features/calls/meeting.js', view.chat),
  })
  view.addButtons(voice, video)
  return {
    draw({ conversation }) {
      const { peer, canSend } = conversation
      voice.hidden = !peer || peer.bot || !canSend
      video.hidden = isGroup(conversation) ? !canSend || !roost.me?.groupCallUrl : voice.hidden
    },
  }
})

frameExtensions.push((frame, signal) => {
  const showWindow = () => withModule('features/calls/window.js',
    (/** @type {typeof import('./window.js')} */ { showCall }) => showCall(frame, signal))
  signal.addEventListener('abort', roost.subscribe(({ call }) => call && showWindow()))
})

pageExtensions.push(({ notifications }) => roost.subscribe(({ call }) =>
  call && import('./notification.js').then(({ notifyOfRing }) => notifyOfRing(notifications)).catch(() => {})))

pageTitles.push(() => roost.call?.state === 'ringing' && `📞 ${roost.call.peer.name}`)

preloads.push(
  'features/calls/meeting.js', 'features/calls/actions.js', 'features/calls/line.js', 'features/calls/window.js',
)
