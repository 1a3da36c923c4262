import { element } from '../../base/dom.js'
import { roost } from '../../base/roost.js'
import { addressOf, placeOfMessage } from '../../base/route.js'
import { namesakesIn, sentencesOf } from '../../base/text/events.js'
import { day, exact, sameDay } from '../../base/text/time.js'

/** @typedef {import('/client.js').ConversationEvent & { target?: number }} Happening */

/** A line between the messages: who joined or left, or changed what. */
export class ChatEvent extends HTMLElement {
  /** @type {Happening | undefined} */
  #event
  /** The name of the day, if one begins here. */
  #day = ''
  #namesakes = ''

  /** @param {Happening} event @param {{ before: { sentAt: number } | null, chat: import('/client.js').Chat }} place */
  show(event, { before, chat }) {
    const beginsDay = !before || !sameDay(before.sentAt, event.sentAt)
    const label = beginsDay ? day(event.sentAt, roost.now()) : ''
    const namesakes = namesakesIn(event, chat.members)
    if (event === this.#event && label === this.#day && namesakes.join() === this.#namesakes) return
    if (!this.#event) Object.assign(this, { role: 'listitem', tabIndex: -1 })
    this.#event = event
    this.#day = label
    this.#namesakes = namesakes.join()
    this.replaceChildren(
      element('p', { className: 'day', hidden: !beginsDay }, label),
      ...sentencesOf(event, roost.me?.id, namesakes)
        .map(sentence => element('p', { title: exact(event.sentAt) }, linked(event, sentence))))
  }
}

/**
 * A line about a message leads to it. Such an event has the message's `seq` as its `target`.
 * @param {Happening} event @param {string} sentence
 */
const linked = (event, sentence) => !event.target ? sentence
  : element('a', { href: addressOf(placeOfMessage({ ...event, seq: event.target })) }, sentence)

customElements.define('roost-event', ChatEvent)
