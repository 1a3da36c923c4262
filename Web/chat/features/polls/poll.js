import { element, icon, write } from '../../base/dom.js'
import { attempt, explain } from '../../base/errors.js'
import { locale, t } from '../../base/language.js'
import { show } from '../../base/on-demand.js'
import { roost } from '../../base/roost.js'
import { summary } from '../../base/text/summary.js'
import { arrowKeys } from '../../base/ui/arrow-keys.js'
import { ask } from '../../base/ui/ask.js'
import { note } from '../../base/ui/notes.js'
import { manages } from '../../conversation/rights.js'

/**
 * @typedef {import('/client.js').MessageList} Chat
 * @typedef {import('/client.js').Message & { poll: import('/client.js').Poll }} PollMessage
 */

export const styles = 'features/polls/polls.css'

/** @type {WeakMap<HTMLElement, PollView>} */
const views = new WeakMap()
/** Numbers the polls in the page, because each needs a name for its radio buttons and ids for its labels. */
let lastNumber = 0

/**
 * Draws the poll of a message below its question, or removes it if the message has none any more.
 * @param {HTMLElement} place @param {Chat} chat @param {import('/client.js').Message} message
 */
export function draw(place, chat, message) {
  if (!message.poll) {
    if (place.matches(':focus-within')) place.closest('roost-message')?.focus({ preventScroll: true })
    views.delete(place)
    return place.replaceChildren()
  }
  if (!views.has(place)) views.set(place, new PollView(place, chat, /** @type {PollMessage} */ (message)))
  views.get(place)?.show(/** @type {PollMessage} */ (message))
}

/**
 * What a poll adds to the menu of its message.
 * @param {Chat} chat @param {PollMessage} message
 */
export function menuEntries(chat, message) {
  const { conversation } = chat
  const mayVote = !obstacleTo(message, conversation)
  const mayClose = !message.poll.closed && conversation.role && !conversation.closed &&
    (message.mine || manages(conversation))
  return [
    mayVote && message.poll.myVotes.length > 0 && ['close', t('Take back my vote'), () => vote(chat, message, [])],
    mayClose && ['stop', t('Close poll'), () => close(chat, message)],
  ]
}

/**
 * Why the user cannot vote, or an empty text.
 * @param {PollMessage} message @param {import('/client.js').Conversation} conversation
 */
function obstacleTo({ poll, state }, { role, silencedUntil, closed }) {
  if (poll.closed) return t('This poll is closed.')
  if (state === 'failed') return t('Not sent')
  if (closed) return t('This group is closed.')
  if (!role) return t('Only members can vote.')
  return silencedUntil ? t('You are silenced here.') : ''
}

/**
 * The client shows the vote at once, and undoes it if it is refused. That may be long after the click, so the note
 * names the poll.
 * @param {Chat} chat @param {PollMessage} message @param {number[]} options
 */
function vote(chat, message, options) {
  return chat.vote(message, options).catch(error => {
    if (error.code === 'discarded') return
    note(`\u2068${summary(message)}\u2069 · ${t('Your vote was not counted.')} ${reasonFor(error)}`)
  })
}

/** @param {any} error the refusal of a vote */
function reasonFor(error) {
  if (error.code !== 'not_allowed') return explain(error)
  if (/closed/.test(error.message) && !/group/.test(error.message)) return t('This poll is closed.')
  return /question/.test(error.message) ? t('The question has changed.') : explain(error, 'send')
}

/** @param {Chat} chat @param {PollMessage} message */
async function close(chat, message) {
  if (await ask(t('Close this poll for good?'), [t('Close poll')])) await attempt(chat.closePoll(message))
}

/** The options of one poll. Its elements stay while the counts change, and with them the focus. */
class PollView {
  #name = `poll-${++lastNumber}`
  #hint = element('bdi', { id: `${this.#name}-hint` })
  #voters = element('button', { type: 'button', className: 'link', dir: 'auto', onclick: () => this.#showVoters() })
  #group = element('fieldset', { className: 'poll' })
  #rows
  #chat
  #message
  /** What has been drawn, since a list draws all its messages whenever it scrolls. */
  #drawn = ''
  /** How many votes that were cast without a connection have no answer yet. */
  #waiting = 0

