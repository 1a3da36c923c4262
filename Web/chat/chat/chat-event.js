import { element } from '../dom.js'
import { roost } from '../roost.js'
import { sentencesOf } from '../text/events.js'
import { day, exact, sameDay } from '../text/time.js'

/** A line between the messages: who joined or left, or changed what. */
export class ChatEvent extends HTMLElement {
  /** @type {import('/client.js').ConversationEvent | undefined} */
  #event
  #beginsDay = false

  /** @param {import('/client.js').ConversationEvent} event @param {{ before: { sentAt: number } | null }} place */
  show(event, { before }) {
    const beginsDay = !before || !sameDay(before.sentAt, event.sentAt)
    if (event === this.#event && beginsDay === this.#beginsDay) return
    if (!this.#event) Object.assign(this, { role: 'listitem', tabIndex: -1 })
    this.#event = event
    this.#beginsDay = beginsDay
    this.replaceChildren(
      element('p', { className: 'day', hidden: !beginsDay }, day(event.sentAt, roost.now())),
      ...sentencesOf(event).map(sentence => element('p', { title: exact(event.sentAt) }, sentence)))
  }
}

customElements.define('roost-event', ChatEvent)
