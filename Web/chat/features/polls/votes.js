import { arrange, element, write } from '../../base/dom.js'
import { attempt } from '../../base/errors.js'
import { t } from '../../base/language.js'
import { handleOf, summary } from '../../base/text/summary.js'
import { byName, openDialog } from '../../base/ui/dialog.js'
import { closeWith } from '../../conversation/close-with.js'
import { current } from '../../conversation/gone.js'
import { personRow } from '../../conversation/people/people.js'

/** @typedef {import('/client.js').Voter} Voter */

export const styles = 'features/polls/polls.css'

/** An option shows so many of its voters at first, and so many more with each click. */
const FIRST_ROWS = 10
const MORE_ROWS = 100
/** While votes come in, the list is loaded again with this pause, which grows with its length. */
const PAUSE_MS = 1000
const PAUSE_MS_PER_VOTER = 3

/**
 * Who has voted for each option. It follows the poll while it is open.
 * @param {import('/client.js').MessageList} chat @param {import('./poll.js').PollMessage} message
 */
export async function show(chat, message) {
  /** @type {Voter[] | undefined} */
  const first = await attempt(chat.votes(message))
  if (!first) return
  const sections = message.poll.options.map(section)
  const question = element('p', { dir: 'auto' }, summary(message))
  const dialog = openDialog(t('Votes'),
    element('div', { className: 'votes', tabIndex: -1 }, question, ...sections.map(({ root }) => root)))
  /** @type {import('/client.js').Message} The message as it was when the voters were last asked for. */
  let asked = message
  let voters = first
  let isFollowing = false
  draw()
  dialog.addEventListener('close', chat.on('change', follow))
  closeWith(chat, message, dialog)
  follow()

  function draw() {
    voters.sort((one, other) => byName(one.user, other.user))
    for (const section of sections) section.show(voters)
  }

  async function follow() {
    if (isFollowing) return
    isFollowing = true
    let mustRetry = false
    while (dialog.open && (mustRetry || asked !== current(chat, asked))) {
      mustRetry = false
      asked = current(chat, asked)
      write(question, summary(asked))
      voters = await chat.votes(asked).catch(error => {
        mustRetry = error.retryable
        return voters
      })
      draw()
      await new Promise(resolve => setTimeout(resolve, PAUSE_MS + PAUSE_MS_PER_VOTER * voters.length))
    }
    isFollowing = false
  }
}

/** @param {string} option @param {number} index */
function section(option, index) {
  const count = element('small')
  const list = element('ul')
  const more = element('button', { type: 'button', className: 'link', onclick: showMore }, t('Show more'))
  const root = element('section', {}, element('h3', {}, element('bdi', {}, option), ' ', count), list, more)
  /** @type {import('/client.js').User[]} */
  let people = []
  let rows = FIRST_ROWS

  function draw() {
    write(count, t('{count} votes', { count: people.length }))
    const make = (/** @type {import('/client.js').User} */ person) => personRow(person, handleOf(person))
    arrange(list, people.slice(0, rows), make, () => {})
    more.hidden = people.length <= rows
  }

  function showMore() {
    rows += MORE_ROWS
    draw()
    if (more.hidden) root.parentElement.focus({ preventScroll: true })
  }

  /** @param {Voter[]} voters */
  function show(voters) {
    people = voters.filter(({ options }) => options.includes(index)).map(({ user }) => user)
    draw()
  }

  return { root, show }
}