  /** @param {HTMLElement} place @param {Chat} chat @param {PollMessage} message */
  constructor(place, chat, message) {
    this.#chat = chat
    this.#message = message
    this.#rows = message.poll.options.map((text, index) => this.#row(text, index))
    this.#group.setAttribute('aria-describedby', this.#hint.id)
    const heading = element('small', {}, icon('poll'), this.#hint)
    this.#group.append(heading, ...this.#rows.map(({ label }) => label), this.#voters)
    place.replaceChildren(this.#group)
  }

  /** @param {PollMessage} message */
  show(message) {
    const { closed, multiple, counts, myVotes } = message.poll
    const obstacle = obstacleTo(message, this.#chat.conversation)
    const drawn = [obstacle, this.#waiting].join()
    if (message === this.#message && drawn === this.#drawn) return
    [this.#message, this.#drawn] = [message, drawn]

    const [total, most] = [counts.reduce((sum, count) => sum + count, 0), Math.max(...counts)]
    this.#group.ariaLabel = summary(message)
    this.#group.classList.toggle('ended', closed)
    const choose = multiple ? t('Choose one or more') : t('Choose one')
    write(this.#hint, obstacle || (this.#waiting ? t('Waiting to be sent') : choose))
    this.#rows.forEach(({ label, input, number, spoken }, index) => {
      const count = counts[index]
      input.checked = myVotes.includes(index)
      // A disabled input would lose the focus, and could not say why it is disabled.
      input.ariaDisabled = String(Boolean(obstacle))
      write(number, count.toLocaleString(locale))
      write(spoken, t('{count} votes', { count }))
      // With several answers the votes add up to nothing meaningful, so the leading option fills its bar.
      label.style.setProperty('--share', count && count / (multiple ? most : total))
      label.classList.toggle('leading', count > 0 && count === most)
    })
    this.#voters.ariaDisabled = String(!total || message.seq === null)
    write(this.#voters, total ? t('Show {count} votes', { count: total }) : t('No votes'))
  }

  /** @param {string} text @param {number} index */
  #row(text, index) {
    const id = `${this.#name}-${index}`
    const input = element('input', { type: this.#message.poll.multiple ? 'checkbox' : 'radio', name: this.#name })
    input.setAttribute('aria-labelledby', id)
    input.setAttribute('aria-describedby', `${id}-votes`)
    // A click on the chosen radio button takes the vote back, and has no `change` event.
    input.addEventListener('click', (/** @type {Event} */ event) => this.#choose(index) || event.preventDefault())
    input.addEventListener('keydown', (/** @type {KeyboardEvent} */ event) => this.#key(event, index))
    // Firefox clicks when the space bar comes up, even if its going down was handled.
    input.addEventListener('keyup', (/** @type {KeyboardEvent} */ event) => event.key === ' ' && event.preventDefault())
    const number = element('span', { ariaHidden: true })
    const spoken = element('span', { id: `${id}-votes`, className: 'unseen' })
    const label = element('label', {}, input, element('span', { id }, element('bdi', {}, text)), number, spoken)
    return { label, input, number, spoken }
  }

  /**
   * Everybody sees a vote, so the arrows only move the focus, and do not choose each radio button that they pass.
   * @param {KeyboardEvent} event @param {number} index
   */
  #key(event, index) {
    if (event.key === ' ' && !event.repeat) this.#choose(index)
    else arrowKeys(event, this.#rows.map(({ input }) => input))
    if ([' ', 'ArrowUp', 'ArrowDown'].includes(event.key)) event.preventDefault()
  }

  /**
   * Chooses an option, or takes it back. False if the user cannot vote.
   * @param {number} index
   */
  #choose(index) {
    const obstacle = obstacleTo(this.#message, this.#chat.conversation)
    if (obstacle) {
      note(obstacle)
      return false
    }
    const { multiple, myVotes } = this.#message.poll
    const others = multiple ? myVotes.filter(other => other !== index) : []
    this.#vote(myVotes.includes(index) ? others : [...others, index].sort((one, other) => one - other))
    return true
  }

  /** @param {number[]} options */
  async #vote(options) {
    const waits = Number(roost.status !== 'online')
    const answered = vote(this.#chat, this.#message, options)
    this.#waiting += waits
    // The list draws with the next frame, and a second click before that must build on this one.
    this.show({ ...this.#message, poll: { ...this.#message.poll, myVotes: options } })
    await answered
    this.#waiting -= waits
    const message = this.#group.closest('roost-message')?.message
    if (message?.poll) this.show(message)
  }

  #showVoters() {
    if (this.#voters.ariaDisabled !== 'true') show('features/polls/votes.js', this.#chat, this.#message)
  }
}
