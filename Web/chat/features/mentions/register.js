import { t } from '../../base/language.js'
import { preloads, withModule } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { hasMention } from '../../conversation/rows.js'
import { chatFilters, listExtensions } from '../../conversation/slots.js'
import { passedMentions, withPassedMentions } from '../../conversation/unread-marks.js'

chatFilters.push({
  name: 'mentions',
  icon: 'mention',
  label: () => t('Mentions'),
  module: 'features/mentions/list.js',
  news: () => (roost.conversations().items.some(hasMention) || withPassedMentions().length > 0) && t('You are mentioned'),
})

// The button that leads to the unseen mentions is loaded once a chat has one.
listExtensions.push(list => {
  /** @type {import('./jump.js').MentionJump | undefined} */
  let button
  /** @type {number | undefined} The read mark when the first mention was noticed. */
  let mentionedAfter
  return {
    clear(isOtherChat) {
      if (!isOtherChat) return
      button?.remove()
      button = undefined
      mentionedAfter = undefined
    },
    change(chat) {
      const { mentions, unread, readSeq } = chat.conversation
      // A thread does not count its mentions.
      if (button || !((chat.rootSeq ? unread : mentions) || passedMentions(chat.id).length)) return
      mentionedAfter ??= readSeq
      withModule('features/mentions/jump.js', (/** @type {typeof import('./jump.js')} */ { MentionJump }) => {
        if (chat !== list.chat) return
        const arrow = list.querySelector(':scope > .latest')
        button ??= list.insertBefore(new MentionJump(list, list.readMark, mentionedAfter ?? readSeq), arrow)
      })
    },
    move: () => button?.update(),
  }
})

preloads.push('features/mentions/list.js', 'features/mentions/jump.js')
