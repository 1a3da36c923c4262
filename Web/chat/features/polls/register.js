import { t } from '../../base/language.js'
import { loaded, preloads, show } from '../../base/on-demand.js'
import { send } from '../../conversation/composer/outgoing.js'
import { draftOf, keepDraft } from '../../conversation/drafts.js'
import { attachMenu, messageMenu, messageParts } from '../../conversation/slots.js'

messageParts.push({ name: 'poll', module: 'features/polls/poll.js', hasTextAsTitle: true })

messageMenu.content.push((message, chat) =>
  message.poll && loaded.get('features/polls/poll.js')?.menuEntries(chat, message) || [])

attachMenu.push(composer => [['poll', t('Poll'), () => newPoll(composer)]])

/**
 * A poll takes over the message that the draft answers, and leaves the rest of the draft alone.
 * @param {import('../../conversation/slots.js').MessageComposer} composer
 */
function newPoll(composer) {
  const { chat } = composer
  show('features/polls/new-poll.js', chat.id, async (/** @type {string} */ text, /** @type {any} */ poll) => {
    if (!await send(chat, { ...draftOf(chat.id), text, poll, files: [] })) return false
    keepDraft(chat.id, { replyTo: null, alsoInMain: false })
    composer.restore()
    composer.reportSent(chat)
    return true
  })
}

preloads.push('features/polls/new-poll.js', 'features/polls/poll.js', 'features/polls/votes.js')
