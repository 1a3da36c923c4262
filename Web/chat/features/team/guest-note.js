import { write } from '../../base/dom.js'
import { t } from '../../base/language.js'
import { bareNameOf, names } from '../../base/text/summary.js'

/** @typedef {import('/client.js').Chat} Chat */

export const styles = 'features/team/team.css'

/** The guests of a large group are asked for at most this often, however many people come and go. */
const PAUSE_MS = 5000

/** @type {WeakMap<Chat, { guests: import('/client.js').User[], count: number, isPausing: boolean }>} */
const answers = new WeakMap()

/**
 * Names the guests of a group above its messages, except those who cannot sign in.
 * @param {HTMLElement} place @param {Chat} chat @param {boolean} lacksMembers a node has to be asked for the others
 * @param {() => void} redraw
 */
export function draw(place, chat, lacksMembers, redraw) {
  const others = lacksMembers ? askedGuests(chat, redraw) : []
  const people = new Map([...others, ...chat.members].map(person => [person.id, person]))
  const guests = [...people.values()].filter(({ guest, disabled, deleted }) => guest && !disabled && !deleted)
  place.hidden = !guests.length
  write(place, t('Guests in this group: {names}', { names: names(guests, 3, bareNameOf) }))
}

/** @param {Chat} chat @param {() => void} redraw */
function askedGuests(chat, redraw) {
  const known = answers.get(chat) ?? { guests: [], count: 0, isPausing: false }
  const count = chat.conversation.memberCount
  answers.set(chat, known)
  if (known.isPausing || known.count === count) return known.guests
  known.isPausing = true
  const resume = () => {
    known.isPausing = false
    redraw()
  }
  chat.guests().then(guests => Object.assign(known, { guests, count })).then(redraw, () => {})
    .finally(() => setTimeout(resume, PAUSE_MS))
  return known.guests
}
