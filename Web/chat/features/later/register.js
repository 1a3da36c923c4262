import { element, icon, iconButton } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { load, loaded, preloads, show, withModule } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { routeOf } from '../../base/route.js'
import { richText } from '../../base/text/rich-text.js'
import { isReminder, savedIn } from '../../base/text/saved-note.js'
import { SCHEDULED_EDIT, draftKeys } from '../../conversation/drafts.js'
import { mayWriteTo } from '../../conversation/rights.js'
import {
  attachMenu, composerExtensions, frameExtensions, messageMarks, messageMenu, messageOriginals, messageTexts,
  messageTraits, rowQuotes, searchSources,
} from '../../conversation/slots.js'
import { schedulingEntries, withScheduling } from './scheduled/composer.js'

/** This module is loaded once the user has notes or scheduled messages. */
const MARKS = 'features/later/marks.js'

attachMenu.push(schedulingEntries)

composerExtensions.push(withScheduling)

messageMenu.afterForward.push((message, chat) => {
  if (message.deleted || routeOf().isFixed || !roost.me || !mayWriteTo(roost.me)) return []
  const isSaved = loaded.get(MARKS)?.isSaved(message)
  const label = isSaved ? t('Remove from Later') : t('Save for later')
  return [
    chat.conversation.type !== 'self' && ['save', label, () => show('features/later/saved/save.js', message, !isSaved)],
    ['bell', t('Remind me'), () => show('features/later/scheduled/remind.js', message)],
  ]
})

messageTraits.push((message, { conversation }) => ({ isNewToSender: isReminder(message, conversation) }))

messageMarks.push((item, { conversation }) => {
  const label = item.querySelector('.bubble > .reminder')
  if (item.message.deleted || !isReminder(item.message, conversation)) label?.remove()
  else if (!label) {
    const headline = element('small', { className: 'headline reminder' }, icon('bell'), t('Reminder'))
    item.querySelector('.forwarded')?.after(headline)
  }
  loaded.get(MARKS)?.drawMarks(item)
})

// A note shows its link until the code for saved messages has loaded, by when the note may have been deleted.
messageTexts.push((place, message) => {
  if (!savedIn(message)) return false
  const card = element('span', {}, richText(message.text))
  place.replaceChildren(card)
  withModule('features/later/saved/card.js', (/** @type {typeof import('./saved/card.js')} */ { draw }) =>
    draw(card, message))
  return true
})

messageOriginals.push({
  toCopy: message => loaded.get(MARKS)?.contentToCopy(message),
  toForward: message => !savedIn(message) ? undefined : load('features/later/saved/forward.js')
    .then((/** @type {typeof import('./saved/forward.js')} */ { contentToForward }) => contentToForward(message)),
})

// If the line has been rewritten meanwhile, its former end has no parent, and nothing is added.
rowQuotes.push((end, place) => withModule('features/later/saved/line.js',
  (/** @type {typeof import('./saved/line.js')} */ { SavedWords }) => end.after(new SavedWords(place))))

searchSources.push({ title: () => t('Later'), module: 'features/later/search.js' })

frameExtensions.push((frame, signal) => {
  const button = iconButton('later', 'save', t('Later'), { title: t('Later'), ariaHasPopup: 'dialog' })
  button.dataset.show = 'features/later/dialog.js'
  frame.querySelector('#sidebar > header')?.lastElementChild?.before(button)
  const hasScheduledEdit = draftKeys().some(key => key.startsWith(SCHEDULED_EDIT))
  signal.addEventListener('abort', roost.conversations().subscribe(({ items }) => {
    const isNeeded = hasScheduledEdit || items.some(({ type, scheduled }) => type === 'self' || scheduled)
    if (isNeeded) withModule(MARKS, (/** @type {typeof import('./marks.js')} */ marks) => marks.follow(frame, signal))
  }))
})

preloads.push(
  'features/later/saved/card.js', 'features/later/saved/line.js', 'features/later/saved/save.js',
  'features/later/dialog.js', 'features/later/marks.js', 'features/later/scheduled/line.js',
  'features/later/scheduled/remind.js', 'features/later/scheduled/send-later.js', 'features/later/saved/forward.js',
  'features/later/search.js',
)
